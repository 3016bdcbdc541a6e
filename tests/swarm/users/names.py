"""Names and values that the requests of several areas share."""

from tests.swarm.choices import LAST_MS, MAX64, TIMES, Choices


class Names(Choices):
    def __init__(self, plan, log):
        super().__init__(plan.seed)
        self.plan, self.log = plan, log

    def task_type(self):
        return self.pick("type", ("a", "a", "b", "c"), ("a" * 128, "gaia.grade", "gaia.regrade"))

    def student_id(self, classroom_id=""):
        if classroom_id.startswith("own:") or (self.own_classes and self.draw.random() < 0.2):
            query = {"classroom_id": classroom_id or self.one(self.own_classes)}
            return self.one(self.log.ask(get_classroom=query).classroom.student_ids, "s1")
        return self.pick(
            "student", ("s1", "s2", "s3", "s4", "s5"), ("s é@x", "s" + "é" * 127, "t1")
        )

    def classroom_id(self):
        if self.own_classes and self.draw.random() < 0.5:
            return self.one(self.own_classes[-2:])
        usual = self.draw.random() < 0.7
        return "c1" if usual else self.pick("classroom", ("c1", "c2"), ("c é", "c" + "é" * 127))

    def teacher_id(self):
        return self.pick("teacher", ("t1", "t1", "t2", "t3"), ("t é", "s1"))

    def app_name(self):
        return self.pick("app", ("math", "math", "gaia", "read"), ("é" * 128,))

    def timeline_id(self):
        return self.pick("timeline", ("x", "y")) if self.rarely("timelines") else ""

    def account(self):
        return self.pick("account", ("acc", "acc", "default", "k1"))

    def limit_name(self):
        return self.pick("limit", ("l1", "l2"))

    def affinity(self):
        return self.pick("affinity", ("general", "x", "y"))

    def school_id(self):
        return self.pick("school", ("k1", "k2"))

    def moment(self, key):
        offset_ms = self.pick(key, (0, *TIMES)) * self.one((-1, -1, 1))
        return (
            self.pick(key + "!", (None,), (0, 1, LAST_MS, MAX64))
            or self.log.machine.elapsed_ms + offset_ms
        )

    def usage(self):
        return {
            "input_tokens": self.pick("input", (0, 1, 50, 1_000), (10**9,)),
            "output_tokens": self.pick("output", (0, 1, 50, 1_000), (10**9,)),
            "cost_micros": self.pick("cost", (0, 1, 50, 1_000), (10**12,)),
        }
