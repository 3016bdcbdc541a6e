"""Each dialect of an export gives the same table, whole and in parts."""

import pytest

from gaia_grpc.web.messages import Request
from gaia_grpc.web.topics import set_tables


@pytest.mark.parametrize("in_parts", [False, True])
@pytest.mark.parametrize(
    ("dialect", "lines"),
    [
        ({}, ["name,score", "Ana,0.5", "Ben,1.5"]),
        ({"semicolons": True}, ["name;score", "Ana;0.5", "Ben;1.5"]),
        ({"semicolons": True, "decimal_comma": True}, ["name;score", "Ana;0,5", "Ben;1,5"]),
    ],
)
async def test_the_dialect_applies_to_every_part(dialect, lines, in_parts, monkeypatch):
    monkeypatch.setattr(set_tables, "_PART_CHARACTERS", 1)
    request = Request({**dialect, "in_parts": in_parts})
    found = await set_tables.csv_response(request, ["name", "score"], [["Ana", 0.5], ["Ben", 1.5]])
    parts = found["parts"] if in_parts else [found["csv"]]
    assert len(parts) == (3 if in_parts else 1)
    assert "".join(parts) == "\ufeff" + "".join(f"{each}\r\n" for each in lines)
