"""Writes the data that this release stores, for later releases to open.

`python -m tests.compat.record NAME`, in a checkout of the release, makes tests/compat/NAME with

    stored.tar.xz   peers/n1, n2, n3   data directories; one peer was stopped, the others killed
                    school.backup      a file of `gaia backup`
                    spool              a spool of the SDK with metrics that were not delivered
    answers.json    answers of a peer at the end, the hash of its state, and the feature level
    secure.tar.xz   peers/n1, n2, n3   data directories of a secure cluster, with tls/ and audit/
                    files              a credentials file for each principal
                    sealed.backup      a file of `gaia backup` with the passphrase in passphrase.txt
                    answers.json
    cell.tar.xz     s1                 the store of a NATS server with one cell
                    answers.json

and what `interface.py`, `skips.py`, `flows.py`, `fallbacks.py`, `waits.py`, `mailboxes.py`,
`long_flows.py`, `rounds.py`, `dialogs.py`, `people.py`, `quotes.py`, `open_alerts.py`,
`listing.py`, `doors.py` and `machine.py` add. Each CA lasts a century. Peers that open a record get
the clock of its end, `wall_ms` in its answers.

A record contains:

- an unsecured cluster, a secure cluster with the calls of each role, and a cluster on JetStream;
- clock jumps that are still on probation;
- the interface, including the service config, and the Prometheus series;
- the doors, with their scripts and passes, and students' personal links;
- schedules, pauses, task output, results and homework;
- headers, tracebacks, a queue that has evicted, and waiting flows of `released_flows.py`, with the
  results that the release gave them;
- open alerts of each pattern, and waiting flows that have caught errors;
- sleeping flows, early signals, the callers who own them, and alerts whose severity has fallen;
- unread messages, races of waits, callers who follow a type, and students who were listed twice;
- patched flows, woken flows with and without a fair key, kept losers of races, and paused sets;
- flows in their second round, with unread messages or woken in a fair line;
- chats with unread messages, failed and replaced chats, held flows, and closed mailboxes;
- rosters after a delta, students' tasks and accounts, shared ids, and keys of evicted tasks;
- refusals that quote a recent character, and the version of the Python that wrote them;
- a machine set up by `gaia init`, and the release's code.

Older records omit features that their release did not have. No record contains a complete exchange
with an identity provider or an LMS. Tests compare responses at the level of the record, or at the
floor. Their leaders report no slow peer as lost.

To record a release:

1. Set its version in pyproject.toml, gaia_grpc/__init__.py, js/package*.json and
   js/node/package*.json. `make coverage` must pass, since CI does not check coverage. Run
   `make long` too: in the end, `make long TABLE=1` must show that every part has passed.
2. Add its new features to the files of this folder:

    kinds of commands                           workload*.py; a test lists the missing ones
    calls with a check of role or ownership     workload_roles.py
    commands with --json or --csv               OUTPUTS and TABLES in interface.py
    routes, topics and actions of the WebSocket doors_requests.py
    keys of the configuration file for doors    DOORS in doors.py

3. Run these commands on Linux, in a checkout of the release with its own .venv, and commit the new
   files:

    python -m tests.compat.record 0.13.0    # the version; takes some minutes, and writes about 3 MB
    make proto-image                        # the contracts that `buf breaking` compares with

4. Retire the previous floor, in one commit. Set `SERVED_LEVEL` in gaia_grpc/common/levels.py to
   the level of this release. `python -m tests.compat.debt` then lists the gates, comments and
   archives that must go; delete them with their tests and their words in the manual. Empty
   `ANNOUNCED` in test_python_api.py, and name the new floor in docs/operators/upgrade.md. The
   stored data of every release stays, and so do its rules in apply and the program of `ORACLE`.
"""

import argparse
import asyncio
import json
import lzma
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest import mock

from gaia_grpc import __version__
from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster, JetStreamCluster, free_ports, peer_environment
from gaia_grpc.testing.nats_servers import NatsServers
from tests.compat import (
    dialogs,
    fallbacks,
    flows,
    listing,
    long_flows,
    mailboxes,
    open_alerts,
    people,
    quotes,
    rounds,
    waits,
)
from tests.compat.calls import Peer
from tests.compat.doors import record_doors
from tests.compat.interface import fields_of, pack, write
from tests.compat.machine import record_machine
from tests.compat.monitoring import MetricsPages
from tests.compat.releases import HERE, PEERS, Stored, lasting_certificates, shifted_clock
from tests.compat.skips import DAY_MS, FIRST_DAY, skip_around
from tests.compat.workload import LESSON_START_MS, SETTINGS, Workload
from tests.compat.workload_devices import Devices
from tests.compat.workload_homework import Homework
from tests.compat.workload_queue import Queue
from tests.compat.workload_roles import Roles, copy_with_token
from tests.compat.workload_sets import Sets
from tests.support.patience import PATIENCE_S

CELL = "north"
ONE_SERVER = {"GAIA_STREAM_COPIES": "1"}
KEEP_LOGS = shifted_clock(0) | {"KEEPS_ITS_LOG": "1"}
"""For the peers of a workload that deletes tasks. Otherwise its second run would stay in their logs
only on a fast machine."""
PRINCIPALS = {
    "pat": "--role operator",
    "kim": "--role teacher --teacher teacher-3 --label laptop",
    "grader": "--role worker",
    "substitute": "--role teacher --expires 30d",
    "tablet": "--role app --classroom room-1",
    "viewer": "--role reader",
    "revoked": "--role reader --label lost",
    "removed": "--role reader",
    "expired": "--role reader --expires 1s",
    "all-apps": "--role app --all-classrooms",
    "door": "--role door --prefix moodle: --prefix opal:",
    "shop": "--role caller --task-type review --task-type remind",
    "site": "--role caller --task-type review --follow-type remind",
}
"""The options of `gaia access add` for each name."""
SECURE_OUTPUTS = ("access list", "access list kim", "audit --since 36500d", "lms list")
REFUSED = (
    ("TaskService/GetTask", {"task_id": "t-000000000999"}),
    ("TaskService/EnqueueTask", {}),
    ("SessionService/RegisterSession", {"name": "grader-2", "provider": "test"}),
)
"""Calls whose trailers are recorded. The response to the last one has a time to wait."""
SPOOLED: dict[str, Any] = {
    "students": {"pupil-31": "", "pupil-32": "homework"},
    "metrics_each": 25,
    "recorded_at_ms": LESSON_START_MS,
}
"""Metrics in the spool: whose they are, with the timeline of each student, and how many."""


def record(folder: Path) -> None:
    """Makes the folder of this release."""
    folder.mkdir(parents=True)
    parts = {
        "stored": fill_open,
        "secure": fill_secure,
        "cell": fill_cell,
        "skips": fill_skips,
        "flows": fill_flows,
        "fallbacks": fill_fallbacks,
        "waits": fill_waits,
        "mailboxes": fill_mailboxes,
        "long_flows": fill_long_flows,
        "rounds": fill_rounds,
        "dialogs": fill_dialogs,
        "people": fill_people,
        "quotes": fill_quotes,
        "alerts": fill_alerts,
        "listing": fill_listing,
    }
    for name, fill in parts.items():
        record_part(folder, name, fill)
    record_machine(folder / "machine.tar.xz")
    check_for_paths(folder)


def record_part(folder: Path, name: str, fill: Callable[[Path], dict[str, Any]]) -> None:
    """Writes one archive, and the files that are made from its data."""
    with tempfile.TemporaryDirectory(prefix="gaia-record-") as kept:
        answers = fill(Path(kept))
        place = folder if name == "stored" else Path(kept)
        (place / "answers.json").write_text(as_text(answers), encoding="utf-8")
        pack(Path(kept), folder / f"{name}.tar.xz")
        stored = Stored(folder.name, Path(kept), answers)
        if name == "stored":
            write(folder, stored.clock)
        if name == "secure":
            record_doors(stored, folder / "doors.tar.xz")


def check_for_paths(folder: Path) -> None:
    """Raises `ValueError` if the record names a folder of this machine."""
    own = [HERE.parents[1], sys.prefix, Path(tempfile.gettempdir(), "gaia-")]
    for file in folder.iterdir():
        content = lzma.decompress(file.read_bytes()) if file.suffix == ".xz" else file.read_bytes()
        if found := [str(each) for each in own if str(each).encode() in content]:
            raise ValueError(f"{file.name} names {', '.join(found)}")


def fill_open(kept: Path) -> dict[str, Any]:
    """Stores an open cluster, its backup and a spool; returns the answers."""
    with Cluster(len(PEERS), environment=KEEP_LOGS) as cluster:
        answers = work_and_ask(cluster, kept / "school.backup")
        keep_directories(cluster, kept)
    asyncio.run(fill_spool(kept / "spool"))
    return {"spool": SPOOLED, **answers}


def fill_secure(kept: Path) -> dict[str, Any]:
    """Stores a secure cluster, its principals' files and a sealed backup; returns the answers."""
    pages = MetricsPages(PEERS)
    cluster = Cluster(len(PEERS), secure=True, environment_of=pages.variables)
    files = kept / "files"
    with lasting_certificates(), cluster:
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            roles = Roles(cluster, peer, files)
            roles.prepare()
            work_around_snapshots(cluster, peer)
            # The workload has deleted tasks. Otherwise the snapshot that erases them would come a
            # moment later, and remove the first roles' commands from the log.
            take_snapshots(cluster, PEERS)
            roles.run()
            rights = roles.rights()
        for name, options in PRINCIPALS.items():
            gaia(cluster, "access", "add", name, *options.split(), "--to", files)
        gaia(cluster, "access", "revoke", "revoked", "lost")
        gaia(cluster, "access", "remove", "removed")
        gaia(cluster, "peers", "invite")
        shutil.copy(cluster.credentials, files)
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            with Peer(cluster.address("n1"), files / "kim.json") as teacher:
                teacher.ask("AlertService/ListAlerts", {"filter": {"classroom_id": "5b oak-1"}})
            sign_in(cluster, files)
            gaia(cluster, "backup", kept / "sealed.backup", *write_passphrase(kept))
            answers = summary(cluster, questions(peer, secure=True))
            answers["rights"] = rights
            answers["principals"] = peer.ask("AccessService/ListPrincipals", {})["principals"]
            answers["audit"] = peer.ask("AccessService/ListAuditEvents", {"page_size": 1000})
        answers["outputs"] = secure_outputs(cluster, SECURE_OUTPUTS)
        answers["series"] = pages.series()
        keep_directories(cluster, kept)
    return answers


def write_passphrase(kept: Path) -> tuple[str, Path]:
    """Returns the option that seals a backup with it."""
    (kept / "passphrase.txt").write_text("a passphrase for tests\n", encoding="utf-8")
    return "--passphrase-file", kept / "passphrase.txt"


def sign_in(cluster: Cluster, files: Path) -> None:
    """Signs a teacher in twice, and out once. Each token gets a credentials file."""
    with Peer(cluster.address("n1"), files / "door.json") as door:
        for name in ("signed-in", "signed-out"):
            digest = copy_with_token(files / "door.json", files / f"{name}.json")
            door.ask("AccessService/SignIn", {"teacher_id": "teacher-3", **digest})
        door.ask("AccessService/SignOut", digest)


def secure_outputs(cluster: Cluster, commands: Sequence[str]) -> dict[str, list[str]]:
    """Returns the fields of the JSON that each command prints for the operator."""
    with mock.patch.dict("os.environ", GAIA_CREDENTIALS=cluster.credentials):
        return {command: fields_of(command, cluster.addresses) for command in commands}


def fill_cell(kept: Path) -> dict[str, Any]:
    """Stores the streams of a cell on JetStream; returns the answers."""
    with tempfile.TemporaryDirectory(prefix="gaia-nats-") as root:
        nats = NatsServers(Path(root), free_ports(2))
        nats.start()
        try:
            cluster = JetStreamCluster(2, cell=CELL, nats=nats, environment=ONE_SERVER)
            with cluster, Peer(cluster.address("n1")) as peer:
                work_around_snapshots(cluster, peer)
                answers = summary(cluster, questions(peer))
        finally:
            nats.stop()
        shutil.copytree(nats.servers["s1"].data_dir, kept / "s1")
    return answers


def fill_skips(kept: Path) -> dict[str, Any]:
    """Stores a peer with skips on probation; returns the answers."""
    with Cluster(1, environment=shifted_clock(FIRST_DAY * DAY_MS)) as cluster:
        answers = skip_around(cluster)
        with Peer(cluster.address("n1")) as peer:
            answers |= summary(cluster, ask_for_reads(peer, Sets))
        cluster.kill("n1")
        shutil.copytree(cluster.peer("n1").data_dir, kept / "peers" / "n1")
    return answers


def fill_flows(kept: Path) -> dict[str, Any]:
    """Stores a peer with waiting flows, and its backup; returns the answers."""
    with Cluster(1, environment=KEEP_LOGS) as cluster:
        with Peer(cluster.address("n1")) as peer:
            answers = {
                "paid_calls": flows.leave_flows_waiting(cluster, peer),
                "evictions": flows.evictions(peer),
                "outputs": flows.command_outputs(cluster, peer),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "flows.backup")
        return answers | {"finished": asyncio.run(flows.finish_flows(cluster))}


def fill_fallbacks(kept: Path) -> dict[str, Any]:
    """Stores a peer with flows that have caught errors, and its backup; returns the answers."""
    with Cluster(1, environment=KEEP_LOGS) as cluster:
        with Peer(cluster.address("n1")) as peer:
            answers = {
                "paid_calls": fallbacks.leave_flows_waiting(cluster, peer),
                "outputs": fallbacks.command_outputs(cluster, peer),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "fallbacks.backup")
        return answers | {"finished": asyncio.run(fallbacks.finish_flows(cluster))}


@contextmanager
def secure_peer(kept: Path) -> Iterator[Cluster]:
    """Starts one, and keeps its operator's credentials in the folder `files`."""
    with lasting_certificates(), Cluster(1, secure=True) as cluster:
        (kept / "files").mkdir(mode=0o700)
        shutil.copy(cluster.credentials, kept / "files")
        yield cluster


def fill_waits(kept: Path) -> dict[str, Any]:
    """Stores a secure peer with sleeping flows, and its sealed backup; returns the answers."""
    with secure_peer(kept) as cluster:
        of_callers = waits.CallersFlows(cluster, kept / "files")
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            answers = {
                "paid_calls": of_callers.leave_waiting(peer),
                "ids": of_callers.ids,
                "rights": of_callers.rights(peer),
                "open_waits": waits.open_waits(peer),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "sealed.backup", *write_passphrase(kept))
        return answers | {"finished": of_callers.finish(shift_ms=0)}


def fill_mailboxes(kept: Path) -> dict[str, Any]:
    """Stores a secure peer with mailboxes and races, and its sealed backup; returns the answers."""
    with secure_peer(kept) as cluster:
        followed = mailboxes.FollowedFlows(cluster, kept / "files")
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            answers = {
                "paid_calls": followed.leave_waiting(peer),
                "ids": followed.ids,
                "rights": followed.rights(peer),
                "observed": followed.observe(),
                "open_waits": waits.open_waits(peer),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "sealed.backup", *write_passphrase(kept))
        return answers | {"finished": followed.finish(0, answers["observed"])}


def fill_long_flows(kept: Path) -> dict[str, Any]:
    """Stores a secure peer with patched and woken flows, and its backup; returns the answers."""
    with secure_peer(kept) as cluster:
        long = long_flows.LongFlows(cluster, kept / "files")
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            answers = {
                "paid_calls": long.leave_waiting(peer),
                "ids": long.ids,
                "check": long.check_unpatched_code(),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "sealed.backup", *write_passphrase(kept))
        return answers | {"claim_order": long.claim_order(), "finished": long.finish(shift_ms=0)}


def fill_rounds(kept: Path) -> dict[str, Any]:
    """Stores a secure peer with flows in their second round, and its backup; returns answers."""
    with secure_peer(kept) as cluster:
        chats = rounds.Rounds(cluster, kept / "files")
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            answers = {
                "paid_calls": chats.leave_waiting(peer),
                "ids": chats.ids,
                "observed": chats.observe(),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "sealed.backup", *write_passphrase(kept))
        return answers | {"finished": chats.finish()}


def fill_dialogs(kept: Path) -> dict[str, Any]:
    """Stores a secure peer with chats and held flows, and its backup; returns the answers."""
    with secure_peer(kept) as cluster:
        chats = dialogs.Dialogs(cluster, kept / "files")
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            answers = {
                "paid_calls": chats.leave_waiting(peer),
                "ids": chats.ids,
                "observed": chats.observe(),
                "outputs": secure_outputs(cluster, chats.commands()),
                **summary(cluster, flows.read_tasks(peer)),
            }
        keep_directory_and_backup(cluster, kept, "sealed.backup", *write_passphrase(kept))
        return answers | {"finished": chats.finish()}


def fill_people(kept: Path) -> dict[str, Any]:
    """Stores a peer with imported rosters, and its backup; returns the answers."""
    with Cluster(1, environment=KEEP_LOGS) as cluster:
        with Peer(cluster.address("n1")) as peer:
            people.leave_people(cluster.address("n1"), peer)
            answers = summary(cluster, people.read_people(peer))
        keep_directory_and_backup(cluster, kept, "people.backup")
    return answers


def fill_quotes(kept: Path) -> dict[str, Any]:
    """Stores three peers whose refusals have quoted a recent character; returns the answers."""
    with Cluster(len(PEERS)) as cluster:
        with Peer(cluster.address(cluster.leader())) as peer:
            peer.set(SETTINGS)
            messages = [quotes.reuse_key(peer, 1)]
            cluster.wait_applied_equal()
            take_snapshots(cluster, PEERS)
            messages.append(quotes.reuse_key(peer, 2))
            answers = {
                "python": f"{sys.version_info.major}.{sys.version_info.minor}",
                "messages": messages,
                **summary(cluster, flows.read_tasks(peer)),
            }
        take_snapshots(cluster, [cluster.follower()])  # its stop takes none of so short a log
        keep_directories(cluster, kept)
    return answers


def fill_alerts(kept: Path) -> dict[str, Any]:
    """Stores a peer with open alerts of each pattern, and its backup; returns the answers."""
    with Cluster(1) as cluster:
        with Peer(cluster.address("n1")) as peer:
            open_alerts.leave_alerts_open(peer)
            asked: list[dict[str, Any]] = []
            ask_for_alerts(peer, asked, {"kind": "ALERT_KIND_STUDENT"})
            answers = {
                "open_alerts": [open_alerts.open_alerts(peer, run) for run in open_alerts.RUNS],
                **summary(cluster, asked),
            }
        keep_directory_and_backup(cluster, kept, "alerts.backup")
    return answers


def fill_listing(kept: Path) -> dict[str, Any]:
    """Stores a peer with alerts whose severity has fallen, and its backup; returns the answers."""
    with Cluster(1) as cluster:
        with Peer(cluster.address("n1")) as peer:
            listing.let_severities_fall(peer)
            # Only past events stay as they are: the risk of a listed alert follows the clock.
            filters = ({"kind": "ALERT_KIND_STUDENT"}, {"min_severity": "SEVERITY_MEDIUM"})
            answers = {
                "standing": [listing.standing(peer, run) for run in listing.RUNS],
                "listings": [listing.listings(peer, run) for run in listing.RUNS],
                **summary(cluster, [ask_for_events(peer, each) for each in filters]),
            }
        keep_directory_and_backup(cluster, kept, "listing.backup")
    return answers


def keep_directory_and_backup(
    cluster: Cluster, kept: Path, name: str, *options: str | Path
) -> None:
    """Kills the only peer, copies its directory, and starts it again."""
    cluster.kill("n1")
    shutil.copytree(cluster.peer("n1").data_dir, kept / "peers" / "n1")
    cluster.restart("n1", timeout=PATIENCE_S)
    gaia(cluster, "backup", kept / name, *options)  # only now, since it takes a snapshot


def keep_directories(cluster: Cluster, kept: Path) -> None:
    """Stops one peer, kills the others, and copies their directories.

    A stop makes a snapshot, and so has the backup on one peer. So it takes two kills to leave a
    peer that has to apply its log again.
    """
    stopped = cluster.follower()
    cluster.terminate(stopped)
    for node_id in PEERS:
        if node_id != stopped:
            cluster.kill(node_id)
        shutil.copytree(cluster.peer(node_id).data_dir, kept / "peers" / node_id)


def gaia(cluster: Cluster, *words: str | Path) -> None:
    """Runs a command on the cluster, as its operator."""
    variables = {"GAIA_CLUSTER": ",".join(cluster.addresses)}
    if cluster.credentials:
        variables["GAIA_CREDENTIALS"] = cluster.credentials
    command = [sys.executable, "-m", "gaia_grpc", *words]
    subprocess.run(command, env=peer_environment(variables), check=True, stdout=subprocess.DEVNULL)


def take_snapshots(cluster: Cluster, node_ids: Sequence[str]) -> None:
    for node_id in node_ids:
        with Peer(cluster.address(node_id), cluster.credentials) as peer:
            peer.ask("ClusterService/TakeSnapshot", {})


def work_around_snapshots(cluster: Cluster, peer: Peer) -> None:
    """Runs the workload before and after snapshots."""
    Workload(peer, 1).run()
    take_snapshots(cluster, cluster.node_ids)
    Workload(peer, 2).run()


def summary(cluster: Cluster, calls: list[dict[str, Any]]) -> dict[str, Any]:
    """Returns the calls, with the state that answered them."""
    index = cluster.wait_applied_equal()
    status = cluster.status(cluster.leader(), at_index=index)
    return {
        "version": __version__,
        "feature_level": status.feature_level,
        "wall_ms": time.time_ns() // 1_000_000,
        "index": index,
        "state_hash": status.state_hash.hex(),
        "calls": calls,
    }


def as_text(answers: dict[str, Any]) -> str:
    """Writes JSON with one line for each call."""
    calls = ",\n".join(json.dumps(call) for call in answers["calls"])
    others = {name: value for name, value in answers.items() if name != "calls"}
    return f'{json.dumps(others)[:-1]}, "calls": [\n{calls}\n]}}\n'


def work_and_ask(cluster: Cluster, backup: Path) -> dict[str, Any]:
    """Runs the workload, takes snapshots, runs it again, makes a backup and asks for answers."""
    with Peer(cluster.address(cluster.leader())) as leader:
        first = Workload(leader, 1)
        first.run()
        cluster.join("n4")
        with first.waiting():
            take_snapshots(cluster, PEERS)
        first.set({"alert.peer_lost_after": "1s"})
        cluster.kill("n4")
        alerts = {"filter": {"kind": "ALERT_KIND_OPERATIONAL"}}
        first.wait(
            lambda: "n4" in str(leader.ask("AlertService/ListAlerts", alerts)), "n4 is missed"
        )
        cluster.remove("n4")
        Workload(leader, 2).run()
        refusals = [[*call, leader.attempt(*call)] for call in REFUSED]
        gaia(cluster, "backup", backup)
        return {"refusals": refusals, **summary(cluster, questions(leader))}


def ask_for_reads(peer: Peer, *parts: type[Any]) -> list[dict[str, Any]]:
    return [
        {"method": method, "request": request, "answers": [peer.ask(method, request)]}
        for part in parts
        for number in (1, 2)
        for method, request in part(peer, number).reads()
    ]


def questions(peer: Peer, *, secure: bool = False) -> list[dict[str, Any]]:
    """Asks for everything that can be read; returns each call with its answer."""
    asked = ask_for_reads(peer, Sets, Devices, Homework, Queue)

    def ask(method: str, **request: Any) -> dict[str, Any]:
        answer = peer.ask(method, request)
        asked.append({"method": method, "request": request, "answers": [answer]})
        return answer

    if secure:
        ask("AccessService/ListLms")
    ask("ClusterService/GetSettings")
    ask("ClassroomService/ListClassrooms")
    ask("SchoolService/ListSchools")
    ask("SessionService/ListSessions")
    ask("SessionService/ScoreSessions", affinity="math")
    ask("LockService/ListLocks")
    ask("TaskService/GetQueueStats")
    ask("TaskService/ListTaskPolicies")
    ask("TaskService/ListLimits")
    ask("TaskService/ListBudgets")
    ask("TaskService/ListTasks", idempotency_key="key-2")
    ask("TaskService/ListTasks", newest_first=True, after_task_id="t-000000000004")
    for task in peer.ask("TaskService/ListTasks", {"page_size": 1000})["tasks"]:
        ask("TaskService/GetTask", task_id=task["task_id"])
        if task["task_type"] == "pending":
            ask("TaskService/ExplainAssignment", task_id=task["task_id"])
    for number in (1, 2):
        lesson = {"timeline_id": f"lesson-{number}"}
        room = {"classroom_id": f"room-{number}", **lesson}
        ask("MetricsService/ListAggregates", **room)
        ask("MetricsService/ListAggregates", with_answers=True, **room)
        ask("MetricsService/ListDetectorInputs", start_ms=LESSON_START_MS, **room)
        pupil = {"student_id": f"pupil-{number}0", "app_name": "typing"}
        ask("MetricsService/GetHistory", **pupil, **lesson)
        window = peer.ask("MetricsService/GetAggregate", pupil)["aggregate"]
        # The tests keep log time where it was, so a later moment would be in the future.
        last_ms = max(metric["last_time_ms"] for metric in window["metrics"])
        ask("MetricsService/GetAggregate", at_ms=last_ms + 1, **pupil)
        ask_for_alerts(peer, asked, lesson)
        own = {"classroom_id": f"class-{number}"}
        ask("ClassroomService/GetSeats", **own)
        ask("LessonService/ListLessons", **own)
        ask("LessonService/ListLessons", classroom_id=room["classroom_id"])
        ask("AnswerService/ListQuestions", **own)
        ask("AnswerService/ListQuestionTexts", app_name="math", **own)
        ask("AnswerService/ListAnswers", **own)
        child = {"student_id": f"child-{number}1", "app_name": "math"}
        ask("AnswerService/GetMark", answer_key="half-first", **child, **own)
    ask_for_alerts(peer, asked, {"kind": "ALERT_KIND_STUDENT"})
    ask_for_alerts(peer, asked, {"kind": "ALERT_KIND_OPERATIONAL"})
    ask("AlertService/ListInterventions")
    return asked


def ask_for_alerts(peer: Peer, asked: list[dict[str, Any]], chosen: dict[str, Any]) -> None:
    """Asks for alerts as they are now, and for every event of them."""
    method, request = "AlertService/ListAlerts", {"filter": chosen, "page_size": 1000}
    asked.append({"method": method, "request": request, "answers": [peer.ask(method, request)]})
    asked.append(ask_for_events(peer, chosen))


def ask_for_events(peer: Peer, chosen: dict[str, Any]) -> dict[str, Any]:
    method = "AlertService/SubscribeAlerts"
    request = {"filter": chosen, "after_sequence": 0, "progress_interval_ms": 1000}
    # An answer without an event tells how far the stream has come: 0 at first, all at the end.
    *events, _ = peer.listen(
        method,
        request,
        most=10_000,
        until=lambda answer: answer["event"] is None and answer["through_sequence"] > 0,
    )
    return {"method": method, "request": request, "answers": events}


async def fill_spool(directory: Path) -> None:
    """Records metrics in an app that finds no peer, so that they stay in its spool."""
    [port] = free_ports(1)  # nobody listens there
    async with Client.connect(
        f"127.0.0.1:{port}", connect_timeout=0, clock=lambda: LESSON_START_MS
    ) as client:
        spool = await client.metrics.open_spool(directory, source_id="tablet-31")
        for student_id, timeline_id in SPOOLED["students"].items():
            buffer = client.metrics.buffer(
                student_id=student_id,
                app_name="math",
                classroom_id="room-3",
                timeline_id=timeline_id,
                flush_size=10,
                spool=spool,
            )
            for value in range(SPOOLED["metrics_each"]):
                buffer.record("response_time", value)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("name", help="of the release, and of its folder")
    parser.add_argument("--into", type=Path, default=HERE, help="folder of that folder")
    options = parser.parse_args()
    record(options.into / options.name)
