"""Each drill passes on a new cluster, without random faults.

The simulation changes its process permanently, so another process forks once for each run.
"""

import ast
import json
import subprocess
import sys
from collections import defaultdict
from functools import partial
from pathlib import Path

import pytest

from tests.sim.system.__main__ import SEED_CPU_S, in_child
from tests.sim.system.drills.running import CLIENT_DRILLS, DRILLS, TURNS
from tests.sim.system.run import ONLY_DRILLS, plan_of, run
from tests.support.quick_run import few

ROOT = Path(__file__).parents[3]
PROGRAM = """
from tests.sim.system import stdlib
stdlib.replace_before_imports()
from tests.sim.system.test_drills import serve
serve()
"""
SEEDS = (4, 11, 10, 7)
"""The first is secure, so it can run every drill. The others add open clusters, five peers, and the
variants that drills choose by the seed."""


def serve():
    for line in sys.stdin:
        seed, names = json.loads(line)
        plan = plan_of(seed, **ONLY_DRILLS, drills=names)
        result = in_child(partial(run, plan, is_verbose=False), SEED_CPU_S)
        if result is None:
            report, finished = "its process has crashed or timed out", []
        else:
            report = result.violations and "\n".join([result.timeline, *result.violations])
            finished = [name for name in names if result.counts[f"drill {name}"] == 1]
        print(json.dumps([seed, names, report, finished]), flush=True)


@pytest.fixture(scope="module")
def simulation():
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([sys.executable, "-c", PROGRAM], cwd=ROOT, **pipes) as process:
        yield process


def shared_runs(seed):
    """The drills of peers share a run with those of their file, and those of clients share one.

    Starting and checking a cluster costs more than most drills.
    """
    groups = defaultdict(list)
    for name in plan_of(seed, drills=DRILLS).drills:
        file = DRILLS[name].__module__.rpartition(".")[2]
        groups["of-clients" if name in CLIENT_DRILLS else file].append(name)
    return [pytest.param(seed, names, id=f"{group}-{seed}") for group, names in groups.items()]


RUNS = [each for seed in few(SEEDS, 1) for each in shared_runs(seed)]
ALONE = [pytest.param(SEEDS[0], [name], id=name, marks=pytest.mark.long) for name in DRILLS]


@pytest.mark.parametrize(("seed", "names"), RUNS + ALONE)
def test_the_drills_pass_on_a_new_cluster(simulation, seed, names):
    print(json.dumps([seed, names]), file=simulation.stdin, flush=True)
    # After a test has timed out, its response comes first.
    responses = map(json.loads, simulation.stdout)
    report, finished = next(each[2:] for each in responses if each[:2] == [seed, names])
    assert not report, f'{report}\nmake sim SEED={seed} ARGS="--drills {" ".join(names)}"'
    assert finished == names


def test_ci_runs_each_drill_once():
    names = [name for each in RUNS if each.values[0] == SEEDS[0] for name in each.values[1]]
    assert sorted(names) == sorted(DRILLS)


def test_six_seeds_in_a_row_run_each_drill():
    assert {name for seed in range(2 * TURNS) for name in plan_of(seed).drills} == set(DRILLS)


def test_each_public_coroutine_in_the_folder_is_a_drill_or_an_imported_helper():
    """Finds a missing decorator, a file that run.py does not import, and a name used twice."""
    system, defined, imported = Path(__file__).parent, set(), set()
    for path in (system / "run.py", *system.glob("drills/**/*.py")):
        module = ".".join(path.relative_to(ROOT).with_suffix("").parts)
        for node in ast.parse(path.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.ImportFrom):
                imported |= {(node.module, each.name) for each in node.names}
            elif isinstance(node, ast.AsyncFunctionDef) and path.parent != system:
                defined.add((module, node.name))
    public = {(module, name) for module, name in defined if not name.startswith("_")}
    assert public - imported == {(each.__module__, name) for name, each in DRILLS.items()}
