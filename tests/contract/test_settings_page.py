"""The page of settings lacks no setting, key or variable."""

import re
from dataclasses import asdict

from gaia_grpc.config import load_peer_config
from gaia_grpc.state.base.commands import FEATURE_LEVEL, FIRST_LEVEL
from gaia_grpc.state.base.settings import BY_NAME, Settings, parse_setting
from tests.reference.settings_page import settings_page
from tests.support.pages import ROOT

PAGE = (ROOT / "docs/reference/settings.md").read_text(encoding="utf-8")
NO_SETTINGS = {
    "GAIA_TOKEN",  # of the shell, in the lines that `gaia access show` prints
    "GAIA_DATA",  # of `make evaluate`
    "GAIA_TASK_TYPE",  # of the programs that `gaia conformance` starts
}


def test_the_page_is_fresh():
    assert settings_page() == PAGE, "run `make reference`"


def test_each_cluster_setting_has_the_default_of_a_new_cluster():
    rows = re.findall(r"^\| `(\w+\.\w+)` \| `(.+?)` \| .+ \| \d+ \| \w.+ \|$", PAGE, re.M)
    assert sorted(name for name, _ in rows) == sorted(BY_NAME)
    new = Settings().raised(FIRST_LEVEL, FEATURE_LEVEL, is_new=True)
    assert [name for name, text in rows if parse_setting(name, text) != new.value(name)] == []


def test_each_key_of_a_peer_has_a_row():
    config = asdict(load())
    for name, value in config.items():
        if not isinstance(value, dict):
            assert re.search(rf"^\| `{name}` \| `--\S+` \| `GAIA_{name.upper()}` ", PAGE, re.M)
            continue
        table = PAGE.partition(f"\n### {name}\n")[2].partition("\n#")[0]
        rows = re.findall(r"^\| `(\w+)` \| `(\w+)` \| `(\d+)` \| \S", table, re.M)
        assert {key: int(default) for key, _, default in rows} == value
        for key, variable, default in rows:
            changed = load(**{variable: str(int(default) + 1)})
            assert asdict(changed)[name][key] == value[key] + 1


def test_each_variable_that_the_code_names_has_a_row():
    paths = [*(ROOT / "gaia_grpc").rglob("*.py"), *(ROOT / "tools").rglob("*.py")]
    sources = (path.read_text(encoding="utf-8") for path in paths)
    named = {name for text in sources for name in re.findall(r"\bGAIA_[A-Z_]*[A-Z]\b", text)}
    assert named - set(re.findall(r"\| `(GAIA_\w+)` \|", PAGE)) == NO_SETTINGS


def load(**variables):
    flags = {"node_id": "n1", "listen": "127.0.0.1:1", "engine": "nats://127.0.0.1:2", "cell": "a"}
    return load_peer_config(flags, environ=variables)
