"""Each option of a command that works on this machine reaches the code that does the work.

That code is replaced, so nothing starts. It has tests of its own.
"""

import inspect
import os
import pkgutil
import shlex
from pathlib import Path
from typing import NamedTuple

import pytest
from google.protobuf.duration_pb2 import Duration

from gaia_grpc.cli.school_option import SCHOOL
from gaia_grpc.cli.upkeep import repair
from gaia_grpc.client import Usage
from tests.cli.options.program import run
from tests.support.lazy_names import replace_everywhere

CLUSTER = "127.0.0.1:1"
VARIABLES = ("GAIA_CREDENTIALS", "GAIA_TRANSPORT")
PASSPHRASE = b"a long and good passphrase"


class Case(NamedTuple):
    line: str
    target: str
    """The function or class that gets the values, below `gaia_grpc`."""
    expected: dict[str, object]
    """Its arguments. A dot leads to an attribute or a key, and $ to the environment."""


def case(line, target, expected=(), /, **more):
    return Case(line, target, dict(expected, **more))


def within(name, /, **values):
    return {f"{name}.{key}": value for key, value in values.items()}


def one_flag_each(command, target, **names):
    """Returns a case for each flag, in which the others are off."""
    return [
        case(f"{command} --{flag.replace('_', '-')}", target, {
            name: True if other == flag else Off() for other, name in names.items()
        })
        for flag in names
    ]  # fmt: skip


class Off:
    def __eq__(self, other):
        return other is None or other is False

    __hash__ = None


TRANSPORT = {"$GAIA_TRANSPORT": "grpcio"}
MODEL = "--model openai:mo --base-url http://127.0.0.1:2/v1 --key-file key"
ROSTER = f"classrooms import roster --cluster {CLUSTER}"
OPTIONAL_FAULTS = (
    *("slow-line", "no-route", "slow-upload", "error-texts"),
    *("refuse-result", "freeze-busy", "renew-token", "single-address"),
)
# fmt: off
CASES = [
    case("up --peers 5 --data-dir da --base-port 7 --set a=b --set c=d --secure --engine jetstream"
         " --transport grpcio", "cli.local_cluster.plan_cluster", TRANSPORT, peer_count=5,
         data_dir=Path("da"), base_port=7, settings=["a=b", "c=d"], secure=True,
         engine="jetstream"),
    case("up --data-dir da --web-port 7 --room-address ro", "cli.local_web.LocalPages",
         data_dir=Path("da"), first_port=7, room_host="ro"),
    case("up --room", "cli.local_room.room_host", given=""),
    case("up --data-dir da --metrics-port 7 --no-web", "cli.up._start",
         {"cluster.metrics_port": 7}, pages=None),
    case("up --data-dir da --no-grader", "cli.up._print_started", grader=None),
    case("serve --node-id no --listen li --advertise ad --peer-listen pl --metrics-listen me"
         " --cell ce --cells cs --engine en --engine-credentials ec --peer a=b --peer c=d"
         " --data-dir da --host ho --join-token jo --tls-cert tc --tls-key tk --set e=f"
         " --config co --log-level debug --log-format json --transport tr", "cli.serve._run_peer",
         within("flags", node_id="no", listen="li", advertise="ad", peer_listen="pl",
                metrics_listen="me", cell="ce", cells="cs", engine="en", engine_credentials="ec",
                peers=[("a", "b"), ("c", "d")], data_dir="da", host="ho", join_token="jo",
                tls_cert="tc", tls_key="tk", settings=[("e", "f")], log_level="debug",
                log_format="json", transport="tr"), config_file=Path("co")),
    *one_flag_each("serve", "cli.serve._run_peer", **{
        name: f"flags.{name}"
        for name in ("traces", "bootstrap", "join", "insecure", "secure", "hold_timers")}),
    case("init --join-token jo --take-over ta --restore re --tls-cert tc --tls-key tk"
         " --signin-secret se --passphrase-file pa --roster ro --teacher a --teacher b --app c"
         " --app d --encoding en --force --school sc", "cli.init.steps.set_up",
         within("choices", join_token="jo", take_over=Path("ta"), restore=Path("re"),
                tls_cert=Path("tc"), tls_key=Path("tk"), signin_secret=Path("se"),
                passphrase_file=Path("pa"), roster=Path("ro"), teachers=["a", "b"],
                apps=["c", "d"], encoding="en", force=True, school="sc", given={})),
    case("init --host ho --url ur --behind-proxy --backups /ba --no-encrypt --signin-issuer si"
         " --signin-client sc --signin-domain sd --signin-claim sl --lms lm --ids id"
         " --transport TR", "cli.init.steps.set_up",
         within("choices.given", host="ho", url="ur", behind_proxy=True, backups="/ba",
                encrypt=False, signin_issuer="si", signin_client="sc", signin_domain="sd",
                signin_claim="sl", lms="lm", ids="id", transport="tr")),
    *one_flag_each("init", "cli.init.steps.set_up", new="choices.new", invite="choices.invite"),
    case("init --root ro --systemctl sy --dry-run", "cli.init.machine.Machine",
         root=Path("ro"), systemctl=Path("sy"), dry_run=True),
    case("demo --students 7 --minutes 3 --speed 90 --seed 11 --secure --transport grpcio",
         "cli.demo._run_class",
         within("options", students=7, minutes=3, speed=90, seed=11) | TRANSPORT,
         secure=True, quiet=False),
    case("demo --json", "cli.demo._run_class", secure=False, quiet=True),
    case("demo --cells --json --seed 11", "cli.demo._run_cells", {"options.seed": 11},
         json_output=True),
    case("demo --web --seed 11", "cli.demo_web.hold_class", seed=11),
    case(f"demo --cluster {CLUSTER} --credentials operator.json", "cli.demo.require_cluster",
         {"$GAIA_CREDENTIALS": "operator.json"}, cluster=CLUSTER),
    case("replay log.csv --format datashop --limit 7 --encoding en", "cli.replay.read_recording",
         encoding="en", path=Path("log.csv"), limit=7, log_format="datashop"),
    case("replay log.csv --format csv --speed 90 --json", "cli.replay._replay", speed=90,
         quiet=True),
    case(f"replay log.csv --format csv --cluster {CLUSTER} --credentials operator.json",
         "cli.replay.require_cluster", {"$GAIA_CREDENTIALS": "operator.json"}, cluster=CLUSTER),
    case(f"status --cluster {CLUSTER} --timeout 7", "cli.status.peer_statuses",
         addresses=[CLUSTER], timeout_s=7),
    case(f"status --cluster {CLUSTER} --all --timeout 7 --json", "cli.status.show_cells",
         cluster=CLUSTER, file=None, timeout_s=7, json_output=True),
    case(f"status --cluster {CLUSTER} --cells ce", "cli.status.show_cells", file=Path("ce")),
    case(f"worker mo --cluster {CLUSTER} --name na --concurrency 7 --specialty sp --limit li"
         " --estimate 2,3,4 --grace 5s --credentials operator.json --school sc",
         "cli.workers.running.run_module",
         within("session", cluster=CLUSTER, name="na", concurrency=7, specialty="sp", limit="li",
                estimate=Usage(2, 3, 4), grace=Duration(seconds=5))
         | {"$GAIA_CREDENTIALS": "operator.json", "$school": "sc"}),
    case(f"worker --cluster {CLUSTER} {MODEL} --price 2,3 --proxy http://127.0.0.1:3"
         " --call-timeout 7s --max-tokens 99 --reasoning high --trust",
         "cli.workers.running.run_grader",
         within("model.provider.endpoint", model="mo", base_url="http://127.0.0.1:2/v1",
                key="dummy", proxy="http://127.0.0.1:3", timeout_s=7, max_tokens=99,
                reasoning="high") | within("model.price", input=2, output=3), trust=True),
    case(f"worker evaluate --cluster {CLUSTER} --classroom a --classroom b",
         "cli.workers.evaluate.read_marks", cluster=CLUSTER, classrooms=["a", "b"]),
    case("worker evaluate marks --encoding en", "cli.workers.evaluate.read_marks", encoding="en"),
    case(f"worker evaluate marks {MODEL} --answers 9 --concurrency 7 --json",
         "cli.workers.evaluate.evaluate", answers=9, concurrency=7, json_output=True),
    case(f"tasks check mo --cluster {CLUSTER} --type ty --limit 7 --credentials operator.json"
         " --school sc", "cli.workers.running.check_module",
         {"$GAIA_CREDENTIALS": "operator.json", "$school": "sc"}, cluster=CLUSTER, task_type="ty",
         limit=7),
    case(f"web --cluster {CLUSTER} --listen 127.0.0.1:7 --also https://also.example --tls-cert tc"
         " --tls-key tk --insecure --with-cells a,b --room http://room.example",
         "web.config.WebConfig", cluster=(CLUSTER,), listen="127.0.0.1:7",
         also=("https://also.example",), certificate=(Path("tc"), Path("tk")), insecure=True,
         cells=("a", "b"), room="http://room.example"),
    case("web --doors do --secret-file se/cret --credentials operator.json", "cli.web._doors",
         file=Path("do"), secret_file=Path("se/cret"), secure=True),
    case("backup key --force --data-dir da --passphrase-file passphrase",
         "offline.recovery.back_up_directory", data_dir=Path("da"), passphrase=PASSPHRASE),
    case(f"backup new --cluster {CLUSTER} --credentials operator.json",
         "cli.upkeep.backup.find_peers", {"$GAIA_CREDENTIALS": "operator.json"},
         addresses=[CLUSTER]),
    case("backup . --keep 7 --keep-days 9 --also a --also b --data-dir da",
         "cli.upkeep.backup._tidy", keep=(7, 9), also=[Path("a"), Path("b")]),
    case("restore key --data-dir da --node-id no --peer-listen 127.0.0.1:7 --tls tl"
         " --passphrase-file passphrase", "offline.recovery.restore_directory", data_dir=Path("da"),
         node_id="no", peer_address="127.0.0.1:7", tls=Path("tl"), passphrase=PASSPHRASE),
    case("restore key --engine en --engine-credentials ec --cell ce --force --tls tl --json",
         "cli.upkeep.backup._restore_cell",
         within("target", engine="en", credentials="ec", cell="ce", force=True), tls=Path("tl"),
         json_output=True),
    case("restore key --check --passphrase-file passphrase", "offline.recovery.verify_backup",
         passphrase=PASSPHRASE),
    case("restore key --drill --json", "cli.upkeep.backup._try", json_output=True),
    case("restore key --copies-to co", "cli.upkeep.backup._unpack", target=Path("co")),
    case("repair 2/167 --data-dir da --yes --force", "offline.repair.repair_directory",
         path=Path("da"), write=True, force=repair._warn),
    case(f"doctor --cluster {CLUSTER} --data-dir da --backups ba --passphrase-file passphrase"
         " --nats-config na --pages https://pages.example --timeout 7 --credentials operator.json",
         "cli.upkeep.doctor._check_all",
         within("files", data_dir=Path("da"), backups=Path("ba"), passphrase=PASSPHRASE,
                nats_config=Path("na")) | {"$GAIA_CREDENTIALS": "operator.json"},
         addresses=[CLUSTER], pages="https://pages.example", timeout_s=7),
    case(f"call Se/Me da --cluster {CLUSTER} --timeout 7 --count 3 --field fi --school sc"
         " --credentials operator.json --encoding en", "cli.call.command._ask_peer",
         {"$GAIA_CREDENTIALS": "operator.json", "$school": "sc"}, cluster=CLUSTER, timeout_s=7,
         count=3, field="fi", encoding="en"),
    case("conformance --worker 'sh wo' --subscriber 'sh su' --sender 'sh se' --only a --only b"
         " --balanced --transport grpcio", "testing._conformance._run.run_test",
         within("programs.0", role="worker", command="sh wo")
         | within("programs.1", role="subscriber", command="sh su")
         | within("programs.2", role="sender", command="sh se") | TRANSPORT,
         faults=["a", "b"], balanced=True),
    *(case(f"conformance --worker sh --only a --{fault}", "testing._conformance._run.run_test",
           faults=["a", fault], balanced=False) for fault in OPTIONAL_FAULTS),
    case(f"{ROSTER} --ids id --teacher-role a --teacher-role b --date 1970-01-02 --delta",
         "cli.schools.roster_import.read_export", now_ms=86_400_000, id_column="id",
         teacher_roles=["a", "b"], delta=True),
    case(f"{ROSTER} --encoding en", "cli.schools.roster_import.read_export", encoding="en"),
    case("sets import cl fi --encoding en", "cli.schools.sets._read", encoding="en"),
    case(f"{ROSTER} --max-removed 7% --no-prefix-ids --school sc --credentials operator.json",
         "cli.schools.roster_import._import",
         within("policy", max_removed_percent=7, prefix_ids=False)
         | {"$GAIA_CREDENTIALS": "operator.json", "$school": "sc"}, cluster=CLUSTER),
    *one_flag_each(ROSTER, "cli.schools.roster_import._import", yes="yes", force="policy.force",
                   delete_missing="policy.delete_missing", same_people="policy.same_people"),
    case("sets import cl fi --columns question,right --key letter --no-header --pick 1",
         "cli.schools.sets._read",
         within("reading", columns=["question", "right"], key="letter", header=False),
         as_bank=True),
    case(f"sets import cl set.csv --title ti --cluster {CLUSTER} --school sc"
         " --credentials operator.json", "cli.schools.sets.ask",
         within("request", title="ti", classroom_id="cl")
         | {"$GAIA_CREDENTIALS": "operator.json", "$school": "sc"}, cluster=CLUSTER),
    case(f"schools move sc --to ce --cluster {CLUSTER} --credentials operator.json",
         "cli.schools.commands.with_client", {"$GAIA_CREDENTIALS": "operator.json"},
         cluster=CLUSTER),
    case(f"peers invite --cluster {CLUSTER} --credentials operator.json", "cli.peers._find_leader",
         {"$GAIA_CREDENTIALS": "operator.json"}, cluster=CLUSTER),
]
# fmt: on
FILES = {
    "key": "dummy",
    "passphrase": PASSPHRASE.decode(),
    "operator.json": '{"addresses": ["127.0.0.1:4"]}',
    "log.csv": "student_id,app_name,metric_type,event_time_ms,value\ns,a,hint,1788000000000,1\n",
    "set.csv": "question,right\nWhat is 1 + 1?,2\n",
}
SKIPPED = (
    "cli.local_cluster.LocalCluster.claim",
    "cli.local_room.turn_on_joining",
    "cli.up._start",
    "cli.workers.local.LocalGrader.start",
    "cli.schools.roster_import.read_export",
    "cli.upkeep.backup._print_result",
    "cli.workers.evaluate.read_marks",
    "offline.recovery.back_up_directory",
)
"""Work that comes before some targets."""
FORBIDDEN = ("cli.demo._run_class", "cli.replay._replay", "cli.workers.running.run_grader")
"""Work that an ignored option would start."""


class Reached(BaseException):
    """Ends the command, with what its target has got."""


def pick(found, path):
    for step in path.split("."):
        if isinstance(found, dict):
            found = found[step]
        else:
            found = found[int(step)] if step.isdigit() else getattr(found, step)
    return found


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.target} {case.line[-30:]}")
def test_each_option_reaches_the_code_that_does_the_work(case, tmp_path, monkeypatch):
    signature = inspect.signature(pkgutil.resolve_name(f"gaia_grpc.{case.target}"))

    def stop(*arguments, **options):
        bound = signature.bind(*arguments, **options)
        bound.apply_defaults()
        variables = {f"${name}": os.environ.get(name) for name in VARIABLES}
        raise Reached({**bound.arguments, **variables, "$school": SCHOOL.get()})

    monkeypatch.chdir(tmp_path)
    for name, text in FILES.items():
        Path(name).write_text(text)
    for name in VARIABLES:
        monkeypatch.delenv(name, raising=False)
    for name in SKIPPED:
        replace_everywhere(monkeypatch, f"gaia_grpc.{name}", lambda *_, **__: "skipped")
    for name in FORBIDDEN:
        replace_everywhere(
            monkeypatch, f"gaia_grpc.{name}", lambda *_, **__: pytest.fail("the wrong work")
        )
    replace_everywhere(monkeypatch, f"gaia_grpc.{case.target}", stop)
    with pytest.raises(Reached) as reached:
        run(shlex.split(case.line))
    assert {path: pick(reached.value.args[0], path) for path in case.expected} == case.expected
