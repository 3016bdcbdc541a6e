"""Each peer remembers when it has last seen a token."""

from pathlib import Path

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.services.access import audit as audits
from gaia_grpc.services.access.audit import AuditLog
from tests.support.fake_node import FakeNode
from tests.support.secure_peer import as_, serve_school

DAY_MS = 86_400_000


def last_use_ms(audit: AuditLog, credential: int) -> int:
    token = access_pb2.Credential(credential_id=f"c-{credential}")
    principal = access_pb2.Principal(credentials=[token])
    audit.uses.add_to([principal])
    return principal.credentials[0].last_use_time.ToMilliseconds()


async def test_a_peer_tells_the_last_use_of_each_token() -> None:
    async with serve_school() as peer:
        own = access_pb2.GetPrincipalRequest()
        [token] = (await peer.access.GetPrincipal(own, **as_("kim"))).principal.credentials
        now_ms = peer.node.status().elapsed_ms
        assert 0 <= now_ms - token.last_use_time.ToMilliseconds() < DAY_MS
        page = await peer.access.ListPrincipals(access_pb2.ListPrincipalsRequest(), **as_("pat"))
        used = [
            each.principal_id
            for each in page.principals
            if each.credentials[0].HasField("last_use_time")
        ]
        assert used == ["kim", "pat"]


async def test_a_later_use_replaces_an_earlier_one_and_only_for_its_token(tmp_path):
    node = FakeNode()
    audit, begin_ms = AuditLog(tmp_path / "audit", node, lambda: 0.0), node.status().now_ms
    for name in ("c-7", "c-8"):
        audit.uses.note(name)
    assert last_use_ms(audit, 7) == begin_ms
    await node.let_pass(5_000)
    await node.propose(b"\x8a\x01\x00", timeout_s=1)
    audit.uses.note("c-8")
    assert [last_use_ms(audit, each) for each in (7, 8)] == [begin_ms, begin_ms + 5_000]


async def test_the_last_use_survives_a_restart_until_it_is_old(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audits, "SAVE_USES_EVERY_S", 0.0)
    node, clock_s = FakeNode({"access.audit_retention": "2d"}), 100.0
    audit = AuditLog(tmp_path / "audit", node, lambda: clock_s)
    begin_ms = node.status().elapsed_ms
    audit.uses.note("c-7")
    clock_s += 2
    assert last_use_ms(audit, 7) == begin_ms - 2_000
    await audit.write()
    await audit.close()
    audit = AuditLog(tmp_path / "audit", node, lambda: clock_s)
    assert last_use_ms(audit, 7) == begin_ms - 2_000
    assert last_use_ms(audit, 8) == 0
    for _ in range(3):
        node.advance(DAY_MS)
        await node.propose(b"\x8a\x01\x00", timeout_s=1)  # log time moves only with an entry
    await audit.write()
    await audit.close()
    assert last_use_ms(audit, 7) == 0
    (tmp_path / "audit" / "last-uses.json").write_text("[1")
    assert last_use_ms(AuditLog(tmp_path / "audit", node), 7) == 0
