"""The real services over the tester's log. So each command has passed their validation."""

import asyncio
from contextlib import contextmanager
from dataclasses import dataclass
from unittest import mock

from gaia_grpc.config import PeerConfig
from gaia_grpc.node.api import NodeStatus
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.services import registry
from tests.swarm.faults import fault_of

CONFIG = PeerConfig(
    node_id="n1",
    listen="127.0.0.1:0",
    peer_listen="127.0.0.1:0",
    peers=(("n1", "127.0.0.1:1"),),
    data_dir="unused",
)


@dataclass
class Proposal:
    command: bytes
    future: asyncio.Future


class Context:
    """What the services need of a gRPC context."""

    def __init__(self, metadata):
        self._metadata = metadata

    def invocation_metadata(self):
        return self._metadata

    def peer(self):
        return "ipv4:127.0.0.1:1"

    def time_remaining(self):
        return None


def _no_audit_log(*_, **__):
    """It would need a disk."""


class Peer:
    """A `ReplicatedLog` and the services above it. A dead one proposes nothing more."""

    def __init__(self, log, *, is_secure):
        self.log, self.is_dead = log, False
        self.topic_version = log.topics.version
        self.held = None
        """While it is a list, proposals wait in it."""
        with mock.patch.object(registry, "AuditLog", _no_audit_log):
            self.services = registry.PublicServices(self, CONFIG, secure=is_secure)
        self._handlers, self._last_command = {}, b""
        self._note_internal_errors()

    def _note_internal_errors(self):
        describe = self.services.calls._describe

        def describe_and_note(method, context, error, *rest):
            wire = describe(method, context, error, *rest)
            if wire.code.name == "INTERNAL":
                self.log.note(fault_of("call", error), stops=False)
            return wire

        self.services.calls._describe = describe_and_note

    def handler(self, path):
        if path not in self._handlers:
            self._handlers[path] = self.services.call(path)
        return self._handlers[path]

    @contextmanager
    def holding(self):
        """Yields a list that collects the proposals. The caller appends them to the log."""
        self.held = []
        try:
            yield self.held
        finally:
            self.held = None

    # --- ReplicatedLog

    async def propose(self, command, *, timeout_s):
        log = self.log
        if self.is_dead or self.held is not None:
            future = asyncio.get_running_loop().create_future()
            if not self.is_dead:
                self.held.append(Proposal(command, future))
            return await future
        if command == self._last_command:  # a service may repeat it until a backlog is done
            due_ms = log.machine.next_due_ms()
            if due_ms is not None and due_ms <= log.stamp_ms:
                log.do(advance_time={})
        self._last_command = command
        return log.propose(command)

    def begin(self, command, *, timeout_s):
        return asyncio.ensure_future(self.propose(command, timeout_s=timeout_s))

    async def read(self, query, *, consistency, timeout_s):
        return self.log.answer(query)

    async def wait_topic(self, topic, version, *, timeout_s):
        return await self.log.topics.wait(topic, version, timeout_s)

    def status(self, at_index=0):
        machine = self.log.machine
        index = machine.applied_index
        return NodeStatus(
            "n1", "u1", machine.cluster_id, RoleName.LEADER, 1, "n1", "", index, index, index,
            machine.elapsed_ms, index, b"", True, (), feature_level=machine.feature_level,
            restored_index=machine.restamped_index, wall_ms=self.log.wall_ms,
        )  # fmt: skip

    async def wait_status(self, seen, *, timeout_s):
        await asyncio.sleep(timeout_s)
        return self.status()
