"""The activity of a link, and the list from which a teacher picks one (Deep Linking 2.0)."""

from __future__ import annotations

import secrets
import time
from html import escape
from typing import Final
from urllib.parse import parse_qsl

from joserfc import jwt
from joserfc.jwk import RSAKey

from gaia_grpc.web.signin.browser import with_query
from gaia_grpc.web.signin.config import FRAGMENT, Activity, Platform, is_safe_url
from gaia_grpc.web.signin.courses import CLAIM, is_moodle
from gaia_grpc.web.signin.pages import Page, RefusalError
from gaia_grpc.web.signin.provider import Json, text_in

DEEP_LINKING: Final = "LtiDeepLinkingRequest"
LINKING_CLAIM: Final = "https://purl.imsglobal.org/spec/lti-dl/claim/"
CHOICE_LIFETIME_S: Final = 3_600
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


async def offer(page: Page, platform: Platform, claims: Json, key: RSAKey, launch_url: str) -> None:
    """Shows a button for each activity. Each holds its signed response, so no state is needed."""
    settings = claims.get(f"{LINKING_CLAIM}deep_linking_settings")
    back = text_in(settings, "deep_link_return_url")
    if not isinstance(settings, dict) or not is_safe_url(back):
        raise RefusalError("setup", "the LMS names no deep_link_return_url with https")
    if "ltiResourceLink" not in str(settings.get("accept_types", "ltiResourceLink")):
        raise RefusalError("setup", "the LMS takes no ltiResourceLink at this place")
    now_s = int(time.time())
    response = {
        "iss": platform.client_id,
        "aud": platform.issuer,
        "iat": now_s - 5,
        "exp": now_s + CHOICE_LIFETIME_S,
        "nonce": secrets.token_hex(16),
        f"{CLAIM}deployment_id": text_in(claims, f"{CLAIM}deployment_id"),
        f"{CLAIM}version": "1.3.0",
        f"{CLAIM}message_type": "LtiDeepLinkingResponse",
    }
    if "data" in settings:
        response[f"{LINKING_CLAIM}data"] = settings["data"]
    html = f"<p>{page.words('choose_help')}</p>"
    for name, activity in activities_of(platform).items():
        title = page.text("own_questions") if activity is OWN_QUESTIONS else activity.title or name
        item = {"type": "ltiResourceLink", "title": title, "custom": {"activity": name}}
        # Moodle needs no address, and with one it may look for the tool anew.
        if not is_moodle(claims):
            item["url"] = with_query(launch_url, {"activity": name})
        chosen = response | {f"{LINKING_CLAIM}content_items": [item]}
        signed = jwt.encode({"alg": "RS256", "kid": key.kid}, chosen, key)
        html += page.form(back, {"JWT": signed}, escape(title), 'method="post"')
    await page.show(page.words("choose"), html)
