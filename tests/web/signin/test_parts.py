"""The file of --doors, names, and the keys of an issuer, without a cluster."""

import time

import pytest
from joserfc import jwt
from joserfc.jwk import ECKey, OctKey

from gaia_grpc.cli.init.first_class import _names_table
from gaia_grpc.errors import ConfigError
from gaia_grpc.web.signin import names as names_module
from gaia_grpc.web.signin.config import NameFile, load_doors
from gaia_grpc.web.signin.names import Name, Names, make_name, read_people, short_names
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.provider import KEYS_LIFETIME_S, UNKNOWN_KEY_PAUSE_S, Answer, Issuer

SIGN_IN = """public_url = "https://gaia.example"
[signin]
issuer = "https://id.example"
client_id = "gaia"
client_secret_file = "doors.toml"
"""


class Clock:
    now_s = 0.0

    def __call__(self):
        return self.now_s


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("names = ", "doors.toml: Invalid value"),
        ("names = 5", "names must be a text"),
        (SIGN_IN + 'domian = "oak.example"', "signin.domian is unknown; there are claim"),
        (SIGN_IN.replace("https://id", "http://id"), "signin.issuer must be a URL"),
        (SIGN_IN.replace('"doors.toml"', '"none"'), "client_secret_file can't be read"),
        (SIGN_IN.partition("\n")[2], "public_url is missing"),
        (SIGN_IN.replace("gaia.example", "gaia.example/?a"), "public_url must be like"),
        (SIGN_IN + 'trust_addresses = "no"', "trust_addresses must be true or false"),
        (SIGN_IN + 'scope = "email"', "scope must have openid"),
        ('[lti.a]\nauth_url = "https://a"', "lti.a.issuer is missing"),
        ('[lti.a]\norigins = ["https://a; script-src *"]', "origins must be like"),
        ('[lti."a:b"]', "lti.a:b needs a name"),
        ('[lti.a]\nissuer = "a"\nclient_id = "b"\ndeployments = [1]', "must be a list of texts"),
    ],
)
def test_a_wrong_file_is_refused_with_its_key(tmp_path, text, message):
    (tmp_path / "doors.toml").write_text(text)
    with pytest.raises(ConfigError, match=message):
        load_doors(tmp_path / "doors.toml")


def test_equal_given_names_get_as_much_more_as_tells_them_apart():
    expected = {
        "Ben Ott": "Ben",
        "Ana Berg": "Ana Berg",
        "Ana Bergmann": "Ana Bergmann",
        "Ana Bauer": "Ana Ba.",
        "Castillo, Ana": "Ana C.",
        "Ana": "Ana",
        "Li Wu": "Li Wu 1",
        "Li  Wu": "Li Wu 2",
    }
    names = {f"s{place}": make_name("", "", whole) for place, whole in enumerate(expected)}
    assert [short_names(names)[each] for each in names] == list(expected.values())


async def test_equal_whole_names_have_their_numbers_on_a_teachers_pages_too():
    found = await Names().of([], "abc", {"a": "Li Wu", "b": "Li Wu", "c": "Ben Ott"})
    assert [each["name"] for each in found.values()] == ["Li Wu 1", "Li Wu 2", "Ben Ott"]


def test_a_student_and_a_teacher_with_one_id_stay_two_people(tmp_path):
    head = "SIS ID,First Name,Last Name,Username\n"
    (tmp_path / "Section.csv").write_text("SIS ID,Section Name\n1,5b\n")
    (tmp_path / "Student.csv").write_text(head + "7,Ana,Berg,ana@oak.example\n")
    (tmp_path / "Teacher.csv").write_text(head + "7,Kim,Ott,Kim@oak.example\n")
    people = read_people(tmp_path)
    assert (people.students["7"].given, people.teachers["7"].given) == ("Ana", "Kim")
    assert people.by_email == {"kim@oak.example": "7"}
    assert read_people(tmp_path, "username").students == {"ana@oak.example": Name("Ana", "Berg")}


def test_an_address_signs_in_only_its_one_enabled_owner(tmp_path):
    (tmp_path / "classes.csv").write_text("sourcedId,title\n1,5b\n")
    (tmp_path / "users.csv").write_text(
        "sourcedId,status,enabledUser,givenName,familyName,email\n"
        "a,,true,A,A,shared@x\nb,,true,B,B,shared@x\nc,,false,C,C,c@x\nd,tobedeleted,true,D,D,d@x\n"
        "e,,true,E,E,e@x\n"
    )
    people = read_people(tmp_path)
    assert (people.by_email, list(people.students)) == ({"e@x": "e"}, list("abce"))


def test_a_user_name_signs_in_its_owner_also_from_the_table_of_gaia_init(tmp_path):
    file = tmp_path / "names.csv"
    file.write_text("id,name,email,username\n1,A,z@x,Kim.O\n2,B,none,lee\n3,C,,Lee\n")
    people = read_people(file)
    assert people.by_email == {"z@x": "1", "kim.o": "1"}
    file.write_bytes(_names_table(people))
    assert read_people(file).by_email == people.by_email


async def test_the_file_is_read_again_and_no_error_quotes_it(tmp_path, capsys):
    file, clock = tmp_path / "names.csv", Clock()

    async def after(text):
        file.write_text(text) if text else file.unlink()
        clock.now_s += names_module.LOOK_INTERVAL_S
        return [each["name"] for each in (await names.of([], ["s1"])).values()]

    file.write_text("s1,Anastasia Berg\n")
    with pytest.raises(ConfigError, match="lacks the columns id, name") as error:
        Names([NameFile(file)])
    file.write_text("id,name\ns1,Ana Berg\ns2,Ben Ott\n")
    names = Names([NameFile(file)], now_s=clock)
    assert await after("id;name\ns1;Ana Ott\n") == ["Ana Ott"]
    assert await after("s1,Anastasia Berg\n") == ["Ana Ott"]
    assert await after("") == []
    assert "Anastasia" not in f"{error.value} {capsys.readouterr()}"


async def test_each_school_with_a_prefix_has_its_own_names_and_addresses(tmp_path):
    head = "id,name,email\n"
    (tmp_path / "oak.csv").write_text(head + "7,Kim Ott,kim@oak.example\n8,Lee,lee@x.example\n")
    (tmp_path / "elm.csv").write_text(head + "7,Ann Berg,ann@elm.example\n9,Lee,lee@x.example\n")
    (tmp_path / "doors.toml").write_text('names = "oak.csv"\n[schools.elm]\nnames = "elm.csv"\n')
    names = Names(load_doors(tmp_path / "doors.toml").name_files)
    found = await names.of(["7", "elm:7", "9"])
    assert {key: each["name"] for key, each in found.items()} == {
        "7": "Kim Ott",
        "elm:7": "Ann Berg",
    }
    addresses = ("kim@oak.example", "ann@elm.example", "lee@x.example")
    assert [await names.id_of(each) for each in addresses] == ["7", "elm:7", ""]


async def test_names_from_an_lms_end_and_are_bounded(monkeypatch):
    monkeypatch.setattr(names_module, "MAX_LMS_NAMES", 2)
    clock = Clock()
    names = Names(now_s=clock)
    for person_id in "abc":
        clock.now_s += 1
        names.remember({person_id: Name(person_id, "")})
    assert list(await names.of([], "abc")) == ["b", "c"]
    clock.now_s += names_module.LMS_LIFETIME_S - 1
    assert list(await names.of([], "abc")) == ["c"]


async def test_keys_are_fetched_again_for_an_unknown_one_at_most_once_a_minute():
    old, new = (ECKey.generate_key("P-256", auto_kid=True) for _ in range(2))
    clock, published, fetches = Clock(), [old], []

    class Remote:
        async def ask(self, url):
            fetches.append(url)
            return Answer({"keys": [{}, *(each.as_dict(private=False) for each in published)]}, "")

    issuer = Issuer(Remote(), "iss", "gaia", clock)

    async def accepts(key, algorithm="ES256", key_id=None):
        claims = {"iss": "iss", "aud": "gaia", "sub": "s", "nonce": "n", "exp": time.time() + 600}
        token = jwt.encode({"alg": algorithm, "kid": key_id or key.kid}, claims, key)
        try:
            return await issuer.claims(token, "keys", "n") == claims
        except RefusalError:
            return False

    assert await accepts(old)
    assert not await accepts(OctKey.generate_key(256), "HS256", old.kid)
    published.append(new)
    assert (await accepts(new), len(fetches)) == (False, 1)
    clock.now_s += UNKNOWN_KEY_PAUSE_S
    assert (await accepts(new), await accepts(old), len(fetches)) == (True, True, 2)
    published.remove(old)
    clock.now_s += KEYS_LIFETIME_S
    assert not await accepts(old)
