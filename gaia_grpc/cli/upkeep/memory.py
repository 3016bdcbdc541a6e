"""Checks how full the tables of the state are, and whether their bounds fit the peers."""

from collections.abc import Iterator, Sequence

from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.cli.upkeep.peers import Living
from gaia_grpc.common.memory_plan import MIB, WARNING_PERCENT, memory_needed
from gaia_grpc.errors import GaiaError

Tables = Sequence[cluster_pb2.TableMemory]

OLD_RETENTIONS = {
    ("answer.retention", "7d"): "written answers are deleted after 7d, so a weekly class loses "
    "last week's texts",
    ("lesson.retention", "120d"): "scores and lessons are deleted after 120d, which is less than "
    "a semester",
}
AT_THE_BOUND = {
    "answer.max_mib": "marked answers to sets are deleted early, then new answers are refused",
    "metrics.max_history_mib": "the oldest past windows are dropped",
    "metrics.max_window_mib": "metrics that the detector does not need count as missing",
    "request.max_mib": "writes with a request_id are refused",
    "task.max_mib": "finished tasks are dropped before task.retention, then new tasks are refused",
}
RECENT_EVICTION_S = 86_400
EVICTIONS = {
    "output": "deleted the output of failed attempts",
    "payload": "deleted payloads of completed tasks",
    "completed": "deleted completed tasks with their results",
    "cancelled": "deleted cancelled tasks",
    "failed": "deleted dead letters",
    "rejected_result": "rejected results that had no room",
}


def check_memory(addresses: Sequence[str], living: Living, timeout_s: float) -> Iterator[Finding]:
    request = cluster_pb2.GetSettingsRequest()
    by_type, cluster = task_pb2.GetQueueStatsRequest(by_type=True), ",".join(addresses)
    try:
        found = ask(cluster, lambda each: each.cluster.GetSettings, request, timeout_s)
        stats = ask(cluster, lambda each: each.tasks.GetQueueStats, by_type, timeout_s)
    except GaiaError as error:
        yield Finding("memory", True, f"not checked: {error.message}", warning=True)
        return
    yield from judge_memory(found.memory, living)
    yield from judge_evictions(stats.evictions)
    yield from _judge_keys(stats.evicted_keys_ratio)
    yield from judge_retention(found)


def judge_evictions(evictions: Sequence[task_pb2.TaskEvictions]) -> Iterator[Finding]:
    for each in evictions:
        if each.total and each.since_last.seconds < RECENT_EVICTION_S:
            is_task = each.kind in ("completed", "cancelled", "failed")
            settings = "task.max_mib or task.max_finished" if is_task else "task.max_mib"
            text = (
                f"a full queue has {EVICTIONS.get(each.kind, each.kind)} ({each.total:,} so far, "
                f"the last {each.since_last.seconds // 60} min ago): keep less, or raise {settings}"
            )
            yield Finding("evictions", True, text, warning=True)


def _judge_keys(ratio: float) -> Iterator[Finding]:
    percent = int(100 * ratio)
    text = f"the idempotency keys of evicted tasks take {percent} % of their half of task.max_mib"
    if percent >= WARNING_PERCENT:
        text += (
            ". Beyond 100 %, new tasks with a key are refused: shorten task.retention, or raise "
            "the bound with `gaia settings set task.max_mib=MIB`"
        )
    if ratio:
        yield Finding("evictions", True, text, warning=percent >= WARNING_PERCENT)


def judge_retention(found: cluster_pb2.GetSettingsResponse) -> Iterator[Finding]:
    """An upgrade keeps the old defaults of retention, which are short for a class."""
    has_answers = any(each.used_bytes for each in found.memory if each.setting == "answer.max_mib")
    for each in found.settings.settings:
        loss = OLD_RETENTIONS.get((each.name, each.value))
        if loss and has_answers and each.value != each.default_value:
            text = (
                f"{loss}. A new cluster keeps them for {each.default_value}. If your privacy "
                f"notice allows that, run `gaia settings set {each.name}={each.default_value}`"
            )
            yield Finding("retention", True, text, warning=True)


def judge_memory(tables: Tables, living: Living) -> list[Finding]:
    texts = [*_nearly_full(tables), *_too_large(tables, living)]
    if texts:
        return [Finding("memory", True, text, warning=True) for text in texts]
    fullest = max(tables, key=lambda table: table.used_bytes / table.max_bytes)
    return [Finding("memory", True, f"the fullest table uses {_usage(fullest)}")]


def _usage(table: cluster_pb2.TableMemory) -> str:
    return f"{table.used_bytes // MIB:,} of {table.max_bytes // MIB:,} MiB ({table.setting})"


def _nearly_full(tables: Tables) -> Iterator[str]:
    for table in tables:
        if 100 * table.used_bytes >= WARNING_PERCENT * table.max_bytes:
            effect = AT_THE_BOUND.get(table.setting, "data is dropped or refused")
            yield (
                f"a table uses {_usage(table)}. At the bound, {effect}: keep less, or raise it "
                f"with `gaia settings set {table.setting}=MIB`"
            )


def _too_large(tables: Tables, living: Living) -> Iterator[str]:
    """Each table must be able to reach its bound beside what the others hold now."""
    limits = [(each.resources.memory_limit_bytes, each.node_id) for each in living]
    limit_bytes, node_id = min((each for each in limits if each[0]), default=(0, ""))
    used_bytes = sum(table.used_bytes for table in tables)
    needs = {
        f"{table.setting}={table.max_bytes // MIB}": needed
        for table in tables
        if (needed := memory_needed(used_bytes + table.max_bytes - table.used_bytes)) > limit_bytes
    }
    if limit_bytes and needs:
        yield (
            f"{node_id} may use {limit_bytes // MIB:,} MiB, but needs up to "
            f"{max(needs.values()) // MIB:,} MiB with {', '.join(needs)}: give it more memory, or "
            "lower these settings (docs/operators/memory.md)"
        )
