"""The forms in which identity providers and LMSs say the same thing, or almost the same."""

import errno
import socket
import ssl
import time
from types import SimpleNamespace

import httpx
import pytest
from joserfc import jwt
from joserfc.jwk import ECKey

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
