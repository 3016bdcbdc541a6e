"""The classes of a school are read from the exports of its information system."""

import shutil
from datetime import UTC, datetime
from pathlib import Path

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.rosters.dates import Stage
from gaia_grpc.rosters.reader import Roster, read_export
from tests.support.saved_files import saved_forms, to_zip

TODAY_MS = round(datetime(2026, 3, 2, 9, 30, tzinfo=UTC).timestamp() * 1_000)
ONE_ROSTER = {
    "manifest.csv": "propertyName,value\nmanifest.version,1.0\n",
    "classes.csv": (
        "sourcedId,status,dateLastModified,title,classCode,classType,schoolSourcedId\n"
        "c-5b,active,2026-02-01T00:00:00Z,Maths 5b,M5,scheduled,s1\n"
        "c-6a,,,Reading 6a,R6,scheduled,s1\n"
        "c-old,tobedeleted,,Old,O1,scheduled,s1\n"
    ),
    "enrollments.csv": (
        "sourcedId,status,classSourcedId,schoolSourcedId,userSourcedId,role,primary,beginDate,"
        "endDate\n"
        "e1,active,c-5b,s1,u-kim,teacher,true,,\n"
        "e2,active,c-5b,s1,u-ana,student,,2025-09-01,2026-07-01\n"
        "e3,active,c-5b,s1,u-ben,student,,2025-09-01,2026-03-01\n"
        "e4,tobedeleted,c-5b,s1,u-cleo,student,,,\n"
        "e5,active,c-5b,s1,u-dan,proctor,,,\n"
        "e6,active,c-6a,s1,u-ana,Student,,,\n"
        "e7,active,c-old,s1,u-ana,student,,,\n"
    ),
    "users.csv": (
        "sourcedId,username,email\nu-ana,ana,ana@school.example\nu-kim,kim,kim@school.example\n"
    ),
}
SCHOOL_DATA_SYNC = {
    "School.csv": "SIS ID,Name\ns1,Hill School\n",
    "Section.csv": "SIS ID,School SIS ID,Section Name\nc-5b,s1,Maths 5b\nc-6a,s1,Reading 6a\n",
    "Student.csv": "SIS ID,School SIS ID,Username\nu-ana,s1,ana\n",
    "Teacher.csv": "SIS ID,School SIS ID,Username\nu-kim,s1,kim\n",
    "StudentEnrollment.csv": "Section SIS ID,SIS ID\nc-5b,u-ana\nc-6a,u-ana\n",
    "TeacherRoster.csv": "Section SIS ID,SIS ID\nc-5b,u-kim\n",
}
EXPECTED = [
    Roster("c-5b", "Maths 5b", {"u-kim"}, {"u-ana"}),
    Roster("c-6a", "Reading 6a", set(), {"u-ana"}),
]


def write(folder: Path, files: dict[str, str]) -> Path:
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text)
    return folder


def running(path: Path, **options) -> list[Roster]:
    rosters = read_export(path, TODAY_MS, **options).rosters.values()
    return [roster for roster in rosters if roster.stage is Stage.RUNNING]


@pytest.mark.parametrize("files", [ONE_ROSTER, SCHOOL_DATA_SYNC], ids=["OneRoster", "SDS"])
def test_a_folder_and_an_archive_give_the_same_classes(
    tmp_path: Path, files: dict[str, str]
) -> None:
    folder = write(tmp_path / "export", files)
    archive = tmp_path / "export.zip"
    archive.write_bytes(to_zip({f"export/{name}": text for name, text in files.items()}))
    for path in (folder, archive):
        assert running(path) == EXPECTED


def test_what_was_left_out_is_told(tmp_path: Path) -> None:
    export = read_export(write(tmp_path / "export", ONE_ROSTER), TODAY_MS)
    assert export.defects == []
    assert [note.partition(".csv: ")[2] for note in export.notes] == [
        "1 row skipped: is marked as deleted: c-old (line 4)",
        "1 row skipped: has ended (line 4)",
        "1 row skipped: is marked as deleted (line 5)",
        "1 row skipped: its class is left out: c-old (line 8)",
        "1 row skipped: the role is neither student nor teacher: proctor (line 6)",
    ]


@pytest.mark.parametrize(
    ("files", "column", "ana", "kim"),
    [
        (ONE_ROSTER, "email", "ana@school.example", "kim@school.example"),
        (SCHOOL_DATA_SYNC, "Username", "ana", "kim"),
    ],
    ids=["OneRoster", "SDS"],
)
def test_apps_may_send_other_ids_of_people(
    tmp_path: Path, files: dict[str, str], column: str, ana: str, kim: str
) -> None:
    rosters = running(write(tmp_path / "export", files), id_column=column)
    assert rosters[0] == Roster("c-5b", "Maths 5b", {kim}, {ana})


def test_each_file_may_have_any_saved_form(tmp_path: Path) -> None:
    """As spreadsheets and people save the enrollments, which they correct most often."""
    cells = [line.split(",") for line in ONE_ROSTER["enrollments.csv"].splitlines()]
    for form, name, content in saved_forms(cells):
        folder = write(tmp_path / "export", ONE_ROSTER)
        (folder / "enrollments.csv").unlink()
        (folder / name.replace("table", "Enrollments (1)")).write_bytes(content)
        if not name.endswith(".zip"):  # an archive is given itself, and not within a folder
            assert running(folder) == EXPECTED, form
        shutil.rmtree(folder)


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"lesson.csv": "a,b\n"}, r"has neither classes\.csv .* nor Section\.csv"),
        ({"classes.csv": ONE_ROSTER["classes.csv"]}, r"has no file enrollments\.csv"),
        (ONE_ROSTER | {"Classes-2.csv": "a\n", "my classes.csv": "a\n", "classes.csv": "a\n"},
         "has several such files"),
        (ONE_ROSTER | {"classes.csv": "id,title\n1,Maths\n"}, "lacks the column sourcedId"),
        ({"manifest.csv": "propertyName,value\nfile.classes,delta\nfile.enrollments,delta\n",
          "classes.csv": ONE_ROSTER["classes.csv"]}, r"has no file enrollments\.csv"),
    ],
)  # fmt: skip
def test_another_export_is_refused_with_the_cause(
    tmp_path: Path, files: dict[str, str], message: str
) -> None:
    with pytest.raises(InvalidArgumentError, match=message):
        running(write(tmp_path / "export", files))


HEAD = "classSourcedId,userSourcedId,role,beginDate,endDate\n"


def one_class(tmp_path, enrollments, **files):
    """Writes an export of the class 5b."""
    texts = {"classes": "sourcedId,title\n5b,Maths\n", "enrollments": HEAD + enrollments, **files}
    return write(tmp_path / "export", {f"{name}.csv": text for name, text in texts.items()})


@pytest.mark.parametrize(
    ("begin", "end", "counts"),
    [
        ("2026-03-02", "2026-03-03", True),
        ("2026-03-02T23:00:00Z", "", True),
        ("2026-03-03", "", False),
        ("", "2026-03-02", False),
        ("20250901", "20260701", True),
        ("20260303", "20260701", False),
        ("NULL", "NULL", True),
        ("0001-01-01", "9999-12-31", True),
        ("9/1/2026", "6/30/2027", False),
    ],
)
def test_an_enrollment_counts_from_its_begin_to_the_day_before_its_end(
    tmp_path, begin, end, counts
):
    export = read_export(one_class(tmp_path, f"5b,ana,student,{begin},{end}\n"), TODAY_MS)
    assert export.rosters["5b"].student_ids == ({"ana"} if counts else set())
    assert export.defects == []


@pytest.mark.parametrize(
    ("dates", "counts"),
    [
        ("1/9/2025,", True),
        ("4/9/2026,", False),
        ("9/1/2025,7/8/2026", True),
        ("9/1/2024,7/3/2025", False),
        ("2026-04-01,open", False),
        ("1/9/2026,", None),
        (",1/9/2026", None),
        ("soon,", None),
        ("4.6E+04,", None),
    ],
)
def test_dates_are_refused_if_their_readings_differ_for_today(tmp_path, dates, counts):
    export = read_export(
        one_class(tmp_path, f"5b,ana,student,{dates}\n5b,bo,student,,\n"), TODAY_MS
    )
    assert ("ana" in export.rosters["5b"].student_ids) is bool(counts)
    assert ["(line 2)" in each for each in export.defects] == [True] * (counts is None)


@pytest.mark.parametrize("column", ["termSourcedIds", "sessionSourcedIds"])
@pytest.mark.parametrize(
    ("terms", "stage"),
    [
        ("past", Stage.ENDED),
        ("next", Stage.NOT_BEGUN),
        ("last-day", Stage.RUNNING),
        ("past, next", Stage.RUNNING),
        ("last-day,unknown", Stage.RUNNING),
    ],
)
def test_a_class_runs_from_its_first_term_to_its_last(tmp_path, column, terms, stage):
    folder = one_class(
        tmp_path,
        "5b,ana,student,,\n",
        classes=f'sourcedId,title,{column}\n5b,Maths,"{terms}"\n',
        academicSessions="sourcedId,startDate,endDate\npast,2025-09-01,2026-03-01\n"
        "last-day,2025-09-01,2026-03-02\nnext,2026-03-03,2026-07-01\n",
    )
    roster = read_export(folder, TODAY_MS).rosters["5b"]
    assert (roster.stage, bool(roster.student_ids)) == (stage, stage is Stage.RUNNING)


def test_the_uk_form_of_sections_with_terms_and_inactive_people(tmp_path):
    files = {
        "Section.csv": "ID,School DfE Number,Section Name,Term StartDate,Term EndDate\n"
        "5b,1,Maths,9/1/2025,6/30/2026\n4b,1,Maths,9/1/2024,6/30/2025\n",
        "StudentEnrollment.csv": "Section ID,ID\n5b,1\n5b,2\n4b,1\n",
        "TeacherRoster.csv": "Section ID,ID\n5b,1\n",
        "Student.csv": "ID,Username,Status\n1,ana,Active\n2,ben,Inactive\n",
        "Teacher.csv": "ID,Username\n1,kim\n",
    }
    rosters = running(write(tmp_path / "export", files), id_column="Username")
    assert rosters == [Roster("5b", "Maths", {"kim"}, {"ana"})]


def test_deleted_people_and_disabled_teachers_are_left_out(tmp_path):
    folder = one_class(
        tmp_path,
        "5b,kim,teacher,,\n5b,lee,teacher,,\n5b,pat,teacher,,\n5b,ana,student,,\n5b,ben,student,,\n",
        users="sourcedId,status,enabledUser\nkim,active,true\nlee,tobedeleted,true\n"
        "pat,active,FALSE\nana,active,false\nben,tobedeleted,\n",
    )
    assert running(folder) == [Roster("5b", "Maths", {"kim"}, {"ana"})]
    assert "3 rows skipped" in read_export(folder, TODAY_MS).notes[0]


def test_roles_that_teach_are_teachers_and_others_on_request(tmp_path):
    teaching = {"Professor", "Lecturer", "instructor", "substitute", "Faculty"}
    roles = sorted({*teaching, "Aide", "Staff"})
    folder = one_class(tmp_path, "".join(f"5b,{role},{role},,\n" for role in roles))
    assert running(folder)[0].teacher_ids == teaching
    assert running(folder, teacher_roles=["aide"])[0].teacher_ids == {*teaching, "Aide"}


@pytest.mark.parametrize(
    ("enrollments", "cause"),
    [
        ("", "has no enrollment"),
        ("6a,ana,student,,\n", "has no enrollment"),
        ("5b,ana,pupil,,\n", "has no enrollment"),
        ("5b,ana,student,,soon\n", "endDate is no time: soon (line 2)"),
        ("5b,ana,student,,\n5b,be\n", "role is missing (line 3)"),
        ("5b,ana,student,2025-09-01", "is cut off"),
        ("5b,a;na,student,,\n", "userSourcedId malformed"),
        ("5b,ana,student,,,x\n", "more cells"),
    ],
)
def test_incomplete_files_are_noticed(tmp_path, enrollments, cause):
    [defect] = read_export(one_class(tmp_path, enrollments), TODAY_MS).defects
    assert "enrollments.csv" in defect
    assert cause in defect


@pytest.mark.parametrize(
    ("column", "role", "second", "is_refused"),
    [
        ("identifier", "student", "p2,student,,x,x", True),
        ("identifier", "teacher", "p2,teacher,,x,x", True),
        ("identifier", "teacher", "p2,student,,x,x", False),
        ("username", "teacher", "p2,student,,x,x", True),
        ("username", "teacher", "p2,guardian,,x,x", False),
        ("username", "student", "p2,student,tobedeleted,x,x", False),
        ("username", "student", "p1,student,,x,x", False),
    ],
)
def test_two_people_with_one_id_are_refused(tmp_path, column, role, second, is_refused):
    users = f"sourcedId,role,status,username,identifier\np1,{role},,x,x\n{second}\n"
    export = read_export(
        one_class(tmp_path, f"5b,p1,{role},,\n", users=users), TODAY_MS, id_column=column
    )
    defect = f"2 people have the {column} x (users.csv line 2, users.csv line 3)"
    assert (export.defects, export.notes) == ([defect] * is_refused, [])
    roster = export.rosters["5b"]
    assert roster.teacher_ids | roster.student_ids == (set() if is_refused else {"x"})


@pytest.mark.parametrize(
    ("first", "second", "is_refused"),
    [
        ("Kim,Novak,kim@oak.example", "Kim,Novak,kim@oak.example", False),
        ("Kim,Novak,kim@oak.example", "Kai,Novak,kim@oak.example", True),
        ("Kim,Novak,kim@oak.example", "Kim,Novak,kim2@oak.example", True),
        ("Kim,Novak,", "Kim,Novak,", True),
        ("Kim,Novak,none", "Kim,Novak,none", True),
        (",Novak,kim@oak.example", ",Novak,kim@oak.example", True),
    ],
)
@pytest.mark.parametrize("role", ["teacher", "student"])
def test_a_record_at_each_of_two_schools_is_one_person(tmp_path, role, first, second, is_refused):
    head = "sourcedId,role,username,givenName,familyName,email"
    users = f"{head}\np1,{role},knovak,{first}\np2,{role},knovak,{second}\n"
    classes = "sourcedId,title\n5b,Maths\n6a,Art\n"
    folder = one_class(tmp_path, f"5b,p1,{role},,\n6a,p2,{role},,\n", users=users, classes=classes)
    export = read_export(folder, TODAY_MS, id_column="username")
    assert len(export.defects) == is_refused
    members = [[*each.teacher_ids, *each.student_ids] for each in export.rosters.values()]
    assert members == [[] if is_refused else ["knovak"]] * 2


def test_a_teacher_of_two_schools_is_one_person_in_school_data_sync(tmp_path):
    rows = "".join(f"{key},Kim,Novak,kim@oak.example\n" for key in ("u-kim", "u-kim2"))
    teachers = {"Teacher.csv": f"SIS ID,First Name,Last Name,Username\n{rows}"}
    folder = write(tmp_path / "export", SCHOOL_DATA_SYNC | teachers)
    export = read_export(folder, TODAY_MS, id_column="username")
    assert (export.defects, export.rosters["c-5b"].teacher_ids) == ([], {"kim@oak.example"})


def test_a_student_with_the_name_and_address_of_a_teacher_is_another_person(tmp_path):
    rows = "p1,teacher,Kim,Novak,kim@oak.example\np2,student,Kim,Novak,kim@oak.example\n"
    users = f"sourcedId,role,givenName,familyName,email\n{rows}"
    folder = one_class(tmp_path, "5b,p1,teacher,,\n5b,p2,student,,\n", users=users)
    [defect] = read_export(folder, TODAY_MS, id_column="email").defects
    assert "2 people have the email" in defect


@pytest.mark.parametrize(
    ("last", "is_cut"), [("5b,ben,student", False), ("5b,ben,student,2025-09-01", True)]
)
def test_rows_that_omit_their_empty_cells_need_no_last_line_end(tmp_path, last, is_cut):
    export = read_export(one_class(tmp_path, f"5b,ana,student\n{last}"), TODAY_MS)
    assert ["is cut off" in each for each in export.defects] == [True] * is_cut
    assert export.rosters["5b"].student_ids == {"ana", "ben"}


def test_five_shared_ids_of_members_are_named_and_the_others_counted(tmp_path):
    users = "".join(f"{key}{at},student,n{at}\n" for at in range(9) for key in "ab")
    enrolled = "".join(f"5b,a{at},student,,\n" for at in range(7))
    folder = one_class(tmp_path, enrolled, users=f"sourcedId,role,username\n{users}")
    *named, others = read_export(folder, TODAY_MS, id_column="username").defects
    assert (len(named), others) == (5, "further ids that several people have: 2")


def test_the_column_of_ids_may_stand_beside_one_with_a_similar_name(tmp_path):
    users = "sourcedId,EMail,E-Mail\np1,ana@oak.example,ana@home.example\n"
    folder = one_class(tmp_path, "5b,p1,student,,\n", users=users)
    assert running(folder, id_column="EMail")[0].student_ids == {"ana@oak.example"}


def test_school_data_sync_with_only_a_file_of_teachers_has_lost_no_file(tmp_path):
    files = {f"Oak {name}": text for name, text in SCHOOL_DATA_SYNC.items()}
    del files["Oak Student.csv"]
    export = read_export(write(tmp_path / "export", files), TODAY_MS)
    assert (export.lacking, export.defects) == ([], [])


def test_enrollments_show_who_shares_an_id_and_who_has_two(tmp_path):
    users = "sourcedId,username\ns1,jsmith\ns2,jsmith\ns3,ana\ns3,eva\n"
    folder = one_class(tmp_path, "5b,s1,student,,\n5b,s2,student,,\n5b,s3,student,,\n", users=users)
    two, shared = read_export(folder, TODAY_MS, id_column="username").defects
    assert "more than one username: s3 (line 4)" in two
    assert "2 people have the username jsmith" in shared


@pytest.mark.parametrize(
    ("second", "is_clear"),
    [
        ("Maths,oak,", True),
        ("Art,elm,tobedeleted", True),
        ("Art,oak,", False),
        ("Maths,elm,", False),
    ],
)
def test_two_classes_with_one_id_are_not_merged(tmp_path, second, is_clear):
    classes = f"sourcedId,title,schoolSourcedId,status\n5b,Maths,oak,\n5b,{second}\n6a,Art,oak,\n"
    folder = one_class(tmp_path, "5b,ana,student,,\n6a,ben,student,,\n", classes=classes)
    export = read_export(folder, TODAY_MS)
    assert (Roster("5b", "Maths", set(), {"ana"}) in export.rosters.values()) is is_clear
    assert ["5b of line 2 (line 3)" in each for each in export.defects] == [True] * (not is_clear)


def test_a_line_break_in_a_title_becomes_a_space(tmp_path):
    folder = one_class(tmp_path, "5b,ana,student,,\n", classes='sourcedId,title\n5b,"Two\nlines"\n')
    assert running(folder)[0].name == "Two lines"


def test_rows_that_look_like_changes_get_a_note(tmp_path):
    folder = one_class(tmp_path, "")
    (folder / "enrollments.csv").write_text(
        "classSourcedId,userSourcedId,role,dateLastModified\n5b,ana,student,2026-03-01\n"
    )
    assert "--delta" in read_export(folder, TODAY_MS).notes[0]
    assert read_export(folder, TODAY_MS, delta=True).has_changes_only


@pytest.mark.parametrize("text", ["", "propertyName,value\n", "propertyName\nfile.classes\n"])
def test_a_broken_manifest_is_not_taken_for_that_of_a_whole_export(tmp_path, text):
    folder = one_class(tmp_path, "5b,ana,student,,\n", manifest=text)
    assert "manifest" in read_export(folder, TODAY_MS).defects[0]
    assert read_export(folder, TODAY_MS, delta=True).defects == []


@pytest.mark.parametrize(
    ("rows", "file"),
    [
        ("file.classes,delta\n", "enrollments"),
        ("file.enrollments,del", "enrollments"),
        ("file.enrollments,delta\n", "classes"),
    ],
)
def test_changes_are_not_taken_for_a_full_export_if_the_manifest_is_cut_off(tmp_path, rows, file):
    folder = one_class(tmp_path, "5b,ana,student,,\n", manifest=f"propertyName,value\n{rows}")
    [defect] = read_export(folder, TODAY_MS).defects
    assert f"manifest does not say whether {file}.csv" in defect
    assert read_export(folder, TODAY_MS, delta=True).defects == []


def test_roles_and_statuses_have_several_spellings(tmp_path):
    folder = one_class(
        tmp_path,
        "5b,dan,Teacher Assistant,,\n5b,ana,student.,,\n5b,ben,student,,\n",
        users="sourcedId,status\nben,To_Be_Deleted\ndan,\nana,\n",
    )
    rosters = running(folder, teacher_roles=["teacherAssistant"])
    assert rosters == [Roster("5b", "Maths", {"dan"}, {"ana"})]


TERMS = "sourcedId,startDate,endDate\n"
LISTED = "propertyName,value\nfile.users,{0}\nfile.academicSessions,{0}\nfile.enrollments,{0}\n"
LISTED += "file.classes,{0}\n"
NOW = {"academicSessions": TERMS + "now,2025-09-01,2026-07-01\n"}
PAST = {"academicSessions": TERMS + "past,2024-09-01,2025-07-01\n"}


@pytest.mark.parametrize(
    ("files", "cause"),
    [
        ({"users": ""}, "users.csv is empty"),
        ({"users": "sourcedId\n"}, "users.csv has no rows"),
        ({"users": "sourcedId\nana\n"}, "users.csv lacks the person: kim"),
        ({"users": "sourcedId,enabledUser\nkim,fal"}, "neither true nor false: fal"),
        ({"users": "sourcedId,username,enabledUser\nkim,k"}, "users.csv is cut off"),
        ({"manifest": LISTED.format("bulk"), **NOW}, "has no file users.csv"),
        ({"orgs": "sourcedId\noak\n"}, "has no file users.csv"),
        ({"manifest": LISTED.format("bulk"), "users": "sourcedId\nkim\n"}, "its term is lost"),
        ({"academicSessions": ""}, "academicSessions.csv is empty"),
        ({"academicSessions": TERMS}, "academicSessions.csv has no rows"),
        ({"academicSessions": TERMS + "next,2026-09-01,\n"}, "academicSessions.csv lacks it"),
        ({"academicSessions": TERMS + "now,2025-09-01,TBD\n"}, "line 2: endDate is no time"),
        ({"academicSessions": TERMS + "now,9/1/2025,7/1/2026\n"}, "the day or with the month"),
        ({"academicSessions": NOW["academicSessions"] + "next,2026-09-01,TBD\n"}, ""),
        ({"manifest": "propertyName,value\nfile.users,absent\n", "users": "", "orgs": "a\n"}, ""),
        ({"manifest": "propertyName,value\nfile.users,absent\n", "users": "sourcedId\nana\n"}, ""),
        ({"manifest": LISTED.format("delta"), "users": "sourcedId\n", **NOW}, ""),
        ({"manifest": LISTED.format("delta"), "users": "sourcedId\n", **PAST}, ""),
        ({}, ""),
    ],
)
def test_files_of_people_and_terms_must_tell_what_a_class_depends_on(tmp_path, files, cause):
    classes = "sourcedId,title,termSourcedIds\n5b,Maths,now\n"
    export = read_export(
        one_class(tmp_path, "5b,kim,teacher,,\n", classes=classes, **files), TODAY_MS
    )
    assert cause in export.defects[0] if cause else export.defects == []


def test_a_lost_term_does_not_make_a_class_of_last_year_run(tmp_path):
    classes = 'sourcedId,title,termSourcedIds\n5b,Maths,"past,lost"\n'
    folder = one_class(tmp_path, "5b,kim,teacher,,\n", classes=classes, **PAST)
    export = read_export(folder, TODAY_MS)
    assert export.rosters == {}
    assert "its term is lost" in export.defects[0]


def test_a_skipped_row_of_terms_is_told(tmp_path):
    terms = NOW["academicSessions"] + "next,Autumn,2026-09-01,2027-07-01\n"
    folder = one_class(tmp_path, "5b,ana,student,,\n", academicSessions=terms)
    [note] = read_export(folder, TODAY_MS).notes
    assert "academicSessions.csv: 1 row skipped: more cells" in note


def test_an_end_long_ago_does_not_stand_for_no_end(tmp_path):
    folder = one_class(tmp_path, "5b,ana,student,,1900-01-01\n5b,ben,student,,\n")
    assert running(folder)[0].student_ids == {"ben"}


def test_an_ended_enrollment_may_name_a_class_that_the_files_lack(tmp_path):
    folder = one_class(tmp_path, "4b,ana,student,,2025-07-01\n5b,ana,student,,\n")
    assert read_export(folder, TODAY_MS).defects == []


def test_an_enrollment_without_a_person_is_not_blamed_on_the_file_of_people(tmp_path):
    folder = one_class(tmp_path, "5b,,student,,\n5b,ana,student,,\n", users="sourcedId\nana\n")
    [defect] = read_export(folder, TODAY_MS).defects
    assert "userSourcedId is missing" in defect


def test_a_student_needs_no_readable_enabled_user(tmp_path):
    folder = one_class(tmp_path, "5b,ana,student,,\n", users="sourcedId,enabledUser\nana,soon\n")
    export = read_export(folder, TODAY_MS)
    assert (export.rosters["5b"].student_ids, export.defects) == ({"ana"}, [])


def test_a_broken_file_of_terms_that_no_class_names_does_no_harm(tmp_path):
    export = read_export(one_class(tmp_path, "5b,ana,student,,\n", academicSessions=""), TODAY_MS)
    assert (export.rosters["5b"].student_ids, export.defects, export.notes) == ({"ana"}, [], [])


@pytest.mark.parametrize("false", ["FALSCH", "0", "No"])
def test_a_disabled_teacher_stays_out_after_a_spreadsheet_has_saved_the_file(tmp_path, false):
    users = f"sourcedId,enabledUser\nkim,WAHR\nlee,{false}\n"
    folder = one_class(tmp_path, "5b,kim,teacher,,\n5b,lee,teacher,,\n", users=users)
    export = read_export(folder, TODAY_MS)
    assert (export.rosters["5b"].teacher_ids, export.defects) == ({"kim"}, [])


def test_a_class_whose_id_became_a_decimal_in_one_file_is_noticed(tmp_path):
    classes = "sourcedId,title\n5b,Maths\n1001,Art\n"
    folder = one_class(tmp_path, "5b,ana,student,,\n1001.0,ana,student,,\n", classes=classes)
    assert read_export(folder, TODAY_MS).defects == ["the class 1001 is 1001.0 in the enrollments"]


@pytest.mark.parametrize("order", [1, -1])
def test_one_running_row_keeps_a_class_a_person_and_an_enrollment_in_any_order(tmp_path, order):
    def table(heading, *rows):
        return "\n".join([heading, *rows[::order]]) + "\n"

    files = {
        "classes.csv": table(
            "sourcedId,status,title", "c-5b,tobedeleted,Maths 4b", "c-5b,active,Maths 5b"
        ),
        "users.csv": table(
            "sourcedId,status,enabledUser",
            *("u-ana,tobedeleted,true", "u-ana,active,true", "u-ben,active,true"),
            *("u-kim,active,FALSE", "u-kim,active,TRUE", "u-tom,active,FALSE"),
        ),
        "enrollments.csv": table(
            "status,classSourcedId,userSourcedId,role,beginDate,endDate",
            *("tobedeleted,c-5b,u-ana,student,,", "active,c-5b,u-ana,student,,"),
            *("active,c-5b,u-ben,student,,2026-01-31", "active,c-5b,u-ben,student,2026-02-01,"),
            *("active,c-5b,u-cem,student,,2026-01-31", "active,c-5b,u-cem,student,2026-04-01,"),
            *("active,c-5b,u-kim,teacher,,", "active,c-5b,u-tom,teacher,,"),
        ),
    }
    export = read_export(write(tmp_path / "export", files), TODAY_MS)
    assert export.rosters == {"c-5b": Roster("c-5b", "Maths 5b", {"u-kim"}, {"u-ana", "u-ben"})}


@pytest.mark.parametrize("no_date", ["NULL", "null", "\\N"])
def test_the_null_of_a_database_is_no_date(tmp_path, no_date):
    rows = f"classSourcedId,userSourcedId,role,beginDate,endDate\nc,u,student,{no_date},{no_date}\n"
    files = {"classes.csv": "sourcedId,title\nc,Maths\n", "enrollments.csv": rows}
    export = read_export(write(tmp_path / "export", files), TODAY_MS)
    assert (export.rosters["c"].student_ids, export.notes) == ({"u"}, [])


@pytest.mark.parametrize("end", ["\n\x1a", "\x1a"])
def test_a_ctrl_z_at_the_end_is_no_row(tmp_path, end):
    users = f"sourcedId,enabledUser\nkim,true{end}"
    export = read_export(one_class(tmp_path, "5b,kim,teacher,,\n", users=users), TODAY_MS)
    assert (export.rosters["5b"].teacher_ids, export.defects) == ({"kim"}, [])


def test_an_export_in_two_encodings_is_refused_with_a_cure_that_works(tmp_path):
    folder = one_class(tmp_path, "5b,zoë,student,,\n")
    (folder / "classes.csv").write_text("sourcedId,title\n5b,Français\n", "cp1252")
    with pytest.raises(InvalidArgumentError, match=r"enrollments\.csv is in UTF-8.*CSV UTF-8"):
        running(folder, encoding="cp1252")
    (folder / "enrollments.csv").write_text(f"{HEAD}5b,zoë,student,,\n", "utf-8-sig")
    assert running(folder, encoding="cp1252") == [Roster("5b", "Français", set(), {"zoë"})]
