"""Removes the steps that a fault does not need."""

import time


def shrink(steps, run, cpu_s):
    """Returns few of the steps that still fail. It gives up after so much CPU time.

    `run` takes steps, and returns those up to the fault, or None if they don't fail.
    """
    end_s = time.process_time() + cpu_s
    size = max(len(steps) // 2, 1)
    while steps and time.process_time() < end_s:
        count = end = len(steps)
        while end > 0 and time.process_time() < end_s:
            start = max(end - size, 0)
            if (shorter := run(steps[:start] + steps[end:])) is not None:
                steps = shorter
            end = min(start, len(steps))
        if size == 1 and len(steps) == count:
            break
        size = max(min(size, len(steps)) // 2, 1)
    return steps
