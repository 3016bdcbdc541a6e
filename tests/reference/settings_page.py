"""The page of all settings: those of a cluster, the configuration of a peer, and variables."""

import ast
import inspect
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import MISSING, fields, is_dataclass
from itertools import pairwise
from typing import Any

from gaia_grpc.cli.commands import make_program
from gaia_grpc.config import PeerConfig
from gaia_grpc.state.base.commands import FEATURE_LEVEL, FIRST_LEVEL
from gaia_grpc.state.base.setting_table import ORDERED_PAIRS, ROWS, SINCE_LEVELS
from gaia_grpc.state.base.settings import (
    BY_NAME,
    Definition,
    SettingKind,
    default_at,
    description_at,
)
from gaia_grpc.state.models import MODELS
from tests.reference.rpc_page import escape

HEAD = """\
# Settings

<!-- `make reference` writes this page from the tables of settings and options in the code. -->

| kind | applies to | change it with |
| --- | --- | --- |
| [cluster settings](#cluster-settings) | all peers, at once | `gaia settings set KEY=VALUE` |
| [configuration](#configuration-of-a-peer) | one peer, after a restart | flag, variable or file |
| [other variables](#other-variables) | commands and the SDK | the environment |

## Cluster settings

These are replicated. `gaia settings list` shows their values, and `gaia serve --set KEY=VALUE`
gives a new cluster its first ones. A duration has one of the units `ms`, `s`, `m`, `h` and `d`.

The defaults are those of a new cluster. *Level* is the
[feature level](../operators/upgrade.md#feature-levels) from which a cluster has the setting. The
detector's *confidence* is the [risk](../background/alerts.md#risk).
"""
PEER = """\
## Configuration of a peer

`gaia serve` takes each option from the first of these that has it: a flag, a variable, the TOML
file of `--config`, the default. Without that flag, a secure peer reads `serve.toml` in its data
directory, and derives its name and addresses if none are given.

```toml
node_id = "n1"

[peers]
n1 = "10.0.0.1:50151"

[limits]
max_batch_items = 500
```

`peers` and `settings` are tables in the file. In a variable they are lists, as in
`GAIA_PEERS=n1=10.0.0.1:50151,n2=10.0.0.2:50151`. A switch is `true` or `false`.
"""
TABLES = """\
The keys below stand in the file's table of their heading. They are whole numbers, and have no flag.
"""
HEADINGS = {
    "session": "Sessions",
    "task": "Tasks",
    "request": "Requests",
    "alert": "Alerts",
    "lesson": "Lessons",
    "answer": "Written answers",
    "lock": "Locks",
    "classroom": "Classrooms",
    "school": "Schools",
}
"""By the prefix of a setting, unless that is the heading."""
PARAMETERS = {"peers": "peer"}
"""Parameters of `gaia serve` that have another name than their key."""
VARIABLES = {
    "GAIA_CLUSTER": "Client addresses of the peers, with commas between them, as `--cluster`.",
    "GAIA_DISCOVER_PEERS": "With `false`, the SDK and the commands call only the given addresses, "
    "such as a [load balancer](../operators/load-balancers.md).",
    "GAIA_CREDENTIALS": "Credentials file for a secure cluster, as `--credentials`.",
    "GAIA_SCHOOL": "School to whose [cell](../operators/cells.md) a command goes, as `--school`.",
    "GAIA_CONFIG": "Configuration file of a peer, as `--config`.",
    "GAIA_PREVIOUS_PYTHON": "The Python on which the peers ran before 0.14.0, such as `3.11`; see "
    "[Upgrade](../operators/upgrade.md).",
    "GAIA_PAGES": "Address of `gaia web` in the links that `gaia access` prints, as `--pages`.",
    "GAIA_WEB_CELLS": "Further cells that `gaia web` shows, as `--with-cells`.",
}


def settings_page() -> str:
    """Returns the page."""
    others = _table(("variable", "meaning"), ((f"`{k}`", v) for k, v in VARIABLES.items()))
    return "\n".join([HEAD, *_cluster(), PEER, *_peer(), "## Other variables\n", others])


def _cluster() -> Iterator[str]:
    groups: dict[str, list[Definition]] = {}
    for name, *_ in ROWS:
        groups.setdefault(name.partition(".")[0], []).append(BY_NAME[name])
    for prefix, group in groups.items():
        yield f"### {HEADINGS.get(prefix, prefix.capitalize())}\n"
        yield _table(("setting", "default", "bounds", "level", "meaning"), map(_setting, group))


def _setting(setting: Definition) -> tuple[str, ...]:
    if setting.kind is SettingKind.MODEL:
        bounds = ", ".join(sorted(f"`{model.version}`" for model in MODELS.values()))
    elif setting.kind is SettingKind.SWITCH:
        bounds = "`on`, `off`"
    else:
        bounds = f"{setting.minimum} to {setting.maximum}"
    if higher := [f"`{high}`" for low, high in ORDERED_PAIRS if low == setting.name]:
        bounds += f", below {' and '.join(higher)}"
    return (
        f"`{setting.name}`",
        f"`{default_at(setting, FEATURE_LEVEL)}`",
        bounds,
        str(SINCE_LEVELS.get(setting.name, FIRST_LEVEL)),
        escape(description_at(setting, FEATURE_LEVEL)),
    )


def _peer() -> Iterator[str]:
    flags = {each.name: each for each in make_program("serve").commands["serve"].params}
    options, tables = [], {}
    for key in fields(PeerConfig):
        if is_dataclass(key.default_factory):
            tables[key.name] = key.default_factory
            continue
        flag = flags[PARAMETERS.get(key.name, key.name)]
        names = (key.name, flag.opts[0], f"GAIA_{key.name.upper()}")
        options.append((*(f"`{name}`" for name in names), _value(key.default), escape(flag.help)))
    yield _table(("key", "flag", "variable", "default", "meaning"), options)
    yield TABLES
    for name, table in tables.items():
        yield f"### {name}\n"
        yield _table(("key", "variable", "default", "meaning"), _numbers(name, table))


def _numbers(name: str, table: Any) -> Iterator[tuple[str, ...]]:
    [definition] = ast.parse(inspect.getsource(table)).body
    assert isinstance(definition, ast.ClassDef)
    meanings = {
        ast.unparse(key.target): " ".join(ast.literal_eval(text.value).split())
        for key, text in pairwise(definition.body)
        if isinstance(key, ast.AnnAssign) and isinstance(text, ast.Expr)
    }
    for key in fields(table):
        assert key.name in meanings, f"{table.__name__}.{key.name} needs a docstring"
        variable = f"GAIA_{name}_{key.name}".upper()
        yield f"`{key.name}`", f"`{variable}`", _value(key.default), escape(meanings[key.name])


def _value(default: object) -> str:
    """Returns a default as the file takes it; nothing if there is none."""
    return "" if default in (MISSING, "", ()) else f"`{str(default).lower()}`"


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "".join(f"| {' | '.join(row)} |\n" for row in (head, ["---"] * len(head), *rows))
