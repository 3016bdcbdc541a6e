"""After each night's export, the rosters are those that the school's own records give for that day.

That holds whichever of its files are bulk, deltas or absent, and a repeated import changes nothing.
"""

import random
from datetime import date, timedelta

import pytest

from gaia_grpc.rosters.plan import Policy
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.rosters.writer import preview, run_import
from tests.rosters.test_changes import cluster
from tests.support.quick_run import few

COLUMNS = {
    "academicSessions": ("startDate", "endDate"),
    "classes": ("title", "termSourcedIds"),
    "users": ("enabledUser", "username"),
    "enrollments": ("classSourcedId", "userSourcedId", "role", "beginDate", "endDate"),
}
DAY_MS = 86_400_000


def day(number):
    return (date(1970, 1, 1) + timedelta(days=number)).isoformat()


class Records:
    """What a school's information system holds: for each file, the rows by their ids."""

    def __init__(self, chance):
        self.chance, self.today, self.made = chance, 20_000, 0
        self.tables = {name: {} for name in COLUMNS}
        self.terms, self.classes, self.users, self.enrollments = self.tables.values()
        for letter in "tttssssss":
            self.add_person(letter)
        self.add_term(self.today, self.today + 999)
        self.lasting = {*self.classes, *self.enrollments, *self.users}

    def new_id(self, letter):
        self.made += 1
        return f"{letter}{self.made}"

    def add_person(self, letter):
        key = self.new_id(letter)
        self.users[key] = ("true", f"{key}@oak.example")

    def add_term(self, first, last):
        self.terms[term := self.new_id("y")] = (day(first), day(last))
        for _ in range(2):
            self.classes[room := self.new_id("c")] = ("Maths", term)
            for person in self.chance.sample(sorted(self.users), 4):
                self.enroll(room, person, "", "")

    def enroll(self, room, person, begin, end):
        role = "teacher" if person.startswith("t") else "student"
        self.enrollments[self.new_id("e")] = (room, person, role, begin, end)

    def delete(self, table, key):
        if key not in self.lasting:
            del table[key]
            for each in [at for at, row in self.enrollments.items() if key in row]:
                del self.enrollments[each]

    def change(self):
        chance, soon = self.chance, self.today + self.chance.randint(-5, 25)
        term, room, person, enrollment = (chance.choice([*at]) for at in self.tables.values())
        row = self.enrollments[enrollment]
        match chance.randrange(10):
            case 0:
                self.add_term(soon, soon + chance.randint(0, 40))
            case 1:
                self.terms[term] = (self.terms[term][0], max(self.terms[term][0], day(soon)))
            case 2:
                self.delete(self.classes, room)
            case 3:
                self.classes[room] = ("Art", term)
            case 4:
                self.add_person(chance.choice("ts"))
            case 5:
                self.delete(self.users, person)
            case 6:
                self.users[person] = (chance.choice(["true", "false"]), self.new_id("u") + "@oak.a")
            case 7:
                self.enroll(room, person, day(soon), chance.choice(["", day(soon + 9)]))
            case 8:
                self.enrollments[enrollment] = (chance.choice([room, row[0]]), *row[1:4], day(soon))
            case 9:
                self.delete(self.enrollments, enrollment)

    def rosters(self, id_column):
        today, found = day(self.today), set()
        for room, person, role, begin, end in self.enrollments.values():
            first, last = self.terms[self.classes[room][1]]
            enabled, username = self.users[person]
            is_barred = (role, enabled) == ("teacher", "false")
            if first <= today <= last and begin <= today < (end or "9") and not is_barred:
                found.add((room, role, username if id_column else person))
        return found


def write_export(folder, before, now, deltas, chance):
    folder.mkdir()
    manifest = ["propertyName,value"]
    for name, columns in COLUMNS.items():
        old, new = before[name], now[name]
        rows = [(key, "", *cells) for key, cells in new.items()]
        if name in deltas:
            rows = [(key, "active", *cells) for key, cells in new.items() if old.get(key) != cells]
            for key in sorted(old.keys() - new):
                rows.append((key, "tobedeleted", *chance.choice([old[key], [""] * len(columns)])))
        manifest.append(
            f"file.{name},{('delta' if name in deltas else 'bulk') if rows else 'absent'}"
        )
        if rows:
            lines = [("sourcedId", "status", *columns), *chance.sample(rows, len(rows))]
            (folder / f"{name}.csv").write_text("".join(",".join(each) + "\n" for each in lines))
    (folder / "manifest.csv").write_text("\n".join(manifest) + "\n")


@pytest.mark.parametrize("style", ["bulk", "deltas", "any"])
@pytest.mark.parametrize("seed", few(range(40), 2))
async def test_the_rosters_follow_the_records_of_the_school(tmp_path, style, seed):
    chance = random.Random(seed)
    records, before = Records(chance), dict.fromkeys(COLUMNS, ())
    policy, id_column = Policy(max_removed_percent=100), "username" * (seed % 2)
    async with cluster() as client:
        for name in ("5b", "6a"):
            await client.classrooms.delete(name)
        for night in range(25):
            share = {"bulk": 0, "deltas": 1, "any": 0.5}[style] if night else 0
            deltas = [name for name in COLUMNS if chance.random() < share]
            write_export(folder := tmp_path / str(night), before, records.tables, deltas, chance)
            export = read_export(folder, records.today * DAY_MS, id_column=id_column)
            assert (await run_import(client, "", export, policy)).problems == []
            found = {
                (room.classroom_id, role, each)
                async for room in client.classrooms.list()
                for role in ("teacher", "student")
                for each in getattr(room, f"{role}_ids")
            }
            assert found == records.rosters(id_column), night
            again = await preview(client, "", export, policy)
            assert (again.changes, again.problems) == ([], [])
            before = {name: dict(rows) for name, rows in records.tables.items()}
            records.today += chance.randint(1, 9)
            for _ in range(chance.randint(0, 4)):
                records.change()
