"""Sends requests to the services, in each of the ways in which they can arrive."""

import asyncio
from collections import Counter
from contextlib import suppress

from google.protobuf import text_format

from gaia_grpc.node.loop import bundles
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.registry import METHODS
from tests.swarm.faults import fault_of
from tests.swarm.peer import Context, Peer
from tests.swarm.stdlib import settle
from tests.swarm.users.access import ROLES

PATHS = {path.rpartition("/")[2]: path for path in METHODS}
RPCS = {name: METHODS[path] for name, path in PATHS.items()}
COLLECTED = ("RunBatch", "Heartbeat", "PublishMetrics")
"""Other tasks propose their commands, after a short time."""
MOST_WAITING = 8


class Calls:
    def __init__(self, plan, log, users):
        self._plan, self._log, self._users = plan, log, users
        self.peer = None
        self.outcomes = Counter()
        """By RPC and reason of the refusal, or `OK`."""
        self._waiting, self._sent, self._streamed = [], [], None

    def replace_peer(self):
        """Starts a peer. The calls that wait at the previous one get no response."""
        if self.peer is not None:
            self.peer.is_dead = True
        for task in self._waiting:
            task.cancel()
        self.peer = Peer(self._log, is_secure=self._plan.is_secure)

    # --- one call

    def request(self, action):
        """Returns the name of an RPC and a request."""
        return self.build(*getattr(self._users, action)())

    def build(self, name, fields):
        users, request = self._users, RPCS[name].request(**fields)
        if hasattr(request, "request_id") and users.may("request ids", (0, 0.5, 1)):
            reuses_ids = users.preference("reuses ids", lambda draw: draw.random() < 0.03)
            request.request_id = f"r{users.draw.randrange(50)}" if reuses_ids else users.fresh("r")
        return name, request

    def school(self):
        """Returns the metadata that names the school of a call, if any."""
        users = self._users
        if "schools" in self._plan.groups and users.may("names a school", (0.3, 0.9, 1)):
            return [("gaia-school", "k1" if users.draw.random() < 0.8 else users.school_id())]
        return []

    def _metadata(self, name):
        users = self._users
        if not self._plan.is_secure:
            return self.school()
        allowed = [each for each, (role, _) in ROLES.items() if role in RPCS[name].rights.roles]
        users.caller = users.one(allowed if users.may("strangers", (0, 0.05, 0.3)) else allowed[:1])
        token = users.tokens.get(users.caller, "root") if users.mostly("own token") else "root"
        return [*self.school(), ("authorization", f"Bearer {token}")]

    async def send(self, name, request, metadata=None):
        """Returns after the response, unless the call waits for something."""
        metadata = self._metadata(name) if metadata is None else metadata
        self._sent = [*self._sent[-7:], (name, request, metadata)]
        if self._log.trace is not None:
            self._log.say(_show(name, request, metadata))
        if RPCS[name].descriptor.server_streaming:
            self._start(self._watch, name, request, metadata)
        elif self.peer.held is not None or (RPCS[name].waits and request.HasField("wait")):
            self._start(self._call, name, request, metadata)
        elif name in COLLECTED or name == "DeleteStudentData":  # it may wait for a backlog
            await asyncio.wait([self._start(self._call, name, request, metadata)], timeout=0.3)
        else:
            await self._call(name, request, metadata)

    def _start(self, call, *arguments):
        self._waiting = [each for each in self._waiting if not each.done()]
        if len(self._waiting) > MOST_WAITING:
            self._waiting.pop(0).cancel()
        task = asyncio.create_task(call(*arguments))
        task.add_done_callback(self._note_exception)
        self._waiting.append(task)
        return task

    def _note_exception(self, task):
        if not task.cancelled() and (error := task.exception()) is not None:
            self._log.note(fault_of("tester", error))

    async def _call(self, name, request, metadata):
        handler = self.peer.handler(PATHS[name])
        try:
            response = await handler(request.SerializeToString(), Context(metadata))
        except CallFailed as error:
            reason = error.wire.reason
            self._log.say(f"    {name} is refused: {reason} {error.wire.message[:100]}")
            self.outcomes[name, reason] += 1
            self._users.refused(name, request, reason)
            return
        self._learn(name, request, response)
        if name == "RunBatch":
            for (name, inner), result in zip(_calls_of(request), response.results, strict=True):
                if not result.code:
                    self._learn(name, inner, RPCS[name].response.FromString(result.response))

    def _learn(self, name, request, response):
        self.outcomes[name, "OK"] += 1
        if self._log.trace is not None and name.endswith(("EnqueueTask", "Tasks")):
            tasks = [response.task] if name == "EnqueueTask" else getattr(response, "tasks", ())
            self._log.say(f"    {name} returns {[each.task_id for each in tasks]}")
        self._users.learn(name, request, response)

    async def _watch(self, name, request, metadata):
        async def receive(_):
            await asyncio.sleep(0)

        handler = self.peer.services.stream(PATHS[name])
        with suppress(CallFailed, TimeoutError):
            async with asyncio.timeout(3):
                await handler(request.SerializeToString(), Context(metadata), receive)

    def any_requests(self):
        """Returns a few requests of the kinds that this history has."""
        draw = self._users.draw
        weights = {name: each for name, each in self._plan.weights.items() if name[0].isupper()}
        if not weights:
            return []
        actions = draw.choices(list(weights), list(weights.values()), k=draw.randint(2, 6))
        return [self.request(action) for action in actions]

    def _batched_requests(self):
        return [
            (name, request)
            for name, request in self.any_requests()
            if RPCS[name].batched and not (hasattr(request, "wait") and request.HasField("wait"))
        ]

    # --- actions

    async def run_batch(self):
        calls = [
            {"method": PATHS[name], "request": request.SerializeToString()}
            for name, request in self._batched_requests()
        ]
        if calls:
            await self.send(*self.build("RunBatch", {"calls": calls}))

    async def together(self):
        """Calls of one moment share an entry."""
        log = self._log
        log.say("together {")
        with self.peer.holding() as proposals:
            for each in self.any_requests():
                await self.send(*each)
            await settle()
        log.say("}")
        for data, waiting in bundles.pack(proposals, (log.stamp_ms, log.wall_ms), log.machine):
            applied = log.append(data)
            if not waiting.done():
                waiting.set_result(applied)

    async def stream_calls(self):
        """Numbered calls with a receipt, as the SDKs send them. Some are sent again."""
        if self._streamed is None or self._users.draw.random() < 0.8:
            self._streamed = self._numbered_calls()
        calls, message = self._streamed
        by_id, metadata = (
            dict(zip(message.call_ids, calls, strict=True)),
            self._metadata("ClaimTasks"),
        )
        if self._log.trace is not None:
            shown = " + ".join(_show(*each, metadata) for each in calls)
            self._log.say(f"StreamCalls({_one_line(message.receipt)}) {shown}")

        async def requests():
            yield message.SerializeToString()

        async def receive(results):
            for call_id, data in zip(results.call_ids, results.responses, strict=False):
                name, request = by_id[call_id]
                self._learn(name, request, RPCS[name].response.FromString(data))

        async def call():
            handler = self.peer.services.stream(PATHS["StreamCalls"])
            with suppress(CallFailed):
                await handler(requests(), Context(metadata), receive)

        await asyncio.wait([self._start(call)], timeout=0.3)

    def _numbered_calls(self):
        users, calls = self._users, self._batched_requests()
        if users.draw.random() < 0.3:
            calls.append(self.build("ClaimTasks", {"session_id": users.session_id()}))
        numbers = range(users.serial, users.serial + len(calls))
        series = users.pick("series", ("x", "y"))
        for number, (_, request) in zip(numbers, calls, strict=True):
            if hasattr(request, "request_id"):
                request.request_id = f"{series}.{number}"
        earlier = self._streamed[1].numbers[:] if self._streamed else []
        return calls, RPCS["StreamCalls"].request(
            call_ids=numbers,
            numbers=numbers,
            timeouts_ms=[0] * len(calls),
            methods=[PATHS[name] for name, _ in calls],
            requests=[request.SerializeToString() for _, request in calls],
            receipt={
                "series": series,
                "below": users.one((0, users.serial)),
                "kept": earlier[: users.draw.randrange(2)],
            },
        )

    async def read(self):
        name = self._users.one(self._plan.reads)
        await self.send(*self.build(*self._users.read(name, RPCS[name].descriptor.input_type)))

    async def next_page(self):
        if self._users.next_pages:
            await self.send(*self._users.next_pages.popitem())

    async def repeat(self):
        if self._sent:
            await self.send(*self._users.one(self._sent))

    async def leave(self):
        if self._waiting:
            self._log.say("a waiting caller leaves")
            self._users.one(self._waiting).cancel()


def _calls_of(batch):
    methods = [(METHODS[call.method], call.request) for call in batch.calls]
    return [(each.descriptor.name, each.request.FromString(data)) for each, data in methods]


def _one_line(message):
    text = text_format.MessageToString(message, as_one_line=True, as_utf8=True)
    return text if len(text) < 900 else f"{text[:500]} ...({len(text)})... {text[-300:]}"


def _show(name, request, metadata):
    if name == "RunBatch":
        return "RunBatch " + " + ".join(_show(*each, metadata) for each in _calls_of(request))
    return " ".join([f"{name}({_one_line(request)})", *(value for _, value in metadata)])
