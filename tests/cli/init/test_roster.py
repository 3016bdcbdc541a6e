"""`gaia init --roster` keeps the names of one school, and only complete ones unless forced."""

import asyncio
from unittest.mock import Mock

import pytest
from gaia.classroom.v1.classroom_pb2 import GetKeptExportsResponse
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse
from gaia.school.v1.school_pb2 import ListSchoolsResponse

from gaia_grpc.cli.init import first_class
from gaia_grpc.cli.init.choices import Choices, Settings
from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError
from tests.cli.init.school import write_inputs
from tests.client.recording_peer import RecordingPeer


@pytest.fixture
def init(tmp_path, monkeypatch):
    """Returns a function that runs the step on a cell with these schools.

    `+` marks a prefix, and `-` stands for a school that imports without a name.
    """

    def run(schools, **choices):
        async def as_operator(work):
            async with Client.connect(peer.address) as client:
                await work(client)

        monkeypatch.setattr(first_class, "as_operator", lambda _, at: asyncio.run(as_operator(at)))
        listed = [
            {"school_id": each.rstrip("+"), "open": True, "prefixed_ids": "+" in each}
            for each in schools.split()
            if each != "-"
        ]
        kept = [{"version": 1}] * ("-" in schools)
        machine.reset_mock()
        machine.settings = machine.record.settings
        with RecordingPeer() as peer:
            peer.responses["ListSchools"] = [ListSchoolsResponse(schools=listed)] * 2
            peer.responses["GetStatus"] = [GetStatusResponse(feature_level=34)]
            peer.responses["GetKeptExports"] = [GetKeptExportsResponse(exports=kept)]
            school = first_class.read_school(export, "", force=choices.get("force", False))
            given = Choices(roster=export, **choices)
            first_class.set_up_class(machine, given, school, GetStatusResponse())
        assert "ImportClassrooms" not in [call.name for call in peer.calls]
        return machine.warn.call_args.args[1]

    write_inputs(tmp_path)
    machine, export = Mock(path=lambda _: tmp_path / "etc"), tmp_path / "export"
    machine.record.settings, run.machine = Settings(), machine
    return run


def test_it_imports_nothing_since_the_school_of_the_export_is_unknown(init):
    assert "the cell has several schools, so only the names" in init("elm oak", school="oak")
    init.machine.put.assert_called_once()


@pytest.mark.parametrize(
    ("schools", "named", "cause"),
    [
        ("elm oak", "", "with --school; the cell has elm, oak"),
        ("elm oak", "ash", "with --school; the cell has elm, oak"),
        ("elm oak", "elm", "has the names of oak"),
        ("elm+", "", "its ids have a prefix"),
    ],
)
def test_no_export_replaces_the_names_of_another_school(init, schools, named, cause):
    init("elm oak", school="oak")
    with pytest.raises(ConfigError, match=cause):
        init(schools, school=named)
    init.machine.put.assert_not_called()


@pytest.mark.parametrize("schools", ["- elm", "- elm+"])
def test_a_first_school_without_a_name_keeps_its_names(init, monkeypatch, schools):
    async def warn(machine, *_):
        machine.warn("roster", "imported")

    monkeypatch.setattr(first_class, "_import", warn)
    for cell in ("-", schools):
        assert init(cell) == "imported"
        init.machine.put.assert_called_once()
    with pytest.raises(ConfigError, match="has the names of the school that imports without"):
        init(schools, school="elm")
    init.machine.put.assert_not_called()


def test_force_takes_the_names_of_an_export_with_a_defect_and_no_roster(init, tmp_path):
    with (tmp_path / "export/enrollments.csv").open("a") as file:
        file.write("5b,STAFF,teacher\n")
    with pytest.raises(ConfigError, match=r"lacks the person: STAFF.*--force"):
        init("oak")
    assert "the export has problems, so only the names" in init("oak", force=True)
    init.machine.put.assert_called_once()


def test_a_delta_of_people_would_lose_most_names(init, tmp_path):
    (tmp_path / "export/manifest.csv").write_text(
        "propertyName,value\nfile.classes,bulk\nfile.enrollments,bulk\nfile.users,delta\n"
    )
    with pytest.raises(ConfigError, match="give a full export"):
        init("oak", force=True)
