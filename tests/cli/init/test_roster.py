"""`gaia init --roster` on a cell that has several schools."""

import asyncio
from unittest.mock import Mock

from gaia.cluster.v1.cluster_pb2 import GetStatusResponse
from gaia.school.v1.school_pb2 import ListSchoolsResponse

from gaia_grpc.cli.init import first_class
from gaia_grpc.cli.init.choices import Choices
from gaia_grpc.client import Client
from tests.cli.init.school import write_inputs
from tests.client.recording_peer import RecordingPeer


def test_it_imports_nothing_since_the_school_of_the_export_is_unknown(tmp_path, monkeypatch):
    async def as_operator(work):
        async with Client.connect(peer.address) as client:
            await work(client)

    write_inputs(tmp_path)
    monkeypatch.setattr(first_class, "as_operator", lambda _, work: asyncio.run(as_operator(work)))
    machine, export = Mock(path=lambda _: tmp_path / "etc"), tmp_path / "export"
    schools = [{"school_id": each, "open": True} for each in ("elm", "oak")]
    with RecordingPeer() as peer:
        peer.responses["ListSchools"] = [ListSchoolsResponse(schools=schools)]
        school = first_class.read_school(export, "")
        first_class.set_up_class(machine, Choices(roster=export), school, GetStatusResponse())
    assert "the cell has several schools, so only the names" in machine.warn.call_args.args[1]
    assert "ImportClassrooms" not in [call.name for call in peer.calls]
