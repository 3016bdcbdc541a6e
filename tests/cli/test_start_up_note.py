"""The note about repeated start-up code says where that code is."""

import asyncio
import importlib
import sys
from functools import partial

import pytest

from gaia_grpc.cli.workers.outside_loop import StartUp

MODULES = {
    "school_tasks": "import school_metrics\nschool_metrics.start()",
    "school_metrics": "import school_timer\n\ndef start():\n    school_timer.start()",
    "school_timer": "import asyncio\n\n\n\ndef start():\n    asyncio.timeout(1)",
}


@pytest.mark.parametrize(
    ("installed", "file", "line"),
    [
        ([], "app/school_timer.py", 6),
        (["school_timer"], "app/school_metrics.py", 4),
        (list(MODULES), "site-packages/school_timer.py", 6),
    ],
    ids=["own module", "library", "installed application"],
)
def test_the_note_names_the_applications_last_line(
    tmp_path, monkeypatch, capsys, installed, file, line
):
    for folder in ("app", "site-packages"):
        (tmp_path / folder).mkdir()
        monkeypatch.syspath_prepend(tmp_path / folder)
    for name, source in MODULES.items():
        (tmp_path / ("site-packages" if name in installed else "app") / f"{name}.py").write_text(
            source
        )
    try:
        note = note_of(partial(importlib.import_module, "school_tasks"), capsys)
    finally:
        for name in MODULES:
            sys.modules.pop(name, None)
    assert note.endswith(f"an async lifespan hook ({tmp_path / file}, line {line})")


def test_code_without_a_file_has_no_place(capsys):
    start = partial(exec, "import asyncio; asyncio.get_running_loop()", {"__name__": "tasks"})
    assert note_of(start, capsys).endswith("an async lifespan hook")


def note_of(function, capsys):
    start_up = StartUp("school_tasks")
    start_up._can_restart = False
    with asyncio.Runner() as runner:
        start_up.call_import(runner, function)
    return capsys.readouterr().err.strip()
