"""The queue's features that came with 0.9.0 and 0.10.0, as any client uses them.

These are sleeps, signals, mailboxes and their refusals, children that a flow gives up, cleaned
error texts, and a heartbeat that extends a claim.
"""

from tests.compat.workload import SETTINGS, Workload
from tests.compat.workload_queue import encoded
from tests.compat.workload_whole_flows import expect

MONTH = "2592000s"


class Waits:
    """One run, with task types of its own."""

    def __init__(self, peer, number):
        self._peer, self._number = peer, number
        self._workload = Workload(peer, number)
        self._worker = self._workload.register("waits")

    def _ask(self, method, **request):
        return self._peer.ask(f"TaskService/{method}", request)

    def _name(self, name):
        return f"{name}-{self._number}"

    def _claim(self, name):
        return self._workload.claim(self._worker, self._name(name))

    def _start(self, name, **fields):
        self._workload.enqueue(self._name(name), **fields)
        return self._claim(name)

    def _task(self, claim):
        return self._ask("GetTask", task_id=claim["task_id"])["task"]

    def _sleep(self, claim, duration):
        self._ask("AddWait", sleep="nap", duration=duration, **claim)
        self._ask("ReleaseTask", wait_for_children=True, **claim)

    def _wait_until_woken(self, claim):
        self._workload.wait(
            lambda: self._task(claim)["state"] == "TASK_STATE_PENDING", "a sleep ends"
        )

    def run(self):
        self._refuse_signals()
        self._leave_messages_unread()
        self._requeue_sleeper()
        self._wake_after_a_failure()
        self._wake_with_age()
        self._extend_by_heartbeat()

    def _refuse_signals(self):
        """Sends a second value, and signals after a timeout, a cancelled wait and the end."""
        claim = self._start("refusing")

        def sending(signal, value=b"1"):
            request = {"task_id": claim["task_id"], "signal": signal, "value": encoded(value)}
            return "TaskService/SendSignal", request

        for signal in ("cancelled", "given-up"):
            self._ask("AddWait", signal=signal, duration=MONTH, **claim)
        children = self._ask("ListTasks", parent_task_id=claim["task_id"])["tasks"]
        self._ask("CancelTask", task_id=children[0]["task_id"])
        self._ask("AddWait", signal="short", duration="0.001s", **claim)
        self._ask("CancelChildTasks", idempotency_keys=["given-up//signal", "unknown"], **claim)
        self._workload.wait(lambda: not self._task(claim)["open_child_count"], "a wait times out")
        expect([self._peer.ask(*sending("given-up"))["existing"] for _ in range(2)], [False, True])
        self._peer.expect_refusal("SIGNAL_ALREADY_SENT", *sending("given-up", b"2"))
        for signal in ("cancelled", "short"):
            self._peer.expect_refusal("SIGNAL_EXPIRED", *sending(signal))
        self._ask("CompleteTask", **claim)
        self._peer.expect_refusal("TASK_FINISHED", *sending("late"))

    def _leave_messages_unread(self):
        """Sends after a timeout, twice with one id, and after the end."""
        claim = self._start("unread")

        def sending(message_id):
            message = {"mailbox": "inbox", "message_id": message_id, "value": encoded(b"1")}
            return "TaskService/SendSignal", {"task_id": claim["task_id"], **message}

        self._ask("AddWait", mailbox="inbox", duration="0.001s", **claim)
        self._workload.wait(lambda: not self._task(claim)["open_child_count"], "a wait times out")
        self._ask("AddWait", mailbox="inbox", wait_index=1, duration=MONTH, **claim)
        existing = [self._peer.ask(*sending(each))["existing"] for each in "abac"]
        expect(existing, [False, False, True, False])
        self._ask("AddWait", mailbox="inbox", read_count=1, duration=MONTH, **claim)
        expect(self._task(claim)["unread_messages"], 2)
        self._ask("CompleteTask", **claim)
        self._peer.expect_refusal("TASK_FINISHED", *sending("late"))

    def _requeue_sleeper(self):
        """Leaves a task whose sleep was cancelled with it, and continues."""
        claim = self._start("asleep")
        self._sleep(claim, MONTH)
        self._ask("CancelTask", task_id=claim["task_id"])
        self._ask("RequeueTask", task_id=claim["task_id"])
        self._sleep(self._claim("asleep"), MONTH)

    def _wake_after_a_failure(self):
        """After the sleep, it has its one retry again."""
        error = "\x1b[31mthe model\x00 is busy\x1b[0m"
        failure = {"error": error, "retry_delay": "0s"}
        self._ask("FailTask", **failure, **self._start("flaky", max_retries=1))
        self._sleep(claim := self._claim("flaky"), "0.050s")
        self._wait_until_woken(claim)
        self._ask("FailTask", **failure, **self._claim("flaky"))
        failed = self._ask("FailTask", **failure, **self._claim("flaky"))["task"]
        expect(failed["state"], "TASK_STATE_FAILED")

    def _wake_with_age(self):
        """The time of its sleep does not count towards its priority."""
        self._peer.set({"task.ageing_interval": "1s"})
        self._sleep(claim := self._start("aged"), "4s")
        self._wait_until_woken(claim)
        self._workload.enqueue(self._name("aged"), priority=1)
        claimed = [self._claim("aged")["task_id"] for _ in range(2)]
        expect(claimed[1], claim["task_id"])
        self._peer.set(SETTINGS)

    def _extend_by_heartbeat(self):
        """The claim ends within twice session.failed_after, so the heartbeat extends it."""
        policy = {"task_type": self._name("beating"), "claim_timeout": "172800s"}
        self._ask("PutTaskPolicy", policy=policy)
        claim = self._start("beating")
        self._ask("ExtendClaim", progress=0.5, **claim)
        beat = {"session_id": self._worker, "claim_tokens": [claim["claim_token"], 999_999]}
        expect(self._peer.ask("SessionService/Heartbeat", beat)["ended_claim_tokens"], [999_999])
        expect(self._task(claim)["progress"], 0.5)
