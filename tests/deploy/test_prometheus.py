"""Prometheus accepts its files, and the rules fire when docs/reference/prometheus.md says so."""

import json
import os
import re
import shutil
import subprocess

import pytest

from tests.deploy.readers import DEPLOY, ROOT, find_program

pytestmark = pytest.mark.slow

RULES = DEPLOY / "prometheus/gaia.rules.yml"
NORTH, SOUTH = 'job="gaia-north",instance="a"', 'job="gaia-south",instance="b"'
POD = 'job="kubernetes-pods",app="gaia",instance="a"'
OTHER_POD = 'job="kubernetes-pods",app="shop",instance="z"'
ALWAYS, GOES, FALLS = "1+0x130", "1 1 stale", "1 1 0+0x130"
HANDLED = f'grpc_server_handled_total{{{NORTH},grpc_method="M",grpc_code="INTERNAL"}}'


def peer(labels, up=ALWAYS, writable=ALWAYS):
    return {f"up{{{labels}}}": up, f"gaia_writable{{{labels}}}": writable}


def files(labels, open_files):
    return {
        f"process_open_fds{{{labels}}}": f"{open_files}+0x20",
        f"process_max_fds{{{labels}}}": "100+0x20",
    }


def backup(*values):
    """The time of the last backup at each peer of a cluster. A test begins at the time 0."""
    name = 'gaia_backup_last_success_timestamp_seconds{{job="gaia-north",instance="{}"}}'
    return peer(NORTH) | {name.format(at): each for at, each in enumerate(values)}


def pages(success, days_left):
    labels = '{job="pages",app="gaia-web",instance="u"}'
    ends = f"{days_left * 86_400}+0x130"
    return peer(NORTH) | {
        f"probe_success{labels}": success,
        f"probe_ssl_earliest_cert_expiry{labels}": ends,
    }


def member(reachable, storing, catching_up="0+0x130"):
    return peer(NORTH) | {
        f'gaia_raft_member_catching_up{{{NORTH},member="n3"}}': catching_up,
        f'gaia_raft_member_reachable{{{NORTH},member="n3"}}': reachable,
        f'gaia_raft_member_storing{{{NORTH},member="n3"}}': storing,
    }


def mode(name, values=ALWAYS):
    return peer(NORTH) | {f"{name}{{{NORTH}}}": values}


def levels(cluster, software):
    values = {"writable": 1, "feature_level": cluster, "software_feature_level": software}
    return {f"gaia_{name}{{{NORTH}}}": f"{each}+0x1500" for name, each in values.items()}


def hours_ago(hours):
    return f"{-hours * 3_600}+0x130"


BACKUP_OLD = ["GaiaBackupOld gaia-north"]
NEVER = hours_ago(500_000)
"""The metric is 0 then, which is as long ago."""
# Series with a value for each minute, a minute, and the alerts that fire then as "NAME JOB".
CASES = {
    "all is well": (peer(NORTH) | peer(SOUTH), 10, []),
    "no cluster is known": ({'up{job="shop"}': ALWAYS}, 10, ["GaiaNoWrites "]),
    "no majority": (peer(NORTH, writable=FALLS) | peer(SOUTH), 10, ["GaiaNoWrites gaia-north"]),
    "one peer of two is down": (
        peer(NORTH, FALLS, GOES) | peer('job="gaia-north",instance="c"'),
        10,
        ["GaiaPeerDown gaia-north"],
    ),
    "the only cluster is down for hours": (
        peer(NORTH, FALLS, GOES),
        120,
        ["GaiaNoWrites gaia-north", "GaiaPeerDown gaia-north"],
    ),
    "one of two clusters is down for hours": (
        peer(NORTH, FALLS, GOES) | peer(SOUTH),
        120,
        ["GaiaNoWrites gaia-north", "GaiaPeerDown gaia-north"],
    ),
    "the pods of one cluster are gone": (
        peer(NORTH, GOES, GOES) | peer(SOUTH),
        10,
        ["GaiaNoWrites gaia-north"],
    ),
    "a cluster was removed long ago": (peer(NORTH, GOES, GOES) | peer(SOUTH), 120, []),
    "an annotated pod is down": (
        peer(POD, FALLS, GOES) | peer(POD.replace('"a"', '"c"')),
        10,
        ["GaiaPeerDown kubernetes-pods"],
    ),
    "an annotated pod has few descriptors": (
        peer(POD) | files(POD, 90),
        10,
        ["GaiaFewDescriptors kubernetes-pods"],
    ),
    "other pods are in trouble": (
        peer(POD) | files(POD, 10) | files(OTHER_POD, 90) | {f"up{{{OTHER_POD}}}": FALLS},
        10,
        [],
    ),
    "the first errors of a method": (
        peer(NORTH)
        | {HANDLED: "_ _ _ 40+0x9", f"gaia_internal_errors_total{{{NORTH}}}": "0 0 0 40+0x9"},
        6,
        ["GaiaInternalErrors gaia-north"],
    ),
    "tasks are held, and tried again at a scrape": (
        mode("gaia_tasks_held", "1 1 1 0 1+0x9"),
        6,
        ["GaiaTasksHeld gaia-north"],
    ),
    "a deployment holds tasks briefly": (mode("gaia_tasks_held", "9 9 0+0x9"), 6, []),
    "a member stores nothing": (member(ALWAYS, FALLS), 3, ["GaiaPeerStoresNothing gaia-north"]),
    "a member is catching up": (member(ALWAYS, FALLS, "0 0 1+0x130"), 16, []),
    "it takes too long": (
        member(ALWAYS, FALLS, "0 0 1+0x130"),
        19,
        ["GaiaPeerStoresNothing gaia-north"],
    ),
    "a snapshot does not fit": (
        peer(NORTH) | {f"gaia_own_snapshot_does_not_fit{{{NORTH}}}": "0 0 1"},
        2,
        ["GaiaSnapshotDoesNotFit gaia-north"],
    ),
    "a lost member gives one alert": (member(FALLS, FALLS), 3, ["GaiaPeerUnreachable gaia-north"]),
    "a disk hangs, and the first write comes after a minute": (
        peer(NORTH) | {f"gaia_log_write_stalled_seconds{{{NORTH}}}": "0 0 60"},
        2,
        ["GaiaDiskHangs gaia-north"],
    ),
    "a table is nearly full": (
        peer(NORTH)
        | {
            f'gaia_table_used_bytes{{{NORTH},setting="task.max_mib"}}': "80+0x20",
            f'gaia_table_used_bytes{{{NORTH},setting="request.max_mib"}}': "79+0x20",
            f'gaia_table_max_bytes{{{NORTH},setting="task.max_mib"}}': "100+0x20",
            f'gaia_table_max_bytes{{{NORTH},setting="request.max_mib"}}': "100+0x20",
        },
        10,
        ["GaiaTableNearlyFull gaia-north"],
    ),
    "unmarked answers fill their table in one of two clusters": (
        peer(NORTH)
        | peer(SOUTH)
        | {
            f"gaia_answers_unevictable_bytes{{{NORTH}}}": "80+0x20",
            f"gaia_answers_unevictable_bytes{{{SOUTH}}}": "79+0x20",
            f'gaia_table_max_bytes{{{NORTH},setting="answer.max_mib"}}': "100+0x20",
            f'gaia_table_max_bytes{{{NORTH},setting="task.max_mib"}}': "900+0x20",
            f'gaia_table_max_bytes{{{SOUTH},setting="answer.max_mib"}}': "100+0x20",
        },
        10,
        ["GaiaAnswersNearlyRefused gaia-north"],
    ),
    "the keys of evicted tasks near their bound in one of two clusters": (
        peer(NORTH)
        | peer(SOUTH)
        | {
            f"gaia_task_evicted_keys_ratio{{{NORTH}}}": "0.8+0x20",
            f"gaia_task_evicted_keys_ratio{{{SOUTH}}}": "0.79+0x20",
        },
        10,
        ["GaiaTaskKeysNearlyRefused gaia-north"],
    ),
    "a provider refuses, and a budget is nearly or wholly spent": (
        peer(NORTH)
        | {
            f'gaia_operational_alerts{{{NORTH},pattern="limit_paused"}}': ALWAYS,
            f'gaia_operational_alerts{{{NORTH},pattern="budget_spent"}}': ALWAYS,
            f'gaia_budget_spent{{{NORTH},account="oak"}}': "19+0x20",
            f'gaia_budget_spent{{{NORTH},account="elm"}}': "17+0x20",
            f'gaia_budget_cap{{{NORTH},account="oak"}}': "20+0x20",
            f'gaia_budget_cap{{{NORTH},account="elm"}}': "20+0x20",
        },
        10,
        [f"Gaia{name} gaia-north" for name in ("LimitPaused", "BudgetLow", "BudgetSpent")],
    ),
    "a flood goes on": (
        mode("gaia_calls_dropped_total", "0+600x9"),
        5,
        ["GaiaDropsCalls gaia-north"],
    ),
    "a burst was partly refused": (mode("gaia_calls_dropped_total", "0 0 0 9000+0x9"), 5, []),
    "timers are held for a short repair": (mode("gaia_timers_held"), 14, []),
    "timers stay held": (mode("gaia_timers_held"), 16, ["GaiaTimersHeld gaia-north"]),
    "an erasure succeeds at its second attempt": (mode("gaia_erasure_failed", "1 1 0+0x9"), 6, []),
    "erasures fail": (mode("gaia_erasure_failed"), 6, ["GaiaErasureFailed gaia-north"]),
    "the audit log is not written": (
        mode("gaia_audit_failing") | mode("gaia_audit_dropped_records_total", "0+5x9"),
        3,
        ["GaiaAuditNotWritten gaia-north"],
    ),
    "audit records were dropped between two scrapes": (
        mode("gaia_audit_failing", "0+0x9") | mode("gaia_audit_dropped_records_total", "0 5+0x9"),
        9,
        ["GaiaAuditNotWritten gaia-north"],
    ),
    "an upgrade is on trial": (levels(32, 33), 1_400, []),
    "an upgrade is not finished": (levels(32, 33), 1_450, ["GaiaFeatureLevelPinned gaia-north"]),
    "an upgrade is finished": (levels(33, 33), 1_450, []),
    "log time has skipped": (
        peer(NORTH) | {f'gaia_operational_alerts{{{NORTH},pattern="clock_skipped"}}': ALWAYS},
        10,
        ["GaiaClockSkipped gaia-north"],
    ),
    "a backup is missed": (backup(hours_ago(37), hours_ago(60)), 70, BACKUP_OLD),
    "there never was a backup": (backup(NEVER, NEVER), 70, BACKUP_OLD),
    "a missed backup is made up for": (backup(f"{-48 * 3_600}+0x30 1800+0x99"), 70, []),
    "only one peer knows of the backup": (backup(NEVER, hours_ago(30)), 70, []),
    "the peer has forgotten the backup": (backup("-60 -60 -1800000000+0x130"), 70, []),
    "a backup is dated in the future": (backup(hours_ago(-8_000), hours_ago(40)), 70, BACKUP_OLD),
    "the clock is right again": (backup("9999999 9999999 120+0x130"), 70, []),
    "their certificate is about to be renewed": (pages(ALWAYS, 14), 70, []),
    "the pages are down": (pages(FALLS, 31), 10, ["GaiaPagesDown pages"]),
    "their certificate ends": (pages(ALWAYS, 9), 70, ["GaiaPagesCertificateExpires pages"]),
    "later errors give one alert": (
        peer(NORTH) | {HANDLED: "1 1 2+0x9", f"gaia_internal_errors_total{{{NORTH}}}": "1 1 2+0x9"},
        6,
        ["GaiaInternalErrors gaia-north"],
    ),
}


def promtool(*words):
    program = find_program("promtool", "Debian: apt install prometheus")
    done = subprocess.run([program, *words], capture_output=True, text=True, check=False)
    if "field kubernetes_sd_configs not found" in done.stderr:
        pytest.skip("this Prometheus, like Debian's, is built without discovery for Kubernetes")
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("name", ["prometheus.yml", "local.yml", "kubernetes.yml"])
def test_prometheus_accepts_the_configuration(name, tmp_path):
    shutil.copytree(DEPLOY / "prometheus", tmp_path, dirs_exist_ok=True)
    (tmp_path / "gaia-token").touch()
    promtool("check", "config", tmp_path / name)


@pytest.mark.parametrize("takes_hours", [False, True])
def test_each_trouble_raises_its_alerts_once_and_no_others(tmp_path, takes_hours):
    # Evaluating all rules in each minute of a whole day would be most of the time.
    step = 10 if takes_hours and not os.environ.get("GAIA_LONG") else 1
    tests = []
    for title, (series, minute, alerts) in CASES.items():
        if (minute > 180) != takes_hours:
            continue
        assert minute % step == 0, "between two evaluations, no alert would be found"
        firing = [
            {"labels": f'{{alertname="{name}",job="{job}"}}'.replace(',job=""', ""), "value": 1}
            for name, job in (each.split(" ") for each in alerts)
        ]
        query = 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        check = {"expr": query, "eval_time": f"{minute}m", "exp_samples": firing}
        inputs = [{"series": name, "values": values} for name, values in series.items()]
        tests.append(
            {"name": title, "interval": "1m", "input_series": inputs, "promql_expr_test": [check]}
        )
    assert tests
    file = tmp_path / "tests.yml"
    file.write_text(
        json.dumps({"rule_files": [str(RULES)], "evaluation_interval": f"{step}m", "tests": tests})
    )
    promtool("test", "rules", file)


def test_prometheus_accepts_each_query_of_the_dashboard(tmp_path):
    found = re.findall(r'"expr": (".*")', (DEPLOY / "grafana/gaia.json").read_text())
    assert len(found) > 10
    queries = [re.sub(r"\$__\w+", "5m", json.loads(each)) for each in found]
    rules = [{"record": f"query:{at}", "expr": query} for at, query in enumerate(queries)]
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
    promtool("check", "rules", tmp_path / "rules.yml")


def test_the_dashboard_does_not_count_the_end_of_a_watch_as_a_failure(tmp_path):
    panels = json.loads((DEPLOY / "grafana/gaia.json").read_text())["panels"]
    [[target]] = [each["targets"] for each in panels if each["title"] == "Calls that fail"]
    query = target["expr"].replace("$job", "gaia-north").replace("$__rate_interval", "5m")
    inputs = [
        {"series": HANDLED.replace("INTERNAL", code), "values": "0+60x10"}
        for code in ("OK", "CANCELLED", "UNAVAILABLE")
    ]
    shown = [{"labels": '{grpc_code="UNAVAILABLE"}', "value": 1}]
    check = {"expr": query, "eval_time": "10m", "exp_samples": shown}
    test = {"interval": "1m", "input_series": inputs, "promql_expr_test": [check]}
    (tmp_path / "tests.yml").write_text(json.dumps({"tests": [test]}))
    promtool("test", "rules", tmp_path / "tests.yml")


@pytest.mark.parametrize(
    ("title", "metric", "shown"),
    [
        ("Completed tasks by type", "completed_total", 1),
        ("Failed attempts by type", "attempts_failed_total", 1),
        ("Tasks that failed for good, by type", "dead_lettered_total", 1),
        ("Cost an hour by type", "cost_total", 3600),
        ("Time in the queue by type", "queue_seconds_bucket", 5),
        ("Time at work by type", "work_seconds_bucket", 5),
    ],
)
def test_the_dashboard_counts_a_type_once_for_all_peers(tmp_path, title, metric, shown):
    panels = json.loads((DEPLOY / "grafana/gaia.json").read_text())["panels"]
    [target] = [each["targets"][0] for each in panels if each["title"] == title]
    query = target["expr"].replace("$job", "gaia").replace("$__rate_interval", "5m")
    name = f'gaia_task_type_{metric}{{job="gaia",type="mark"'
    inputs = [
        {"series": f'{name},instance="{peer}"{bucket}}}', "values": "0+60x10"}
        for peer in "abc"
        for bucket in ((',le="10"', ',le="+Inf"') if metric.endswith("bucket") else ("",))
    ]
    samples = [{"labels": '{type="mark"}', "value": shown}]
    check = {"expr": query, "eval_time": "10m", "exp_samples": samples}
    test = {"interval": "1m", "input_series": inputs, "promql_expr_test": [check]}
    (tmp_path / "tests.yml").write_text(json.dumps({"tests": [test]}))
    promtool("test", "rules", tmp_path / "tests.yml")


def test_the_manual_lists_each_rule():
    page = (ROOT / "docs/reference/prometheus.md").read_text()
    listed = re.findall(r"^\| `(Gaia\w+)`", page, re.M)
    assert sorted(listed) == sorted(re.findall(r"alert: (\w+)", RULES.read_text()))
