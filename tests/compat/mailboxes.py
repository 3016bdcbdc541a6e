"""Records a secure peer with mailboxes and races of waits: mailboxes.tar.xz, like waits.tar.xz.

The operator owns the flows of `released_mailboxes.py`. Each run has a caller who only follows their
types, and sends all messages and signals. The first run is in the snapshot, and the second in the
log. The release then finishes the flows, so the answers also have their results.
"""

import json
from dataclasses import dataclass

from tests.compat import released_mailboxes
from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout
from tests.compat.released_flows import Provider
from tests.compat.waits import SecureFlows, reading
from tests.compat.workload import SETTINGS
from tests.compat.workload_queue import encoded


@dataclass(frozen=True)
class Story:
    """What a flow is sent. `verdict` and `proceed` are signals; any other word is a message."""

    task_type: str
    handled: str = ""
    """While a worker runs."""
    unhandled: str = ""
    """After the last worker of the recording has stopped."""
    evening: str = ""
    """After the recording."""
    morning: str = ""
    """After a night has passed."""


STORIES = {
    "chatting": Story("chat", handled="ice wood", evening="wood iron bye"),
    "chat-woken": Story("chat", handled="ice", unhandled="wood iron", evening="bye"),
    "chat-left": Story("chat", handled="ice", evening="wood"),
    "unread": Story("collect", handled="ice wood iron", evening="wood stone bye proceed"),
    "open-race": Story("race", morning="verdict proceed"),
    "race-woken": Story("race", unhandled="ice verdict", evening="proceed"),
    "won-by-signal": Story("race", handled="verdict", unhandled="ice", morning="proceed"),
    "won-by-message": Story("race", handled="ice", unhandled="verdict", evening="proceed"),
    "won-by-sleep": Story("race", unhandled="verdict ice", evening="proceed"),
    "third-attempt": Story("grade", evening="verdict", morning="proceed"),
    "third-attempt-woken": Story("grade", handled="verdict", evening="proceed"),
    "open-map": Story("scan-all"),
}
"""By the idempotency key of the flow, without the number of its run."""
FOLLOWED = sorted({each.task_type for each in STORIES.values()})
NOT_FOLLOWED = "private"
BUSY = ("TASK_STATE_PENDING", "TASK_STATE_CLAIMED")


def sending(task_id, word):
    """A word is also its message's id, so a mailbox takes it once."""
    request = {"task_id": task_id, "value": encoded(json.dumps(word).encode())}
    if word in ("verdict", "proceed"):
        return "TaskService/SendSignal", request | {"signal": word}
    return "TaskService/SendSignal", request | {"mailbox": "inbox", "message_id": word}


def finding(run, key):
    return "TaskService/ListTasks", {"idempotency_key": f"{key}-{run}", "best_match": True}


class FollowedFlows(SecureFlows):
    """The flows of both runs, as their followers and their worker use them."""

    app = released_mailboxes.app

    def _send(self, when, runs=RUNS):
        for run in runs:
            with self._as(f"follower-{run}") as follower:
                for key, task_id in self.ids[RUNS.index(run)].items():
                    for word in getattr(STORIES[key], when).split():
                        follower.ask(*sending(task_id, word))

    def _work_until_idle(self, provider):
        def is_idle():
            tasks = list_tasks(operator)
            # Only these end by themselves before the night: a retry's delay, and a short sleep.
            short = {ids["won-by-sleep"] for ids in self.ids if ids}
            return not any(
                each["state"] in BUSY
                or (each["state"] == "TASK_STATE_SCHEDULED" and each["task_type"] in FOLLOWED)
                or (each["state"] == "TASK_STATE_SCHEDULED" and is_sleep_of(each, short))
                for each in tasks
                if each["task_type"] != NOT_FOLLOWED
            )

        def is_sleep_of(task, parents):
            return task["parent_task_id"] in parents and task["idempotency_key"].endswith("sleep")

        with self._as("operator") as operator, tracebacks_without_checkout():
            self._work_until(provider, is_idle, "all flows wait or have finished")

    # --- the recording

    def leave_waiting(self, operator):
        """Returns the paid calls that were made."""
        operator.set(SETTINGS)
        self._add_principal(operator, "worker", role="ROLE_WORKER")
        provider = Provider()
        for run, ids in zip(RUNS, self.ids, strict=True):
            self._add_follower(operator, f"follower-{run}")
            for key, story in STORIES.items():
                name = f"{key}-{run}"
                request = {"payload": encoded(json.dumps(name).encode()), "idempotency_key": name}
                added = operator.ask(
                    "TaskService/EnqueueTask", request | {"task_type": story.task_type}
                )
                ids[key] = added["task"]["task_id"]
            self._work_until_idle(provider)
            self._send("handled", [run])
            self._work_until_idle(provider)
            if run == RUNS[0]:
                operator.ask("ClusterService/TakeSnapshot", {})
        self._send("unhandled")
        return sorted(provider.calls)

    def _add_follower(self, operator, name):
        """It follows one more type at first, and loses that again."""
        caller = {"role": "ROLE_CALLER", "follow_types": FOLLOWED}
        self._add_principal(operator, name, **caller | {"follow_types": [*FOLLOWED, NOT_FOLLOWED]})
        operator.ask("AccessService/PutPrincipal", {"principal_id": name, **caller})

    def rights(self, operator):
        """Returns calls that change nothing: the principal, the method, request and status."""
        added = operator.ask("TaskService/EnqueueTask", {"task_type": NOT_FOLLOWED})
        private = added["task"]["task_id"]
        child_of = {each["parent_task_id"]: each["task_id"] for each in list_tasks(operator)}
        found = []
        for run, ids in zip(RUNS, self.ids, strict=True):
            chat, scans = ids["chatting"], ids["open-map"]
            calls = [
                *((*each, "OK") for at in (chat, scans) for each in reading(at, child_of[at])),
                (*sending(chat, "ice"), "OK"),
                (*finding(run, "chatting"), "OK"),
                ("TaskService/CancelTask", {"task_id": chat}, "PERMISSION_DENIED"),
                ("TaskService/EnqueueTask", {"task_type": "chat"}, "PERMISSION_DENIED"),
                ("TaskService/GetTask", {"task_id": private}, "NOT_FOUND"),
                (*sending(private, "ice"), "NOT_FOUND"),
            ]
            found += [[f"follower-{run}", *call] for call in calls]
        if changes := self.changed_rights(found):
            raise ValueError(changes)
        return found

    def observe(self, since=None):
        """Returns what the followers see of each flow, which they find by its key.

        With `since`, an earlier result, each reader of output continues where it was then.
        """
        found = {}
        for run in RUNS:
            with self._as(f"follower-{run}") as follower:
                for key in STORIES:
                    [listed] = follower.ask(*finding(run, key))["tasks"]
                    own, name = {"task_id": listed["task_id"]}, f"{key}-{run}"
                    task = follower.ask("TaskService/GetTask", own)["task"]
                    request = {
                        "only_existing": True,
                        **own,
                        **(since[name]["read"] if since else {}),
                    }
                    output = follower.ask("TaskService/WatchOutput", request)
                    data = bytes.fromhex(output["data"])
                    found[name] = own | {
                        "state": task["state"],
                        "result": bytes.fromhex(task["result"]).decode(),
                        "unread_messages": task["unread_messages"],
                        "output": data.decode(),
                        "restarted": output["restarted"],
                    }
                    if not since:
                        position = {"claim_token": output["claim_token"], "offset": len(data)}
                        found[name]["read"] = position
        return found

    # --- after the recording

    def finish(self, shift_ms, since):
        """Sends the rest, and lets a night pass; returns what the followers observe.

        `shift_ms` is the present shift of the peer's clock, and `since` the recorded `observe`.
        """
        provider = Provider()
        self._send("evening")
        self._work_until_idle(provider)
        evening = self.observe(since)
        self._let_night_pass(shift_ms)
        self._finish(provider, ("chat-left", "open-map"))
        self._work_until_idle(provider)
        self._send("morning")
        self._finish(provider, STORIES)
        morning = self.observe(since)
        return {"evening": evening, "morning": morning, "paid_calls": sorted(provider.calls)}
