"""Apps publish metrics."""

import zlib

from gaia_grpc.state.detector.severity import USUAL_RATE
from tests.swarm.choices import LAST_MS, MAX64, TIMES, D, H, S
from tests.swarm.users.names import Names

METRIC_TYPES = (
    "error", "error", "wrong", "errors", "correct", "correct", "completion", "accuracy", "hint",
    "help", "keypress", "backspace", "correction", "response_time", "idle", "hesitation", "blur",
    "attempts", "rapid_repeat", "Error", "score", "bad type",
)  # fmt: skip


class Metrics(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.sequences, self.batches = {}, []

    def has_endless_episodes(self):
        """Returns whether an exit threshold is so low that a silent student stays above it.

        A replayed timeline then evaluates each 5 s of a gap.
        Each entry is bounded, but a gap of years would look like an endless loop.
        """
        names = (f"detector.{each}_exit" for each in ("low", "medium", "high", "critical"))
        return min(map(self.log.setting_number, names)) <= USUAL_RATE

    def batch(self):
        if self.batches and self.rarely("resend"):
            return self.one(self.batches[-6:])
        classroom_id = self.classroom_id() if self.mostly("in class") else ""
        student_id, timeline_id = self.student_id(classroom_id), self.timeline_id()
        if timeline_id and self.has_endless_episodes():
            timeline_id = ""
        if self.mostly("own class") and classroom_id in ("c1", "c2"):
            classroom_id = "c2" if student_id == "s5" else "c1"
        now_ms = self.log.wall_ms
        if self.rarely("wrong clock"):
            now_ms = self.pick("clock", (now_ms - H, now_ms + D, 5_000), (1, LAST_MS))

        def when():
            if not self.may("late", (0, 0.1, 0.5, 1)):
                return 0
            age_ms = self.pick("age of metric", (-59 * S, -S, 0, *TIMES), (now_ms - 1, -H))
            return min(max(now_ms - self.draw.randint(*sorted((0, age_ms))), 1), LAST_MS)

        def metric():
            value = 1.0
            if self.may("values", (0, 0, 0.2, 0.9)):
                value = self.pick(
                    "value", (0, 0.5, 0.1, 2, 40, 95, 1_500, 31_000, -1), (9e9, -9e9, 1e-6, 1e-9)
                )
            return {
                "metric_type": self.pick("metric", METRIC_TYPES),
                "value": value,
                "event_time_ms": when(),
            }

        most = self.pick("metrics", (1, 1, 3, 8, 25), (1_500,) if self.draw.random() < 0.05 else ())
        batch = {
            "student_id": student_id,
            "classroom_id": classroom_id,
            "app_name": self.app_name(),
            "timeline_id": timeline_id,
            "sent_at_ms": now_ms if self.mostly("sent_at") else 0,
            "metrics": self.some(metric, most),
        }
        if self.may("errors", (0, 0.2, 0.6)):
            batch["metrics"] += [{"metric_type": "error", "value": 1}] * self.draw.randint(1, 3)
        if self.rarely("omissions"):
            batch["omissions"] = self.some(
                lambda: {
                    "metric_type": self.one((metric()["metric_type"].replace(" ", ""), "")),
                    "event_time_ms": when(),
                    "count": self.pick("omitted", (1, 5, 300), (10**9,)),
                    "reason": self.one((1, 2, 3)),
                }
            )
            if self.may("only omissions"):
                batch["metrics"] = []
        if self.may("events"):
            batch["event_id"] = self.fresh("e")
            if self.may("accounts"):
                batch["account_id"] = f"{self.one('ab')}:{student_id}"[:128]
        else:
            source_id = "d" + str(zlib.crc32(student_id.encode()) % 7)
            epoch, sequence = self.sequences.get(source_id, (1, 0))
            if self.may("spools"):
                batch["spooled"] = True
            if self.rarely("epochs"):
                epoch, sequence = self.pick("epoch", (None,), (MAX64,)) or min(epoch + 1, MAX64), 0
            step = self.pick("gap", (-3, 2, 5, 2_000), (MAX64,)) if self.rarely("gaps") else 1
            sequence = min(max(sequence + step, 1), MAX64)
            self.sequences[source_id] = epoch, sequence
            batch |= {"source_id": source_id, "source_epoch": epoch, "sequence": sequence}
        self.batches = [*self.batches[-6:], batch]
        return batch

    def PublishMetrics(self):
        return "PublishMetrics", {
            "batches": self.some(self.batch, self.pick("batches", (1, 1, 2, 5)))
        }
