"""The file of `gaia web --doors`: names, the provider for sign-in, and each LMS."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final, NoReturn
from urllib.parse import urlsplit

from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.ids import check_school_id
from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.documents import read_toml
from gaia_grpc.web.prefix import PREFIX, PREFIX_RULE

FRAGMENT: Final = "fragment"
XAPI: Final = "xapi"
KEY_FILE: Final = "lti-key.pem"
_LOOPBACK: Final = ("localhost", "127.0.0.1", "::1")
_PLATFORM_NAME: Final = re.compile(r"[A-Za-z0-9._-]{1,32}")


@dataclass(frozen=True, slots=True)
class Provider:
    """A provider of OpenID Connect."""

    issuer: str
    client_id: str
    client_secret: str = field(repr=False)
    claim: str = "email"
    """The claim that has a teacher's id."""
    domain: str = ""
    """The required value of Google's claim `hd`."""


@dataclass(frozen=True, slots=True)
class Activity:
    """An app to which an LMS may send students."""

    url: str
    launch: str
    """How it gets the pass: `FRAGMENT` or `XAPI`."""


@dataclass(frozen=True, slots=True)
class Platform:
    """An LMS. Its name and a colon begin the ids of its courses and people."""

    name: str
    issuer: str
    client_id: str
    deployments: tuple[str, ...]
    auth_url: str
    token_url: str
    keys_url: str
    activities: Mapping[str, Activity]


@dataclass(frozen=True, slots=True)
class NameFile:
    """An export, or a table of names."""

    path: Path
    id_column: str = ""
    """The column of an export that has the ids, as `--ids` of its import."""
    prefix: str = ""
    """The text before each of its ids, as `--prefix-ids` of its import."""


@dataclass(frozen=True, slots=True)
class DoorsConfig:
    """The whole file. Without one there are no names and no sign-in."""

    public_url: str = ""
    name_files: tuple[NameFile, ...] = ()
    provider: Provider | None = None
    platforms: tuple[Platform, ...] = ()
    key_file: Path = Path(KEY_FILE)
    """The key with which GAIA asks an LMS for the members of a course."""

    @property
    def signs_in(self) -> bool:
        return self.provider is not None or bool(self.platforms)


def is_safe_url(url: str) -> bool:
    """Returns whether a URL has TLS or stays on this machine."""
    try:
        parts = urlsplit(url)
        host, _ = parts.hostname, parts.port
    except ValueError:
        return False
    protected = parts.scheme == "https" or (parts.scheme == "http" and host in _LOOPBACK)
    return bool(host) and protected and url.isascii() and url.isprintable()


def load_doors(path: Path, key_folder: Path | None = None) -> DoorsConfig:
    """Reads the file. The key for an LMS lies in `key_folder`, unless the file names one.

    Raises:
        ConfigError: it names the key that is wrong.
    """
    try:
        top = _Table(path, "", read_toml(path))
    except ConfigError as error:
        raise ConfigError(f"--doors: {error.message}") from error
    provider = _provider(top.table("signin")) if top.has("signin") else None
    platforms = tuple(_platform(*each) for each in top.table("lti").tables())
    if len({(each.issuer, each.client_id) for each in platforms}) < len(platforms):
        top.refuse("lti", "has two platforms with the same issuer and client_id")
    public_url = ""
    if provider or platforms or top.has("public_url"):
        public_url = top.url("public_url").rstrip("/")
        parts = urlsplit(public_url)
        if parts.query or parts.fragment or not PREFIX.fullmatch(parts.path):
            top.refuse("public_url", f"must be like https://gaia.example[/PATH]; {PREFIX_RULE}")
    config = DoorsConfig(
        public_url=public_url,
        name_files=_name_files(top, platforms),
        provider=provider,
        platforms=platforms,
        key_file=top.file("lti_key_file")
        if top.has("lti_key_file")
        else (key_folder or path.parent) / KEY_FILE,
    )
    top.finish()
    return config


def _name_files(top: _Table, platforms: tuple[Platform, ...]) -> tuple[NameFile, ...]:
    id_column = top.text("ids", "")
    found = [NameFile(top.file("names"), id_column)] if top.has("names") else []
    for school_id, table in top.table("schools").tables():
        if school_id in [each.name for each in platforms]:
            table.refuse("", "has the name of an LMS, so their ids would mix")
        found.append(NameFile(table.file("names"), table.text("ids", ""), f"{school_id}:"))
        table.finish()
    return tuple(found)


def _provider(table: _Table) -> Provider:
    try:
        secret = read_small(table.file("client_secret_file")).decode("utf-8-sig").strip()
    except (OSError, ValueError) as error:
        table.refuse("client_secret_file", f"can't be read: {error}")
    if not secret:
        table.refuse("client_secret_file", "is empty")
    provider = Provider(
        issuer=table.url("issuer"),
        client_id=table.text("client_id"),
        client_secret=secret,
        claim=table.text("claim", "email"),
        domain=table.text("domain", ""),
    )
    table.finish()
    return provider


def _platform(name: str, table: _Table) -> Platform:
    if not _PLATFORM_NAME.fullmatch(name):
        table.refuse("", f"needs a name that matches {_PLATFORM_NAME.pattern}")
    platform = Platform(
        name=name,
        issuer=table.text("issuer"),
        client_id=table.text("client_id"),
        deployments=table.texts("deployments"),
        auth_url=table.url("auth_url"),
        token_url=table.url("token_url"),
        keys_url=table.url("keys_url"),
        activities=dict(_activity(*each) for each in table.table("activities").tables()),
    )
    table.finish()
    return platform


def _activity(name: str, table: _Table) -> tuple[str, Activity]:
    try:
        app_name = check_school_id("the name", name)
    except InvalidArgumentError as error:
        table.refuse("", f"is that of an app: {error.message}")
    activity = Activity(table.url("url"), table.text("launch", FRAGMENT))
    if activity.launch not in (FRAGMENT, XAPI):
        table.refuse("launch", f'must be "{FRAGMENT}" or "{XAPI}"')
    table.finish()
    return app_name, activity


class _Table:
    """One table of the file. Its methods raise `ConfigError`."""

    def __init__(self, path: Path, name: str, values: Mapping[str, Any]) -> None:
        self._path = path
        self._name = name
        self._values = values
        self._asked: set[str] = set()

    def refuse(self, key: str, why: str) -> NoReturn:
        raise ConfigError(f"{self._path}: {f'{self._name}.{key}'.strip('.')} {why}")

    def has(self, key: str) -> bool:
        self._asked.add(key)
        return key in self._values

    def text(self, key: str, default: str | None = None) -> str:
        if not self.has(key):
            return self.refuse(key, "is missing") if default is None else default
        value = self._values[key]
        if not isinstance(value, str) or not value:
            self.refuse(key, "must be a text in quotes")
        return value

    def texts(self, key: str) -> tuple[str, ...]:
        values = self._values[key] if self.has(key) else None
        if not (isinstance(values, list) and values and all(type(one) is str for one in values)):
            self.refuse(key, 'must be a list of texts, like ["1"]')
        return tuple(values)

    def url(self, key: str) -> str:
        url = self.text(key)
        if not is_safe_url(url):
            self.refuse(key, "must be a URL that begins with https://")
        return url

    def file(self, key: str) -> Path:
        name = self.text(key)
        if "\0" in name:
            self.refuse(key, "must be the name of a file")
        return self._path.parent / name

    def table(self, key: str) -> _Table:
        values = self._values[key] if self.has(key) else {}
        if not isinstance(values, dict):
            self.refuse(key, "must be a table")
        return _Table(self._path, f"{self._name}.{key}", values)

    def tables(self) -> list[tuple[str, _Table]]:
        return [(key, self.table(key)) for key in self._values]

    def finish(self) -> None:
        """Refuses a key that nothing has asked for: a misspelt `domain` would check nothing."""
        for key in sorted(self._values.keys() - self._asked):
            self.refuse(key, f"is unknown; there are {', '.join(sorted(self._asked))}")
