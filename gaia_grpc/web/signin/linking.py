"""The activity of a link, and the list from which a teacher picks one (Deep Linking 2.0).

A link names its activity in the custom parameter or the query parameter `activity`. One that names
none opens the table's only activity, or GAIA's own questions if the table has none. The app name of
those is `gaia`.
"""

import json
import secrets
import time
from html import escape
from typing import Final
from urllib.parse import parse_qsl

from joserfc import jwt

from gaia_grpc.web.signin.browser import States, with_query
from gaia_grpc.web.signin.config import FRAGMENT, Activity, Platform, is_safe_url
from gaia_grpc.web.signin.courses import CLAIM, is_moodle
from gaia_grpc.web.signin.pages import SCRIPT, Page, RefusalError
from gaia_grpc.web.signin.platforms import Platforms
from gaia_grpc.web.signin.provider import Json, text_in

DEEP_LINKING: Final = "LtiDeepLinkingRequest"
LINKING_CLAIM: Final = "https://purl.imsglobal.org/spec/lti-dl/claim/"
CHOICE_LIFETIME_S: Final = 4 * 3_600
RESPONSE_LIFETIME_S: Final = 600
OWN_APP: Final = "gaia"
OWN_QUESTIONS: Final = Activity("/join", FRAGMENT)


def activities_of(platform: Platform) -> dict[str, Activity]:
    """Returns all that a link may lead to, by the names of their apps."""
    return {OWN_APP: OWN_QUESTIONS, **platform.activities}


def activity_in(platform: Platform, claims: Json) -> tuple[str, Activity]:
    """Returns the app and the activity of a launch. Raises `RefusalError`."""
    # Without deep linking, all that a teacher in Canvas can set is the link's address.
    query = text_in(claims, f"{CLAIM}target_link_uri").partition("#")[0].partition("?")[2]
    name = text_in(claims, f"{CLAIM}custom", "activity").strip()
    name = name or dict(parse_qsl(query)).get("activity", "").strip()
    if not name and len(platform.activities) <= 1:
        name = next(iter(platform.activities), OWN_APP)
    activities = activities_of(platform)
    if name not in activities:
        known = ", ".join(activities)
        raise RefusalError("no_activity", f"the custom parameter activity must be: {known}")
    return name, activities[name]


class Choices:
    """A response is signed at the press, because Canvas takes none that is 5 minutes old."""

    def __init__(self, secret: str, platforms: Platforms, launch_url: str) -> None:
        self._states = States(secret, "choice", CHOICE_LIFETIME_S)
        self._platforms = platforms
        self._launch_url = launch_url

    async def offer(self, page: Page, platform: Platform, claims: Json) -> None:
        """Shows a button for each activity. Each holds its sealed response."""
        settings = claims.get(f"{LINKING_CLAIM}deep_linking_settings")
        back = text_in(settings, "deep_link_return_url")
        if not isinstance(settings, dict) or not is_safe_url(back):
            raise RefusalError("setup", "the LMS names no deep_link_return_url with https")
        if "ltiResourceLink" not in str(settings.get("accept_types", "ltiResourceLink")):
            raise RefusalError("setup", "the LMS takes no ltiResourceLink at this place")
        response = {
            "iss": platform.client_id,
            "aud": platform.issuer,
            f"{CLAIM}deployment_id": text_in(claims, f"{CLAIM}deployment_id"),
            f"{CLAIM}version": "1.3.0",
            f"{CLAIM}message_type": "LtiDeepLinkingResponse",
        }
        if "data" in settings:
            response[f"{LINKING_CLAIM}data"] = settings["data"]
        html = f"<p>{page.words('choose_help')}</p>"
        for name, activity in activities_of(platform).items():
            title = (
                page.text("own_questions") if activity is OWN_QUESTIONS else activity.title or name
            )
            item = {"type": "ltiResourceLink", "title": title, "custom": {"activity": name}}
            # Moodle needs no address, and with one it may look for the tool anew.
            if not is_moodle(claims):
                item["url"] = with_query(self._launch_url, {"activity": name})
            chosen = response | {f"{LINKING_CLAIM}content_items": [item]}
            state = {"lms": platform.name, "back": back, "response": json.dumps(chosen)}
            fields = {"choice": self._states.close(state)}
            html += page.form("/lti/choose", fields, escape(title), 'method="post"')
        await page.show(page.words("choose"), html)

    async def send(self, page: Page, sealed: str) -> None:
        """Answers a button with a form that takes the signed response to the LMS."""
        state = self._states.open(sealed)
        if state is None or state["lms"] not in await self._platforms.last_known():
            raise RefusalError("stale_launch")
        now_s, key = int(time.time()), self._platforms.key
        response = json.loads(state["response"]) | {
            "iat": now_s - 5,
            "exp": now_s + RESPONSE_LIFETIME_S,
            "nonce": secrets.token_hex(16),
        }
        signed = jwt.encode({"alg": "RS256", "kid": key.kid}, response, key)
        form = page.form(state["back"], {"JWT": signed}, page.words("go_on"), 'method="post"')
        await page.show(page.words("wait"), form + SCRIPT)
