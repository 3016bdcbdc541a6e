"""An LMS on loopback: the platform's side of LTI 1.3, with the habits of Moodle or of Canvas.

Like them it takes each hint, registration token and assertion once, launches no tool before its
admin has activated it, and gives names and members only to a tool that has asked for them. As
Canvas it takes nothing that was signed 5 minutes ago, makes a new client of each registration, and
explains its refusals in JSON.
"""

import json
import secrets
import threading
import time
import urllib.request
from contextlib import contextmanager
from dataclasses import dataclass
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlencode, urlsplit

from joserfc import jwt
from joserfc.jwk import KeySet, RSAKey

SPEC = "https://purl.imsglobal.org/spec/"
CLAIM, LINKING = f"{SPEC}lti/claim/", f"{SPEC}lti-dl/claim/"
MEMBERS = f"{SPEC}lti-nrps/claim/namesroleservice"
SCOPE = f"{SPEC}lti-nrps/scope/contextmembership.readonly"
TOOL, PLATFORM = f"{SPEC}lti-tool-configuration", f"{SPEC}lti-platform-configuration"
ROLE = "http://purl.imsglobal.org/vocab/lis/v2/membership#"
TEST_USER = "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"
ROLES = {
    "teacher": ("Instructor", "Instructor"),
    "assistant": ("Instructor", "Learner"),  # Moodle's non-editing teacher
    "manager": ("Instructor", None),  # not enrolled
    "student": ("Learner", "Learner"),
    "test student": ("Learner", None),
    "parent": ("Mentor", "Mentor"),
}
"""What a launch says, and what the list of members says."""


@dataclass
class Person:
    name: str
    kind: str = "student"
    groups: str = ""
    own_groups: bool = False
    status: str = "Active"


class RefusedError(Exception):
    """Has the status and the reason."""


def require(condition, reason, status=400):
    if not condition:
        raise RefusedError(status, reason)


def form(action, fields, attributes=""):
    """Returns a form that sends itself."""
    hidden = "".join(
        f'<input type="hidden" name="{name}" value="{escape(value)}">'
        for name, value in fields.items()
    )
    send = "<script>document.forms[0].submit()</script>"
    return f'<form method="post" action="{escape(action)}" {attributes}>{hidden}</form>{send}'


class Lms:
    def __init__(self, port, product):
        self.origin = f"http://localhost:{port}"  # another site than the tool's 127.0.0.1
        self.product = product
        self.issuer = self.origin
        self.audience = "canvas.invalid" if product == "canvas" else f"{self.origin}/token"
        self.key = RSAKey.generate_key(2048, auto_kid=True)
        self.client_id = f"client-{port}"
        self.tool = None
        """What the tool has said of itself."""
        self.is_active = False
        self.courses = {}
        """For each course, its people by their ids."""
        self.links = {}
        """The link of each course."""
        self.serves_pages = 99
        self.may_fetch_keys = True
        self.ahead_s = 0
        """By how much its clock is ahead, where it checks what the tool has signed."""
        self.refusals = {}
        """For a path, the status and the JSON that it answers instead."""
        self.requests = []
        self._hints, self._tokens, self._assertions = {}, set(), set()

    # --- what its admin and its people do

    def enter_by_hand(self, name, url):
        """Adds the tool at `url` by the admin's form; returns its table for the doors' file."""
        self.is_active = True
        self.tool = {
            "initiate_login_uri": f"{url}/lti/login",
            "redirect_uris": [f"{url}/lti/launch"],
            "jwks_uri": f"{url}/lti/keys",
            "scope": SCOPE,
            TOOL: {"target_link_uri": f"{url}/lti/launch", "claims": ["name"]},
        }
        self.audience = "https://tokens.invalid"
        return f"""
            [lti.{name}]
            issuer = "{self.issuer}"
            client_id = "{self.client_id}"
            deployments = ["1"]
            auth_url = "{self.origin}/auth?tenant=oak"
            token_url = "{self.origin}/token"
            keys_url = "{self.origin}/keys"
            audience = "{self.audience}"
            activities.fractions = {{ url = "{self.origin}/activity", title = "<i>Halves</i>" }}
            activities.quiz = {{ url = "{self.origin}/quiz?a=1", launch = "xapi" }}
        """

    def registration_url(self, address):
        self._tokens.add(token := secrets.token_hex(8))
        query = {
            "openid_configuration": f"{self.origin}/configuration",
            "registration_token": token,
        }
        return f"{address}?{urlencode(query)}"

    def page(self, course, user_id, action="launch"):
        """Returns the address of a page with the tool in a frame. See `login` for `action`."""
        return f"{self.origin}/course?{urlencode({'id': course, 'user': user_id, 'do': action})}"

    def login(self, course, user_id, action="launch"):
        """Begins to `launch` the link, to do so after `switch role`, or to `choose` content."""
        require(self.is_active, "the tool is not active")
        self._hints[hint := secrets.token_hex(8)] = course, user_id, action
        fields = {"iss": self.issuer, "client_id": self.client_id}
        return fields | {"login_hint": user_id, "lti_message_hint": hint}

    def id_token(self, asked, key=None, **changes):
        """Answers an authentication request. `changes` names claims of LTI by their last word."""
        require(asked["lti_message_hint"] in self._hints, "Invalid request")
        course, user_id, action = self._hints.pop(asked["lti_message_hint"])
        fixed = {"scope": "openid", "response_type": "id_token", "response_mode": "form_post"}
        fixed |= {
            "client_id": self.client_id,
            "login_hint": user_id,
            "prompt": "none",
            "tenant": "oak",
        }
        require(fixed.items() <= asked.items(), "Invalid request")
        require(asked["redirect_uri"] in self.tool["redirect_uris"], "Invalid redirect_uri")
        person, link = self.courses[course][user_id], self.links.get(course, {})
        role = "Learner" if action == "switch role" else ROLES[person.kind][0]
        lti = {
            "deployment_id": "7:a" if self.product == "canvas" else "1",
            "version": "1.3.0",
            "message_type": "LtiResourceLinkRequest",
            "target_link_uri": link.get("url", self.tool[TOOL]["target_link_uri"]),
            "tool_platform": {"product_family_code": self.product},
            "context": {"id": course, "title": "Fractions <b>5b</b>"},
            "roles": [ROLE + role, *[TEST_USER] * (person.kind == "test student")],
            "custom": self._parameters(person) | link.get("custom", {}),
        }
        claims = {"iss": self.issuer, "aud": self.client_id, "sub": user_id, **self._name(person)}
        claims |= {"iat": int(time.time()), "exp": int(time.time()) + 60, "nonce": asked["nonce"]}
        if action == "choose":
            [message] = self.tool[TOOL].get("messages", [{"type": "LtiDeepLinkingRequest"}])
            lti["message_type"] = message["type"]
            claims[f"{LINKING}deep_linking_settings"] = {
                "deep_link_return_url": f"{self.origin}/chosen?course={course}",
                "accept_types": ["ltiResourceLink"],
                "data": f"of {course}",
            }
        else:
            lti["resource_link"] = {"id": "1"}
            if SCOPE in self.tool["scope"].split():
                url = f"{self.origin}/members?course={course}&at=0"
                claims[MEMBERS] = {"context_memberships_url": url}
        claims |= {CLAIM + name: value for name, value in lti.items()}
        claims |= {CLAIM * (name in lti) + name: value for name, value in changes.items()}
        return jwt.encode({"alg": "RS256", "kid": self.key.kid}, claims, key or self.key)

    def _parameters(self, person):
        known = {"$Moodle.Person.userGroupIds": person.groups}
        if self.product == "canvas":
            known = {
                "$Canvas.course.sectionIds": person.groups,
                "$Canvas.course.sectionRestricted": person.own_groups,
            }
        asked = self.tool[TOOL].get("custom_parameters", {})
        return {name: known.get(value, value) for name, value in asked.items()}

    def _name(self, person):
        tool = self.tool[TOOL]
        is_shared = "name" in tool["claims"]
        if self.product == "canvas":
            is_shared = tool.get("https://canvas.instructure.com/lti/privacy_level") == "name_only"
        return {"name": person.name} if is_shared else {}

    # --- its addresses

    def answer(self, path, asked, headers, body):
        """Returns HTML or JSON, and the address of the next page."""
        self.requests.append(path)
        if path in self.refusals:
            raise RefusedError(*self.refusals[path])
        require(headers["User-Agent"] or self.product != "canvas", "no user agent", 403)
        bearer = (headers["Authorization"] or "").removeprefix("Bearer ")
        if path == "/members":
            require(bearer == "granted" and "lti-nrps.v2" in headers["Accept"], "refused", 401)
            return self._members(asked["course"], int(asked["at"]))
        answers = {
            "/admin": lambda: self._admin_page(asked["address"]),
            "/configuration": lambda: self._configuration(bearer),
            "/register": lambda: self._register(bearer, json.loads(body)),
            "/course": lambda: self._course_page(asked),
            "/auth": lambda: form(asked["redirect_uri"], self.authorize(asked)),
            "/chosen": lambda: self.keep_link(asked["course"], asked["JWT"]),
            "/activity": self._activity_page,
            "/keys": lambda: KeySet([self.key]).as_dict(private=False),
            "/token": lambda: self._access_token(asked),
        }
        require(path in answers, "no such page", 404)
        return answers[path](), ""

    def authorize(self, asked):
        """Returns what the browser posts to the tool."""
        if self.product == "canvas" and asked["lti_message_hint"] not in self._hints:
            error = {"error": "launch_no_longer_valid", "error_description": "used or too old"}
            return {"state": asked["state"], **error}
        return {"state": asked["state"], "id_token": self.id_token(asked)}

    def refusal(self, path, status, reason):
        """Returns the status and the body."""
        if isinstance(reason, dict):
            return status, reason
        if self.product != "canvas":
            return status, f"<p>The LMS says: {reason}"
        if path == "/token":
            return 400, {"error": "invalid_request", "error_description": reason}
        if path == "/register":
            return (401, {"errorMessage": reason}) if status == 401 else (422, {"errors": [reason]})
        return status, {"errors": {"base": [{"message": reason}]}}

    def _admin_page(self, address):
        closes = "event.data.subject == 'org.imsglobal.lti.close'"
        return (
            f"<script>onmessage = (event) => {closes} && document.body.append('Pending')</script>"
            f'<iframe src="{escape(self.registration_url(address))}"></iframe>'
        )

    def _course_page(self, asked):
        login = self.login(asked["id"], asked["user"], asked["do"])
        frame = '<iframe name="tool frame" title="GAIA" width="800" height="600"></iframe>'
        return frame + form(self.tool["initiate_login_uri"], login, 'target="tool frame"')

    def _activity_page(self):
        script = self.tool["jwks_uri"].replace("/lti/keys", "/sdk/v1/gaia.js")
        button = "<button onclick=\"gaia.record('error')\">Wrong</button>"
        return f'<script src="{script}"></script>{button}'

    def _configuration(self, bearer):
        found = {
            "issuer": self.issuer,
            "authorization_endpoint": f"{self.origin}/auth?tenant=oak",
            "token_endpoint": f"{self.origin}/token",
            "jwks_uri": f"{self.origin}/keys",
            "registration_endpoint": f"{self.origin}/register",
            PLATFORM: {"product_family_code": self.product},
        }
        if self.product == "canvas":
            require(bearer in self._tokens, "no registration token", 401)
            found["authorization_server"] = self.audience
        return found

    def _register(self, bearer, tool):
        require(bearer in self._tokens, "the registration token is used", 401)
        self._tokens.remove(bearer)
        fixed = {"application_type": "web", "response_types": ["id_token"]}
        fixed["token_endpoint_auth_method"] = "private_key_jwt"
        require(fixed.items() <= tool.items() and tool["client_name"], "invalid metadata")
        require({"implicit", "client_credentials"} <= {*tool["grant_types"]}, "invalid grant_types")
        require(tool[TOOL]["domain"] == urlsplit(tool[TOOL]["target_link_uri"]).netloc, "domain")
        self.tool, self.is_active = tool, False
        if self.product == "canvas":
            require("link_selection" in tool[TOOL]["messages"][0]["placements"], "no placement")
            self.client_id = str(10**13 + secrets.randbelow(10**9))
            return tool | {"client_id": self.client_id}
        return tool | {"client_id": self.client_id, TOOL: tool[TOOL] | {"deployment_id": "1"}}

    def _signed_by_tool(self, token, audience):
        require(self.may_fetch_keys, "the URL is blocked", 404)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(self.tool["jwks_uri"]) as keys:
            claims = jwt.decode(token, KeySet.import_key_set(json.load(keys))).claims
        require((claims["iss"], claims["aud"]) == (self.client_id, audience), "invalid_client")
        now_s = time.time() + self.ahead_s
        require(claims["iat"] <= now_s < claims["exp"], "the token has expired")
        require(claims["iat"] > now_s - 300 or self.product != "canvas", "iat is too old")
        require(self.is_active, "the tool is not active")
        return claims

    def _access_token(self, asked):
        require(asked["grant_type"] == "client_credentials", "unsupported_grant_type")
        require(asked["client_assertion_type"].endswith(":jwt-bearer"), "unknown assertion")
        claims = self._signed_by_tool(asked["client_assertion"], self.audience)
        require(claims["sub"] == self.client_id and claims["jti"] not in self._assertions, "used")
        self._assertions.add(claims["jti"])
        require(asked["scope"] in self.tool["scope"].split(), "invalid_scope")
        return {"access_token": "granted"}

    def keep_link(self, course, token):
        claims = self._signed_by_tool(token, self.issuer)
        fixed = {f"{CLAIM}message_type": "LtiDeepLinkingResponse", f"{CLAIM}version": "1.3.0"}
        fixed[f"{LINKING}data"] = f"of {course}"
        require(fixed.items() <= claims.items(), "invalid response")
        require(claims["nonce"] and claims[f"{CLAIM}deployment_id"], "invalid response")
        [item] = claims[f"{LINKING}content_items"]
        require(item["type"] == "ltiResourceLink", "invalid item")
        self.links[course] = item
        return f"<meta charset=utf-8>Saved: {escape(item['title'])}"

    def _members(self, course, at):
        require(at < 2 * self.serves_pages, "database error", 500)
        require(course in self.courses, "no such course", 404)
        prefix = "" if self.product == "moodle" else ROLE
        listed = {kind: role for kind, (_, role) in ROLES.items()}
        if self.product == "canvas":
            listed["assistant"] = "Instructor"
        members = [
            {
                "user_id": user_id,
                "roles": [prefix + role],
                "status": each.status,
                **self._name(each),
            }
            for user_id, each in self.courses[course].items()
            if (role := listed[each.kind])
        ]
        more = f"{self.origin}/members?course={course}&at={at + 2}"
        return {"members": members[at : at + 2]}, more * (at + 2 < len(members))


@contextmanager
def running_lms(port, product="moodle"):
    lms = Lms(port, product)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            url = urlsplit(self.path)
            sent = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
            asked = dict(parse_qsl(f"{url.query}&{sent}"))
            try:
                status, (body, more) = 200, lms.answer(url.path, asked, self.headers, sent)
            except RefusedError as error:
                (status, body), more = lms.refusal(url.path, *error.args), ""
            is_page = isinstance(body, str)
            self.send_response(status)
            self.send_header("Content-Type", "text/html" if is_page else "application/json")
            if more:
                self.send_header("Link", f'<{more}>; rel="next"')
            self.end_headers()
            self.wfile.write((body if is_page else json.dumps(body)).encode())

        do_POST = do_GET  # noqa: N815

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield lms
        finally:
            server.shutdown()
