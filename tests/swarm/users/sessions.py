"""Workers register, send heartbeats and leave."""

from tests.swarm.users.names import Names


class Sessions(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.sessions, self.silent_session_id = {}, ""

    def session_id(self):
        return self.one(list(self.sessions), "s-1")

    def notice_losses(self):
        """Workers notice most of their lost claims and sessions."""
        if self.sessions:
            found = (
                self.log.ask(get_session={"session_id": each}).session for each in self.sessions
            )
            self.sessions = {each.session_id: each for each in found if each.health in (1, 2)}
        for task_id in [
            at for at, task in self.claims.items() if task.claimed_by not in self.sessions
        ]:
            self.forget(task_id)

    def RegisterSession(self):
        if len(self.sessions) > min(self.most, 3):
            return self.Heartbeat()
        return "RegisterSession", {
            "name": self.fresh("w")
            if self.may("new names")
            else self.pick("w", ("u", "v", "w", "z")),
            "max_concurrent_tasks": self.pick("slots", (0, 1, 2, 3, 8, 8), (1_000,)),
            **self.options(
                "session",
                specialty=self.affinity,
                limit=self.limit_name,
                estimate=self.usage,
                labels=lambda: [{"key": "k", "value": "v"}],
                tier=lambda: self.one((1, 2)),
            ),
        }

    def after_RegisterSession(self, request, response):
        self.sessions[response.session.session_id] = response.session

    def Heartbeat(self):
        session_id = self.session_id()
        tokens = [at.claim_token for at in self.claims.values() if at.claimed_by == session_id]
        known = self.sessions.get(session_id)
        return "Heartbeat", {
            "session_id": session_id,
            **(
                {"register_again": True}
                if self.may("again")
                else {"incarnation": known.incarnation if known else 0}
            ),
            **self.options("beat", claim_tokens=lambda: tokens),
        }

    def DeregisterSession(self):
        return "DeregisterSession", {"session_id": self.session_id()}

    def after_DeregisterSession(self, request, response):
        self.sessions.pop(request.session_id, None)
        self.notice_losses()
