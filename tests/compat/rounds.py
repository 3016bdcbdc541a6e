"""Records flows in their second round: rounds.tar.xz, like waits.tar.xz.

The flows are those of `released_rounds.py`, and share a fair line. The first run is in the
snapshot, and the second in the log. The release then finishes the flows, so the answers also have
their results.
"""

import json

from tests.compat import released_rounds
from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout
from tests.compat.mailboxes import BUSY, Story, sending
from tests.compat.released_flows import Provider
from tests.compat.waits import SecureFlows
from tests.compat.workload import SETTINGS
from tests.compat.workload_queue import encoded

TYPE = "endless-chat"
STORIES = {
    "between-turns": Story(TYPE, handled="ice wood iron", evening="stone sand bye"),
    "unread": Story(TYPE, handled="ice wood iron stone", evening="sand bye proceed"),
    "woken": Story(TYPE, handled="ice wood", unhandled="iron stone", evening="sand bye"),
}
"""By the name of the flow, without the number of its run. Each gets all of `QUESTIONS`."""
QUESTIONS = ("ice", "wood", "iron", "stone", "sand")


class Rounds(SecureFlows):
    """The flows of both runs, as their operator and their worker use them."""

    app = released_rounds.app

    def _send(self, operator, when, runs=RUNS):
        for run in runs:
            for key, task_id in self.ids[RUNS.index(run)].items():
                for word in getattr(STORIES[key], when).split():
                    operator.ask(*sending(task_id, word))

    def _work_until_idle(self, operator, provider):
        def is_idle():
            chats = (each for each in list_tasks(operator) if each["task_type"] == TYPE)
            return not any(each["state"] in (*BUSY, "TASK_STATE_SCHEDULED") for each in chats)

        with tracebacks_without_checkout():
            self._work_until(provider, is_idle, "all flows wait")

    def leave_waiting(self, operator):
        """Returns the paid calls that were made."""
        operator.set(SETTINGS)
        self._add_principal(operator, "worker", role="ROLE_WORKER")
        provider = Provider()
        for run, ids in zip(RUNS, self.ids, strict=True):
            for key in STORIES:
                state = json.dumps({"title": f"{key}-{run}", "history": []})
                request = {"payload": encoded(state.encode()), "fair_key": "class-5b"}
                added = operator.ask("TaskService/EnqueueTask", request | {"task_type": TYPE})
                ids[key] = added["task"]["task_id"]
            self._send(operator, "handled", [run])
            self._work_until_idle(operator, provider)
            if run == RUNS[0]:
                operator.ask("ClusterService/TakeSnapshot", {})
        self._send(operator, "unhandled")
        return sorted(provider.calls)

    def observe(self):
        """Returns what a caller sees of each flow, by its name."""
        found = {}
        with self._as("operator") as operator:
            for run, ids in zip(RUNS, self.ids, strict=True):
                for key, task_id in ids.items():
                    own = {"task_id": task_id}
                    task = operator.ask("TaskService/GetTask", own)["task"]
                    output = operator.ask("TaskService/WatchOutput", {"only_existing": True, **own})
                    found[f"{key}-{run}"] = {
                        **{name: task[name] for name in ("state", "round", "unread_messages")},
                        "result": bytes.fromhex(task["result"]).decode(),
                        "output": bytes.fromhex(output["data"]).decode(),
                    }
        return found

    def finish(self):
        """Sends the rest; returns the outcomes."""
        provider = Provider()
        with self._as("operator") as operator:
            self._send(operator, "evening")
        self._finish(provider, STORIES)
        return {"outcomes": self.observe(), "paid_calls": sorted(provider.calls)}
