"""A random history of chats that fail, and of their budgets. It checks test_chats.py's promises."""

import random
from collections import Counter, defaultdict

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX, message_key
from gaia_grpc.state.base import topics
from gaia_grpc.state.tasks.record import COMPLETED, FAILED
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.checked_log import BrokenPromiseError
from tests.state.tasks.dialog_history import MAILBOX, REPLY_KEY, WAITING, DialogLog

SCHOOLS = {"ana": "oak", "ben": "oak", "cem": ""}
"""By key. The app names the account of the chat that has no school."""
MAX_RETRIES, COST = 1, 10


class ChatHistory:
    """Each flow answers one message a round. Its payload lists the ids of the read messages."""

    def __init__(self, seed):
        self.draw, self.log, self.happened = random.Random(seed), DialogLog(), Counter()
        self.log.do(put_school={"school_id": "oak"})
        self.log.session_id = self.log.worker("", 4, cost_micros=COST)
        self._flows = {key: self._ensure(key) for key in SCHOOLS}
        self._sent, self._replies = defaultdict(list), {}
        self._bugs, self._claims, self._caps, self._account = {}, [], {}, ""
        self._tries = dict.fromkeys(self._flows.values(), 0)
        """The failures that each flow may still have after its last retry."""
        self._paid = Counter()

    def check(self, promise, holds, *details):
        if not holds:
            raise BrokenPromiseError(f"{promise}, at {self.log.machine.applied_index}: {details}")

    def run(self, steps):
        weights = {self._ask: self.draw.choice([2, 5]), self._repeat: 1, self._claim: 8}
        weights |= {self._report: 10, self._break: 0.5, self._mend: 0.4, self._set_cap: 0.5}
        weights |= {self._change_account: 0.4, self._restore: 0.2}
        for action in self.draw.choices(list(weights), list(weights.values()), k=steps):
            waiting = self._waiting()
            self.log.machine.take_touched()
            action()
            self._check_wakes(waiting, {*self.log.machine.take_touched()})
            self._check_view(self.draw.choice(list(SCHOOLS)))
        self._check_end()

    # --- the app and the operator

    def _ensure(self, key, **fields):
        return self.log.ensure(key, SCHOOLS[key], max_retries=MAX_RETRIES, student_id=key, **fields)

    def _ask(self, key=None):
        flow_id = self._flows[key or self.draw.choice(list(SCHOOLS))]
        has_failed = self.log.task(flow_id).state == FAILED
        self.happened["resumed"] += has_failed
        self._tries[flow_id] += has_failed
        name = f"m{self.log.machine.applied_index}"
        self.check("resume", not self.log.put_question(flow_id, name, name.encode()), flow_id)
        self._sent[flow_id].append(name)

    def _repeat(self):
        flow_id = self.draw.choice(list(self._flows.values()))
        if sent := self._sent[flow_id]:
            name, before = self.draw.choice(sent), self.log.task(flow_id)
            self.log.put_question(flow_id, name, name.encode())
            self.check("attempts", self.log.task(flow_id) == before, flow_id)

    def _break(self):
        error_type = self.draw.choice(["KeyError", "StepChanged"])
        self._bugs[self.draw.choice(list(self._flows.values()))] = error_type

    def _mend(self):
        self._bugs.clear()

    def _set_cap(self):
        """An attempt that began before the cap is not charged, so this waits for those."""
        while self._claims:
            self._report()
        account = self.draw.choice(["oak", "oak", "lab", "art"])
        self._put_budget(account, self._paid[account] + self.draw.choice([0, 1, 2, 9]) * COST)

    def _put_budget(self, account, cap_micros):
        self._caps[account] = cap_micros
        self.log.do(put_budget={"account": account, "cap_micros": cap_micros})

    def _change_account(self):
        self._account = self.draw.choice(["lab", "art"])
        self.happened[f"account of a {self.log.state(self._flows['cem'])} chat"] += 1
        self.check("account", self._ensure("cem", account=self._account) == self._flows["cem"])

    def _restore(self):
        self.log.check_indexes()
        check_equal(self.log.machine, twin := restored(whole(self.log.machine)))
        self.log.machine = twin

    # --- workers

    def _claim(self):
        for task in self.log.claim(self.log.session_id, self.draw.randint(1, 4)):
            self._claims.append(task)
            if task.school_id in self._caps:
                self.check("charged", task.account == task.school_id, task)
            elif task.task_type == "flow" and not task.school_id:
                self.check("account", task.account == self._account, task)

    def _report(self):
        if not self._claims:
            return
        task = self._claims.pop(self.draw.randrange(len(self._claims)))
        if task.task_type == "flow":
            self._run_flow(task)
        elif task.over_budget:
            self.happened["refused replies"] += 1
            self.log.fail(task, permanent=True, error_type="BudgetSpent", usage={})
        else:
            self.log.finish(task, cost_micros=COST)
            self._paid[task.account] += COST * (task.account in self._caps)

    def _run_flow(self, flow):
        log = self.log
        children = log.children(flow.task_id, with_results=True, max_unread_messages=1).tasks
        messages = [each for each in children if each.idempotency_key.endswith(MESSAGE_SUFFIX)]
        reply = next((each for each in children if each.idempotency_key == REPLY_KEY), None)
        self.check("free", not (flow.over_budget and flow.round), flow)
        if flow.task_id in self._bugs and (reply is None or reply.state in (COMPLETED, FAILED)):
            self._fail(flow, self._bugs[flow.task_id])
        elif reply is not None and reply.state in (COMPLETED, FAILED):
            payload = flow.payload + b" " + messages[0].result
            self.happened["backlog"] += log.task(flow.task_id).unread_messages > 2
            assert not log.end_round(flow, payload, usage={}, chat=1)
        else:
            log.wait_for(flow, 0)
            if messages:
                spec = {"task_type": "answer", "idempotency_key": REPLY_KEY}
                link = {"message_task_id": messages[0].task_id, "idempotency_key": REPLY_KEY}
                log.do(enqueue_child_tasks=log.held(flow, tasks=[spec], reply_to=[link]))
            log.do(release_task=log.held(flow, wait_for_children=True, usage={}))

    def _fail(self, flow, error_type):
        is_permanent = error_type == "StepChanged"
        self.log.fail(flow, permanent=is_permanent, error_type=error_type, usage={})
        if flow.retry_count > MAX_RETRIES:
            self._tries[flow.task_id] -= 1
            self.check("attempts", self._tries[flow.task_id] >= 0, flow.task_id)
            self.happened["failed again"] += 1

    # --- checks

    def _check_view(self, key):
        body = {"task_type": "flow", "idempotency_key": key, "dialog": MAILBOX}
        found = self.log.query(get_flow_state=body, school_id=SCHOOLS[key]).get_flow_state
        flow_id, names = self._flows[key], [each.message_id for each in found.turns]
        self.check("view", found.task.payload.decode().split() + names == self._sent[flow_id], key)
        for turn in found.turns:
            outcome = self.log.outcome(flow_id, turn.message_id)
            self.check("view", turn.reply_task_id == (outcome if outcome[:2] == "t-" else ""), turn)

    def _waiting(self):
        senders = ((flow, name) for flow, names in self._sent.items() for name in names)
        found = {each: self.log.outcome(*each) for each in senders if each not in self._replies}
        self._replies |= {each: id_ for each, id_ in found.items() if id_.startswith("t-")}
        return [each for each, outcome in found.items() if outcome == WAITING]

    def _check_wakes(self, waiting, touched):
        for flow_id, name in waiting:
            is_woken = topics.replies(flow_id, message_key(MAILBOX, name)) in touched
            self.check("wake", is_woken == (self.log.outcome(flow_id, name) != WAITING), name)

    def _check_end(self):
        self._check_budgets()
        self._mend()
        for account in self._caps:
            self._put_budget(account, 1_000_000)
        for key in SCHOOLS:
            self._ask(key)
        while self._claim() or self._claims:
            self._report()
        self._check_budgets()
        for flow_id, names in self._sent.items():
            self.check("order", self.log.task(flow_id).payload.decode().split() == names, flow_id)
            ids = [self.log.outcome(flow_id, name) for name in names]
            self.check("order", ids == sorted(set(ids)), ids)
        for sender, reply_id in self._replies.items():
            self.check("one reply", self.log.outcome(*sender) == reply_id, sender)

    def _check_budgets(self):
        while self._claims:
            self._report()
        for account, cap_micros in self._caps.items():
            found = self.log.budget(account)
            self.check("reserved", found.reserved_micros == 0, account)
            self.check("cap", found.spent_micros == self._paid[account] <= cap_micros, account)
