"""Prints the CPU time to take a skip back: `python -m tests.state.measure_correction [TASKS]`."""

import gc
import sys
import time

from tests.state.harness import Log

DAY = 86_400_000


def main(tasks):
    log = Log()
    spec = {"task_type": "grade", "affinity": "general", "payload": bytes(100)}
    for _ in range(tasks // 1_000):
        log.do(enqueue_tasks={"tasks": [spec] * 1_000})
        log.entries.clear()
    for to_ms in (log.now_ms + 100 * DAY, log.now_ms):
        log.do(catch_up={"to_ms": to_ms, "clocks": 2, "agreed": True})
    gc.freeze()  # as in a peer
    begin_s = time.process_time()
    log.do(take_back_skips={})
    print(f"{tasks:,} tasks: {time.process_time() - begin_s:.1f} s")


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 200_000)
