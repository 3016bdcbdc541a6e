"""Principals, credentials, sign-ins and invitations."""

import hashlib

from tests.swarm.choices import D
from tests.swarm.users.names import Names

ROLES = {
    "w1": (3, {}), "w2": (3, {}), "t1": (2, {}), "t2": (2, {}), "reader": (5, {}),
    "app": (4, {"all_classrooms": True}), "door": (6, {"id_prefixes": ["lms:", "m:"]}),
    "caller": (7, {"task_types": ["a", "b"]}),
}  # fmt: skip
"""The role and further fields of each principal."""


def digest(token):
    return hashlib.sha256(token.encode()).digest()


class Access(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.tokens, self.lms_invitations = {}, []
        self.caller = ""
        """The principal of the last call."""

    def principal_id(self):
        found = self.log.ask(list_principals={"page_size": 30}).principals
        return self.one(
            [*ROLES, *(each.principal_id for each in found if each.principal_id != "root")]
        )

    def PutPrincipal(self, name=""):
        name = name or self.one(list(ROLES))
        role, fields = ROLES[name]
        if name == "app" and self.may("one class"):
            fields = {
                "classroom_ids": self.distinct(self.classroom_id),
                **self.options("app", student_id=self.student_id),
            }
        elif name == "door":
            fields = {**fields, "lms_only": self.rarely("lms only")}
        elif name == "caller":
            fields = {**fields, **self.options("caller", follow_types=lambda: [self.task_type()])}
        return "PutPrincipal", {"principal_id": name, "role": role, **fields}

    def DeletePrincipal(self):
        return "DeletePrincipal", {"principal_id": self.principal_id()}

    def IssueCredential(self, name=""):
        token = self.fresh("token")
        return "IssueCredential", {
            "principal_id": name or self.principal_id(),
            "token_sha256": digest(token),
            "label": token,
            **(
                {}
                if name
                else self.options(
                    "credential",
                    lifetime=lambda: self.length("life", 3_660 * D, 1),
                    retire_others=lambda: self.length("retire", 30 * D),
                )
            ),
        }

    def after_IssueCredential(self, request, response):
        self.tokens[request.principal_id] = request.label

    def RevokeCredential(self):
        found = self.log.ask(get_principal={"principal_id": self.principal_id()}).principal
        credential_id = self.one([each.credential_id for each in found.credentials], "c")
        return "RevokeCredential", {
            "principal_id": found.principal_id or "w1",
            "credential_id": credential_id,
        }

    def SignIn(self):
        teacher_id, token = (
            self.teacher_id(),
            self.one("xy") if self.rarely("same token") else self.fresh("token"),
        )
        if teacher_id in ROLES and self.draw.random() < 0.3:
            self.tokens[teacher_id] = token
        closed = self.options("sign in", closed_classroom_ids=lambda: [self.classroom_id()])
        return "SignIn", {"teacher_id": teacher_id, "token_sha256": digest(token), **closed}

    def SignOut(self):
        return "SignOut", {
            "token_sha256": digest(self.one([*self.tokens.values(), "x", f"token{self.serial}"]))
        }

    def InviteLms(self):
        life = {"lifetime": self.length("lms life", 7 * D, 1)}
        return "InviteLms", {
            "lms_id": self.one(("lms", "m")),
            "secret_sha256": digest(self.one("xy")),
            **life,
            **self.options("lms", same_people=lambda: True),
        }

    def after_InviteLms(self, request, response):
        self.lms_invitations.append(request)

    def RegisterLms(self):
        if not self.lms_invitations:
            return self.InviteLms()
        invitation = self.one(self.lms_invitations[-2:])
        urls = dict.fromkeys(("client_id", "auth_url", "token_url", "keys_url"), self.one("uv"))
        return "RegisterLms", {
            "lms_id": invitation.lms_id,
            "secret_sha256": invitation.secret_sha256,
            "registration": {"issuer": self.pick("issuer", "uv"), **urls},
        }

    def DeleteLms(self):
        return "DeleteLms", {"lms_id": self.one(("lms", "m"))}

    def InvitePeer(self):
        if self.may("end all"):
            return "InvitePeer", {"end_all": True}
        return "InvitePeer", {
            "secret_sha256": digest(self.one("xyz")),
            "lifetime": self.length("invited", 7 * D, 1),
        }
