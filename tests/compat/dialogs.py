"""Records chats and held flows: dialogs.tar.xz, like waits.tar.xz.

The flows are those of `released_dialogs.py`. Each run has a caller who owns its chats. The first
run is in the snapshot, and the second in the log. The faulty release works during the recording.
The mended one then finishes the flows, so the answers also have their results.
"""

import json
from typing import Any

from tests.compat import released_dialogs
from tests.compat.calls import Peer
from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout
from tests.compat.mailboxes import BUSY, Story, sending
from tests.compat.released_flows import Provider
from tests.compat.waits import SecureFlows
from tests.compat.workload import SETTINGS, Workload
from tests.compat.workload_queue import encoded

TYPE = "dialog"
CHATS = {
    "between-turns": Story(TYPE, handled="ice forbidden wood", evening="bye"),
    "unread": Story(TYPE, handled="ice wood", evening="bye"),
    "woken": Story(TYPE, handled="ice", unhandled="wood", evening="bye"),
    "failed": Story(TYPE, handled="ice bug wood", evening="bye"),
    "replaced": Story(TYPE, handled="wood", evening="bye"),
}
"""By the key. An earlier chat with the key "replaced" has answered `EARLIER`, and has ended."""
EARLIER = ("ice", "end")
HELD, CLOSED = "invoice", "quiz"
"""The types, and also the keys, of the other flows."""


def ensuring(run: int, key: str) -> tuple[str, dict[str, Any]]:
    state = json.dumps({"title": f"{key}-{run}", "history": []})
    request = {"task_type": TYPE, "payload": encoded(state.encode()), "ensure": True}
    return "TaskService/EnqueueTask", request | {"idempotency_key": key, "student_id": f"ana-{run}"}


def asking(task_id: str, word: str) -> tuple[str, dict[str, Any]]:
    """A word is also its message's id, so it gets one reply."""
    _, request = sending(task_id, word)
    return "TaskService/Ask", request | {"mailbox": released_dialogs.tutor.name}


class Dialogs(SecureFlows):
    """The flows of both runs, as their callers, their operator and their worker use them."""

    def _ask(self, when: str, run: int) -> None:
        with self._as(f"caller-{run}") as caller:
            for key, story in CHATS.items():
                for word in getattr(story, when).split():
                    caller.ask(*asking(self.ids[RUNS.index(run)][key], word))

    def _work_until_idle(self, operator: Peer, provider: Provider) -> None:
        def is_busy(task: dict[str, Any]) -> bool:
            if task["idempotency_key"].startswith("inbox//") and task["parent_task_id"] in quizzes:
                return task["state"] == "TASK_STATE_SCHEDULED"
            return task["state"] in BUSY and not task["hold_reason"]

        quizzes = [ids.get(CLOSED) for ids in self.ids]
        with tracebacks_without_checkout():
            self._work_until(
                provider, lambda: not any(map(is_busy, list_tasks(operator))), "all flows wait"
            )

    def _enqueue(self, operator: Peer, run: int, task_type: str) -> None:
        request = {"task_type": task_type, "payload": encoded(f'"{task_type}-{run}"'.encode())}
        added = operator.ask("TaskService/EnqueueTask", request)
        self.ids[RUNS.index(run)][task_type] = added["task"]["task_id"]

    # --- the recording

    def leave_waiting(self, operator: Peer) -> list[str]:
        """Returns the paid calls that were made."""
        operator.set(SETTINGS)
        self._add_principal(operator, "worker", role="ROLE_WORKER")
        provider = Provider()
        # Both invoices begin now, since a later worker of this release would end the first hold.
        self.app = released_dialogs.app
        for run in RUNS:
            self._enqueue(operator, run, HELD)
        self._work_until_idle(operator, provider)
        self.app = released_dialogs.faulty_app
        for run in RUNS:
            self._chat(operator, provider, run)
            if run == RUNS[0]:
                operator.ask("ClusterService/TakeSnapshot", {})
        for run in RUNS:
            self._ask("unhandled", run)

        def are_due() -> bool:
            held = (each for each in list_tasks(operator) if each["task_type"] == HELD)
            return all(each["state"] == "TASK_STATE_PENDING" for each in held)

        # Otherwise the responses would change soon after a peer has opened the record.
        Workload.wait(are_due, "the held flows wait for a worker")
        return sorted(provider.calls)

    def _chat(self, operator: Peer, provider: Provider, run: int) -> None:
        ids = self.ids[RUNS.index(run)]
        self._add_principal(operator, f"caller-{run}", role="ROLE_CALLER", task_types=[TYPE])
        self._enqueue(operator, run, CLOSED)
        operator.ask(*sending(ids[HELD], "verdict"))
        with self._as(f"caller-{run}") as caller:
            earlier = caller.ask(*ensuring(run, "replaced"))["task"]["task_id"]
            for word in EARLIER:
                caller.ask(*asking(earlier, word))
            self._work_until_idle(operator, provider)
            for key in CHATS:
                ids[key] = caller.ask(*ensuring(run, key))["task"]["task_id"]
        self._ask("handled", run)
        self._work_until_idle(operator, provider)

    def commands(self) -> list[str]:
        """Returns commands whose JSON is written down. They change no flow."""
        ids = self.ids[-1]
        repeat = f'tasks ask {ids["between-turns"]} tutor --value "ice" --message-id ice'
        return [repeat, f"tasks get {ids[HELD]}", f"tasks explain {ids[HELD]}", "tasks stats"]

    # --- also after the recording

    def observe(self) -> dict[str, Any]:
        """Returns what the owner sees of each flow, by its name. It changes no flow."""
        found = {}
        for run, ids in zip(RUNS, self.ids, strict=True):
            with self._as("operator") as operator:
                for key, task_id in ids.items():
                    task = operator.ask("TaskService/GetTask", {"task_id": task_id})["task"]
                    names = ("state", "round", "unread_messages", "hold_reason", "student_id")
                    found[f"{key}-{run}"] = {name: task[name] for name in names}
                    found[f"{key}-{run}"]["result"] = bytes.fromhex(task["result"]).decode()
                late = operator.attempt(*sending(ids[CLOSED], "late"))
                found[f"{CLOSED}-{run}"]["late_message"] = late.get("reason")
            with self._as(f"caller-{run}") as caller:
                for key in CHATS:
                    found[f"{key}-{run}"] |= _chat_as_seen(caller, key, ids[key])
        return found

    def finish(self) -> dict[str, Any]:
        """Deploys the mended release, and sends the rest; returns the outcomes."""
        self.app, provider = released_dialogs.app, Provider()
        for run, ids in zip(RUNS, self.ids, strict=True):
            with self._as(f"caller-{run}") as caller:
                for key in CHATS:
                    if caller.ask(*ensuring(run, key))["task"]["task_id"] != ids[key]:
                        raise ValueError(f"the key {key} of run {run} has lost its chat")
            with self._as("operator") as operator:
                operator.ask("TaskService/RequeueTask", {"task_id": ids["failed"]})
                operator.ask(*sending(ids["unread"], "proceed"))
                operator.ask(*sending(ids[CLOSED], "verdict"))
            self._ask("evening", run)
        self._finish(provider, list(self.ids[0]))
        return {"outcomes": self.observe(), "paid_calls": sorted(provider.calls)}


def _chat_as_seen(caller: Peer, key: str, task_id: str) -> dict[str, Any]:
    """Returns the chat's state, and the reply that a repeat of its key's first message gets."""
    state = caller.ask("TaskService/GetFlowState", {"task_type": TYPE, "idempotency_key": key})
    reply = {"task_id": caller.ask(*asking(task_id, "ice"))["reply_task_id"]}
    result = caller.ask("TaskService/GetTask", reply)["task"]["result"]
    output = caller.ask("TaskService/WatchOutput", {"only_existing": True, **reply})["data"]
    return {
        "argument": state["task"] and bytes.fromhex(state["task"]["payload"]).decode(),
        "first_reply": [reply["task_id"], *(bytes.fromhex(at).decode() for at in (result, output))],
    }
