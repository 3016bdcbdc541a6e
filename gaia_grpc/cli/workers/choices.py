"""Reads the options of `gaia worker` that choose a model, and refuses what would be a guess."""

import math
import os
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.client import Usage
from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.text import read_text
from gaia_grpc.grading.model import ModelGrader, Price
from gaia_grpc.grading.providers import MAX_OUTPUT_TOKENS, PROVIDERS, TIMEOUT_S, Endpoint

ANTHROPIC_URL = "https://api.anthropic.com"
NO_KEY = "none"
"""Local servers ask for no key, but OpenAI's SDK sends no request without one."""
MAX_MODEL_CHARS = 128
MAX_KEY_BYTES = 8_192
MAX_AMOUNT = 1_000_000


def model(
    model: str,
    price: str | None,
    base_url: str | None,
    key_file: Path | None,
    proxy: str | None,
    call_timeout: str | None = None,
    max_tokens: int | None = None,
    reasoning: str | None = None,
) -> ModelGrader:
    """Returns the grader of `--model`, without any call. Raises `ConfigError` and OSError."""
    api, _, name = model.partition(":")
    if api not in PROVIDERS or not name or not model.isprintable() or model[MAX_MODEL_CHARS:]:
        raise ConfigError(f"--model: {model!r} is neither anthropic:NAME nor openai:NAME")
    kind, is_claude = PROVIDERS[api], api == "anthropic"
    if base_url is None and not is_claude:
        raise ConfigError(
            "openai: needs --base-url, such as http://127.0.0.1:11434/v1: answers go only where "
            "you say"
        )
    if base_url is None and os.environ.get("ANTHROPIC_BASE_URL"):
        raise ConfigError("ANTHROPIC_BASE_URL is set: say with --base-url where answers may go")
    if price is None and is_claude:
        raise ConfigError(
            "Claude needs --price, the price of a million input and output tokens, such as "
            "1.00,5.00"
        )
    url, _, query = _url("--base-url", ANTHROPIC_URL if base_url is None else base_url).partition(
        "?"
    )
    asked = dict(parse_qsl(query, keep_blank_values=True))
    api_version = "" if is_claude else asked.pop("api-version", "")
    if "@" in url or asked:  # it is printed, and other users see a command's options
        raise ConfigError(
            "--base-url may have no password, and no query but Azure's api-version; the key has "
            "--key-file"
        )
    key = _key(kind.key_variable, key_file)
    if not key and is_claude:
        raise ConfigError(f"Claude needs a key: set {kind.key_variable}, or use --key-file")
    cost = Price() if price is None else Price(*_amounts("--price", price, "1.00,5.00"))
    endpoint = Endpoint(
        name,
        url,
        key or NO_KEY,
        None if proxy is None else _url("--proxy", proxy),
        _timeout_s(call_timeout),
        max_tokens or MAX_OUTPUT_TOKENS,
        reasoning or "",
        api_version,
    )
    return ModelGrader(kind(endpoint), cost, is_priced=price is not None)


def estimate(text: str | None) -> Usage | None:
    """Returns the value of `--estimate`. Raises `ConfigError`."""
    if text is None:
        return None
    tokens_in, tokens_out, cost = _amounts("--estimate", text, "800,200,0.01")
    return Usage(round(tokens_in), round(tokens_out), cost)


def budget_note(grader: ModelGrader, estimate: Usage | None) -> str:
    """Returns what these options mean for budgets, if they need a note."""
    if not grader.is_priced:
        return (
            "without --price this worker grades only for accounts that have no budget; write "
            "--price 0,0 for a free model"
        )
    if estimate is None or estimate.cost >= grader.estimate.cost:
        return ""
    return (
        f"a call can cost {grader.estimate.cost:g}, more than --estimate says, so a budget may be "
        "exceeded"
    )


def _timeout_s(text: str | None) -> float:
    duration = parse_duration("--call-timeout", text)
    seconds = TIMEOUT_S if duration is None else duration.ToMilliseconds() / 1_000
    if seconds <= 0:
        raise ConfigError("--call-timeout must be longer than 0")
    return seconds


def _amounts(option: str, text: str, example: str) -> list[float]:
    try:
        amounts = [float(part) for part in text.split(",")]
    except ValueError:
        amounts = [math.nan]
    if len(amounts) != example.count(",") + 1 or not all(0 <= n <= MAX_AMOUNT for n in amounts):
        raise ConfigError(
            f"{option}: {text!r} is not like {example}, with numbers from 0 to {MAX_AMOUNT:,}"
        )
    return amounts


def _url(option: str, text: str) -> str:
    try:
        parts = urlsplit(text)
        is_sound = parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        is_sound = False
    if not is_sound or not text.isprintable() or " " in text:
        raise ConfigError(f"{option} is no address of the form https://HOST or http://HOST:PORT")
    return text


def _key(variable: str, file: Path | None) -> str:
    if file is None:
        key = os.environ.get(variable, "").strip()
    else:
        try:
            key = read_text(file, MAX_KEY_BYTES).strip()
        except InvalidArgumentError as error:
            raise ConfigError(error.message) from None
    # An HTTP client would quote such a key in its error.
    if (file and not key) or not all("!" <= each <= "~" for each in key):
        raise ConfigError(f"{file or variable} must hold the key and nothing else")
    return key
