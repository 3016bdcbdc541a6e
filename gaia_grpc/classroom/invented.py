"""The invented school of `gaia demo --web`: three classes, and the export that names them."""

import csv
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import time
from pathlib import Path

TEACHER = "kim"
FAMILIES = (
    "Alder", "Birch", "Cedar", "Elm", "Fern", "Hazel", "Ivy", "Juniper", "Larch", "Maple", "Oak",
    "Pine", "Rowan", "Sage", "Thorn", "Willow", "Yew",
)  # fmt: skip


@dataclass(frozen=True, slots=True)
class Room:
    """One class, with a lesson on each weekday."""

    classroom_id: str
    title: str
    app_name: str
    begins: time
    students: Mapping[str, str]
    """Given names by id."""


def _students(first: int, names: str) -> dict[str, str]:
    return {f"s-{number}": name for number, name in enumerate(names.split(), start=first)}


MATHS = Room(
    "5b",
    "5b Maths",
    "math",
    time(8, 0),
    _students(
        1001,
        "Amira Ben Carla Dario Elif Finn Greta Hugo Ida Jonas Kofi Lena Leo Mia Milan Nora Omar "
        "Paul Rosa Sami Sofia Tariq Tessa Uma Viktor Wanda Yusuf",
    ),
)
READING = Room(
    "6a",
    "6a Reading",
    "reading",
    time(9, 50),
    _students(
        2001,
        "Ada Aylin Bruno Chen Dana Emil Emma Emma Farid Gina Henri Ines Jamal Kira Luis Maja Nils "
        "Olga Pia Ravi Selma Theo",
    ),
)
SCIENCE = Room(
    "7c",
    "7c Science",
    "science",
    time(11, 40),
    _students(
        3001,
        "Alma Anton Bilal Cleo David Edda Felix Hana Igor Jule Karim Lara Malik Marta Noah Noah "
        "Oskar Priya Quinn Ronja Said Tilda Vera Zoe",
    ),
)
ROOMS = (MATHS, READING, SCIENCE)


def write_export(folder: Path) -> None:
    """Writes the school into a new folder, as OneRoster files."""
    users = [(TEACHER, "teacher", "Kim", "")]
    members = [(room.classroom_id, TEACHER, "teacher") for room in ROOMS]
    for room in ROOMS:
        for student_id, name in room.students.items():
            users.append((student_id, "student", name, FAMILIES[len(users) * 7 % len(FAMILIES)]))
            members.append((room.classroom_id, student_id, "student"))
    folder.mkdir()
    _write(folder / "users.csv", "sourcedId,role,givenName,familyName", users)
    _write(folder / "enrollments.csv", "classSourcedId,userSourcedId,role", members)
    _write(folder / "classes.csv", "sourcedId,title", ((r.classroom_id, r.title) for r in ROOMS))


def _write(path: Path, header: str, rows: Iterable[Sequence[str]]) -> None:
    with path.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([header.split(","), *rows])
