"""The forms in which identity providers and LMSs say the same thing, or almost the same."""

import base64
import errno
import socket
import ssl
import time
from types import SimpleNamespace

import httpx
import pytest
from joserfc import jwt
from joserfc.jwk import ECKey, OctKey, RSAKey

from gaia_grpc.web.signin import courses
from gaia_grpc.web.signin.config import Platform
from gaia_grpc.web.signin.courses import CLAIM, STUDENT, TEACHER, TEST_STUDENT
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.provider import Answer, Issuer
from tests.web.signin.test_provider import answering

KEY, OTHER_KEY = (ECKey.generate_key("P-256", {"kid": name}) for name in ("own", "other"))
PUBLIC, OTHER = KEY.as_dict(private=False), OTHER_KEY.as_dict(private=False)
LIS = "http://purl.imsglobal.org/vocab/lis/v2"
OAK = Platform("oak")


async def accepts(changes=(), keys=(PUBLIC,), key_id=KEY.kid):
    """`exp`, `nbf` and `iat` are seconds from now, and a claim that is None is left out."""

    async def ask(url):
        return Answer({"keys": list(keys)}, "")

    claims = {"iss": "iss", "aud": "gaia", "sub": "s", "nonce": "n", "exp": 600} | dict(changes)
    for name in ("exp", "nbf", "iat"):
        if isinstance(claims.get(name), int | float):
            claims[name] += round(time.time())
    header = {"alg": "ES256"} | ({"kid": key_id} if key_id else {})
    token = jwt.encode(header, {name: at for name, at in claims.items() if at is not None}, KEY)
    try:
        return bool(await Issuer(SimpleNamespace(ask=ask), "iss", "gaia").claims(token, "", "n"))
    except RefusalError:
        return False


@pytest.mark.parametrize(
    ("claims", "is_accepted"),
    [
        ({"aud": ["gaia"]}, True),
        ({"aud": ["api", "gaia"], "azp": "gaia"}, True),
        ({"aud": ["api", "gaia"]}, False),
        ({"aud": "gaia", "azp": "other"}, False),
        ({"aud": "gaia-test", "azp": "gaia"}, False),
        ({"aud": None, "azp": "gaia"}, False),
        ({"iss": "iss/"}, False),
        ({"exp": 600.5}, True),
        ({"exp": -5}, True),
        ({"exp": -65}, False),
        ({"exp": None}, False),
        ({"exp": "4102444800"}, False),
        ({"nbf": 55}, True),
        ({"nbf": 300}, False),
        ({"iat": 300}, True),
        ({"nonce": None}, False),
        ({"sub": ""}, False),
    ],
    ids=str,
)
async def test_the_claims_of_an_id_token(claims, is_accepted):
    assert await accepts(claims) == is_accepted


@pytest.mark.parametrize(
    ("keys", "key_id", "is_accepted"),
    [
        ([OTHER, PUBLIC | {"use": "sig"}], KEY.kid, True),
        ([{"kty": "OKP", "kid": "new"}, "text", PUBLIC], KEY.kid, True),
        ([OTHER | {"use": "enc", "kid": KEY.kid}, PUBLIC], KEY.kid, True),
        ([PUBLIC | {"use": "enc"}], KEY.kid, False),
        ([PUBLIC], None, True),
        ([OTHER | {"use": "enc"}, PUBLIC], None, True),
        ([PUBLIC, OTHER], None, False),
    ],
)
async def test_the_key_of_an_id_token(keys, key_id, is_accepted):
    assert await accepts(keys=keys, key_id=key_id) == is_accepted


async def outcome(header, key, published):
    """Returns the subject of an ID token, or why it is refused."""

    async def ask(url):
        return Answer({"keys": [published]}, "")

    claims = {"iss": "iss", "aud": "gaia", "sub": "s", "nonce": "n", "exp": time.time() + 600}
    token = jwt.encode(header, claims, key, algorithms=[header["alg"]])
    try:
        return (await Issuer(SimpleNamespace(ask=ask), "iss", "gaia").claims(token, "", "n"))["sub"]
    except RefusalError as error:
        return error.detail


@pytest.fixture(scope="module")
def rsa_key():
    return RSAKey.generate_key(2048)


async def test_each_algorithm_with_a_public_key_counts_and_another_is_named(rsa_key):
    keys = {f"{kind}S{bits}": rsa_key for kind in "RP" for bits in (256, 384, 512)}
    keys |= {"ES384": ECKey.generate_key("P-384"), "ES512": ECKey.generate_key("P-521")}
    for name, key in keys.items():
        assert await outcome({"alg": name}, key, key.as_dict(private=False)) == "s", name
    shared = OctKey.import_key(KEY.as_der(private=False)[-32:])
    assert "signed with 'HS256'" in await outcome({"alg": "HS256"}, shared, PUBLIC)


async def test_a_header_may_hold_certificates_and_one_past_the_limit_is_named():
    assert await outcome({"alg": "ES256", "x5c": ["A" * 2_000] * 3}, KEY, PUBLIC) == "s"
    assert "is too large" in await outcome({"alg": "ES256", "x5c": ["A" * 20_000]}, KEY, PUBLIC)


async def test_a_key_in_plain_base64_counts(rsa_key):
    for name, key, numbers in ("RS256", rsa_key, "ne"), ("ES256", KEY, "xy"):
        published = key.as_dict(private=False)
        for each in numbers:
            plain = base64.b64encode(base64.urlsafe_b64decode(published[each] + "=="))
            published[each] = plain.decode()
        assert await outcome({"alg": name}, key, published) == "s", name


@pytest.mark.parametrize(
    ("roles", "role"),
    [
        (["Instructor"], TEACHER),
        (["TeachingAssistant"], TEACHER),
        ([f"{LIS}/membership#TeachingAssistant"], TEACHER),
        ([f"{LIS}/membership/Instructor#TeachingAssistant"], TEACHER),
        ([f"{LIS}/membership#Learner", f"{LIS}/membership#Instructor"], TEACHER),
        (["Learner"], STUDENT),
        ([f"{LIS}/institution/person#Instructor", f"{LIS}/membership#Learner"], STUDENT),
        (["Learner", "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"], TEST_STUDENT),
        ([f"{LIS}/institution/person#Instructor", f"{LIS}/system/person#Administrator"], ""),
        ([f"{LIS}/institution/person#Learner"], ""),
        ([f"{LIS}/membership#Mentor", f"{LIS}/membership#ContentDeveloper"], ""),
        ([{"role": "Instructor"}], ""),
        (None, ""),
    ],
)
def test_only_a_role_in_the_course_counts(roles, role):
    assert courses.role_in_course(roles) == role


@pytest.mark.parametrize(
    ("custom", "groups", "own_groups"),
    [
        ({"groups": "12, 7,12", "own_groups": "True"}, ["12", "7"], True),
        ({"groups": 7, "own_groups": True}, ["7"], True),
        ({"groups": None, "own_groups": "false"}, [], False),
        ({"groups": "$Moodle.Person.userGroupIds", "own_groups": "$Unknown"}, [], False),
        ([], [], False),  # PHP writes an empty object so
    ],
)
def test_the_custom_fields_of_a_launch(custom, groups, own_groups):
    claims = {"sub": "kim", f"{CLAIM}context": {"id": "5b"}, f"{CLAIM}custom": custom}
    visit = courses.visit_in(OAK, claims | {f"{CLAIM}roles": ["Instructor"]})
    assert (visit.group_ids, visit.own_groups) == (groups, own_groups)


@pytest.mark.parametrize(
    "link",
    [
        '<https://oak.example/members?page=2>; rel="next"',
        "<https://oak.example/members?page=2>; rel=next",
        '</members?page=2>; rel="next"',
        '</members?page=2>; rel="next last"',
        '</members?page=2>; REL="Next"',
        '</members?page=9>; rel="last"; title="next term", </members?page=2>; rel="next"',
        '<https://oak.example/members>; rel="current",<https://oak.example/members?page=2>; '
        'rel="next",<https://oak.example/members?page=9>; rel="last"',
    ],
)
async def test_a_list_of_members_is_read_whole_and_an_active_enrollment_counts(link):
    def member(name, role="Learner", **more):
        return {"user_id": name, "roles": [role], **more}

    pages = {
        None: [member("ana"), member("ben", status="Inactive"), member("cem", status="Active")],
        "2": [member("ana", status="Deleted"), member("ben"), member("dan", status="Deleted")],
    }
    pages["2"] += [member("kim", "Instructor"), member("mother", "Mentor")]

    def answer(request):
        page = request.url.params.get("page")
        more = '<https://oak.example/members?since=1>; rel="differences"' if page else link
        return httpx.Response(200, json={"members": pages[page]}, headers={"LINK": more})

    members = await courses.read_list(answering(answer), "t", OAK, "https://oak.example/members")
    assert members.student_ids == {"oak:ana", "oak:ben", "oak:cem"}
    assert members.teacher_ids == {"oak:kim"}


async def read(*members):
    remote = answering(lambda _: httpx.Response(200, json={"members": members}))
    return await courses.read_list(remote, "t", OAK, "https://oak.example/members")


async def test_an_id_may_be_a_number_and_a_status_in_any_case():
    members = await read(
        {"user_id": 101, "roles": ["Instructor"]},
        {"user_id": 0, "roles": ["Learner"], "status": "active"},
        {"user_id": "ana", "roles": ["Learner"], "status": None},
        {"user_id": "ben", "roles": ["Learner"], "status": "INACTIVE"},
        {"user_id": True, "roles": ["Learner"]},
    )
    assert (members.teacher_ids, members.student_ids) == ({"oak:101"}, {"oak:0", "oak:ana"})
    assert members.unclear_ids == set()


async def test_a_member_without_a_name_gets_none():
    ana, ben = ({"user_id": each, "roles": ["Learner"]} for each in ("ana", "ben"))
    assert (await read(ana | {"name": "Ana Berg"}, ben)).names == {"oak:ana": ("Ana", "Berg")}


@pytest.mark.parametrize(
    "member",
    [
        "ana",
        {"userId": "ana", "roles": ["Learner"]},
        {"user_id": "ana", "role": ["Learner"]},
        {"user_id": "ana", "roles": "Learner"},
        {"user_id": "ana", "roles": [{"role": "Learner"}]},
        {"user_id": "ana", "roles": ["Learner"], "status": "Enrolled"},
    ],
    ids=str,
)
async def test_a_list_is_unreadable_if_none_of_its_members_can_be_read(member):
    with pytest.raises(RefusalError) as raised:
        await read(member, member)
    assert "no member of the list can be read" in raised.value.detail
    assert (await read(member, {"user_id": "ben", "roles": ["Learner"]})).student_ids == {"oak:ben"}
    assert not (await read()).student_ids


def chained(error, cause, *, is_explicit=True):
    setattr(error, "__cause__" if is_explicit else "__context__", cause)
    return error


REFUSED = ConnectionRefusedError(errno.ECONNREFUSED, "Connect call failed")


@pytest.mark.parametrize(
    ("cause", "text"),
    [
        (REFUSED, "Connection refused"),
        (chained(OSError("all attempts failed"), REFUSED, is_explicit=False), "Connection refused"),
        (chained(OSError("all failed"), ExceptionGroup("", [REFUSED] * 2)), "Connection refused"),
        (socket.gaierror(socket.EAI_NONAME, "not known"), "the name is not in the DNS"),
        (ssl.SSLEOFError(ssl.SSL_ERROR_EOF, "EOF"), "TLS fails (SSLEOFError)"),
        (chained(TimeoutError(), REFUSED), "no answer within 10 s"),
        (None, "ConnectError"),
    ],
)
async def test_the_cause_of_a_failed_request_is_found_in_its_wrappers(cause, text):
    def answer(request):
        raise chained(httpx.ConnectError("Bearer secret"), cause)

    with pytest.raises(RefusalError) as raised:
        await answering(answer).ask("https://id.example/keys")
    assert (raised.value.why, raised.value.detail) == ("unreachable", f"id.example/keys: {text}")
