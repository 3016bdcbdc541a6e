"""An LMS on loopback: the platform's side of LTI 1.3, with a course page and one activity."""

from __future__ import annotations

import json
import threading
import time
import urllib.request
from contextlib import contextmanager
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlencode, urlsplit

from joserfc import jwt
from joserfc.jwk import KeySet, RSAKey

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
ROLE = "http://purl.imsglobal.org/vocab/lis/v2/membership#"
MEMBERS = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"


def member(user_id, name, role="Learner", **more):
    return {"user_id": user_id, "name": name, "roles": [ROLE + role], **more}


class Lms:
    def __init__(self, port, tool):
        self.origin = f"http://localhost:{port}"  # another site than the tool's 127.0.0.1
        self.tool = tool
        self.key = RSAKey.generate_key(2048, auto_kid=True)
        self.courses = {}
        """The members of each course."""
        self.serves_pages = 99

    def config(self):
        return f"""
            [lti.lms]
            issuer = "{self.origin}"
            client_id = "tool"
            deployments = ["1"]
            auth_url = "{self.origin}/auth?tenant=oak"
            token_url = "{self.origin}/token"
            keys_url = "{self.origin}/keys"
            activities.fractions = {{ url = "{self.origin}/activity" }}
            activities.quiz = {{ url = "{self.origin}/quiz?a=1", launch = "xapi" }}
        """

    def login_query(self, course, user_id):
        return urlencode({"iss": self.origin, "login_hint": user_id, "lti_message_hint": course})

    def id_token(self, asked, key=None, **changes):
        """Answers an authentication request. `changes` names claims of LTI by their last word."""
        course = asked["lti_message_hint"]
        [person] = [each for each in self.courses[course] if each["user_id"] == asked["login_hint"]]
        lti = {
            "deployment_id": "1",
            "version": "1.3.0",
            "message_type": "LtiResourceLinkRequest",
            "context": {"id": course, "title": "Fractions <b>5b</b>"},
            "roles": person["roles"],
            "custom": {"activity": "fractions"},
        }
        claims = {
            "iss": self.origin,
            "aud": "tool",
            "sub": person["user_id"],
            "name": person["name"],
            "exp": int(time.time()) + 300,
            "nonce": asked["nonce"],
            MEMBERS: {"context_memberships_url": f"{self.origin}/members?course={course}&at=0"},
            **{CLAIM + name: value for name, value in lti.items()},
            **{CLAIM * (name in lti) + name: value for name, value in changes.items()},
        }
        return jwt.encode({"alg": "RS256", "kid": self.key.kid}, claims, key or self.key)

    def answer(self, path, asked, headers):
        """Returns HTML or JSON, and the address of the next page."""
        if path == "/course":
            login = escape(f"{self.tool}/lti/login?{self.login_query(asked['id'], asked['user'])}")
            return f'<iframe title="GAIA" width="800" height="400" src="{login}"></iframe>', ""
        if path == "/auth":
            assert (asked["tenant"], asked["redirect_uri"]) == ("oak", f"{self.tool}/lti/launch")
            waits = asked["lti_message_hint"] == "waiting"
            submit = "" if waits else "<script>document.forms[0].submit()</script>"
            return (
                f'<form method="post" action="{asked["redirect_uri"]}">'
                f'<input type="hidden" name="state" value="{escape(asked["state"])}">'
                f'<input type="hidden" name="id_token" value="{self.id_token(asked)}">'
                f"<button>Go on</button></form>{submit}"
            ), ""
        if path == "/activity":
            script = f'<script src="{self.tool}/sdk/v1/gaia.js"></script>'
            return f"{script}<button onclick=\"gaia.record('error')\">Wrong</button>", ""
        if path == "/keys":
            return KeySet([self.key]).as_dict(private=False), ""
        if path == "/token":
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(f"{self.tool}/lti/keys") as keys:
                claims = jwt.decode(
                    asked["client_assertion"], KeySet.import_key_set(json.load(keys))
                )
            assert (claims.claims["sub"], claims.claims["aud"]) == ("tool", f"{self.origin}/token")
            return {"access_token": "granted"}, ""
        if path == "/members" and headers["Authorization"] == "Bearer granted":
            members, at = self.courses[asked["course"]], int(asked["at"])
            more = f"{self.origin}/members?course={asked['course']}&at={at + 2}"
            if at < 2 * self.serves_pages:
                return {"members": members[at : at + 2]}, more * (at + 2 < len(members))
        return None, ""


@contextmanager
def running_lms(port, tool):
    lms = Lms(port, tool)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            url = urlsplit(self.path)
            form = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
            asked = dict(parse_qsl(f"{url.query}&{form}"))
            body, more = lms.answer(url.path, asked, self.headers)
            is_page = isinstance(body, str)
            self.send_response(404 if body is None else 200)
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
