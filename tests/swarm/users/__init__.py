"""What users ask for, with one file for each area.

A method with a capital letter is an action (groups.py). It returns the name of an RPC and the
fields of a request. Requests should mostly be accepted: they name things that exist, and an action
that lacks something returns the request that creates it. `self.log.ask` looks into the state, and
choices.py has the random choices.

A method `after_<RPC>` gets each accepted request with its response, to remember what it needs.
"""

from tests.swarm.users.access import Access
from tests.swarm.users.alerts import Alerts
from tests.swarm.users.answers import Answers
from tests.swarm.users.claims import Claims
from tests.swarm.users.classrooms import Classrooms
from tests.swarm.users.controls import Controls
from tests.swarm.users.flows import Flows
from tests.swarm.users.joining import Joining
from tests.swarm.users.locks import Locks
from tests.swarm.users.metrics import Metrics
from tests.swarm.users.reads import Reads
from tests.swarm.users.sessions import Sessions
from tests.swarm.users.settings import Settings
from tests.swarm.users.tasks import Tasks


class Users(
    Sessions,
    Tasks,
    Claims,
    Flows,
    Controls,
    Locks,
    Metrics,
    Alerts,
    Classrooms,
    Answers,
    Joining,
    Access,
    Settings,
    Reads,
):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.next_pages = {}

    def learn(self, name, request, response):
        if (remember := getattr(self, f"after_{name}", None)) is not None:
            remember(request, response)
        if getattr(response, "next_page_token", ""):
            request.page_token = response.next_page_token
            self.next_pages[name] = request

    def refused(self, name, request, reason):
        """Forgets what a refusal shows to be gone."""
        if reason in ("STALE_CLAIM", "NOT_FOUND") and hasattr(request, "claim_token"):
            self.forget(request.task_id)
        if reason in ("SESSION_FAILED", "NOT_FOUND") and name in ("ClaimTasks", "Heartbeat"):
            self.sessions.pop(request.session_id, None)
        if reason == "SESSION_DEGRADED":
            self.silent_session_id = request.session_id
        if reason == "NAME_FREED":
            self.holds = [each for each in self.holds if each.hold_key != request.hold_key]
        if reason == "NO_SUCH_CODE" and name == "TakeName":
            self.codes.pop(request.classroom_id, None)
        if reason.startswith("CREDENTIAL_") and self.tokens:
            self.tokens.pop(self.caller, None)
