"""Gives a person or a program the credentials: a file, or for a browser a link to the own page."""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Annotated

import typer
from gaia.access.v1 import access_pb2

from gaia_grpc.common.credentials import Credentials, to_text, write_credentials
from gaia_grpc.common.private_files import FOLDER_MODE
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.web.access import ROLES_OF_PAGES
lazy from gaia_grpc.web.config import page_link, parse_base

PAGES = "http://127.0.0.1:8080"
"""Address of `gaia web` if it is given none."""

FolderOption = Annotated[
    Path | None,
    typer.Option(
        "--to", metavar="DIR", help="Write one credentials file for each name into this folder."
    ),
]
LinkOption = Annotated[
    bool, typer.Option("--link", help="Print a personal link to the web pages instead of the file.")
]
PagesOption = Annotated[
    str,
    typer.Option(
        "--pages", envvar="GAIA_PAGES", metavar="URL", help="Address of `gaia web`, for --link."
    ),
]


def page_of(role: access_pb2.Role.ValueType, pages: str) -> Callable[[str], str]:
    """Returns what makes the link with a token. Raises `ConfigError` if the role has no page."""
    page = ROLES_OF_PAGES.get(role)
    if page is None:
        raise ConfigError("--link: only teachers, operators and readers have a web page")
    return partial(page_link, parse_base("--pages", pages or PAGES), page)


def hand_over(
    name: str, credentials: Credentials, folder: Path | None, page: Callable[[str], str] | None
) -> None:
    """Writes the file into the folder, or prints it unless there is a link to print."""
    if folder is not None:
        folder.mkdir(mode=FOLDER_MODE, parents=True, exist_ok=True)
        path = folder / f"{name}.json"
        write_credentials(path, credentials)
        print(path)
    if page is not None:
        print(page(credentials.token))
    elif folder is None:
        print(to_text(credentials), end="")
