"""Measures speed and memory for `make bench`, on real peers with fsync.

__main__.py         the options, and the table of results
run.py              all cases by name, their order, and the report
load.py             calls a function again and again, and measures each call
bed.py              a new cluster with a client; CPU, log bytes and memory for each operation
interpreter.py      whether this Python was built with optimisations
figures.py          `Figure`, a measured value with its targets; CPU and memory of processes

queue.py            tasks: enqueue, claim and complete, one by one and in batches
workers.py          many workers on one queue; the SDK's `Worker`; the embedded grader; locks
depth.py            a queue of 100,000 or 1,000,000 pending tasks
dialog.py           a chat: log entries of a turn, and turn 2,000 beside turn 10
controls.py         streamed output; other writes during a bulk cancellation
coordination.py     registering a session; applying an entry on every peer
stream.py           metrics in large calls, aggregates, and a teacher's live view
ingest.py           metrics in small calls, in streams and through the SDK
metric_ages.py      how old the metrics of such devices are when they are stored
machine_speed.py    how fast the machine is while a case runs
devices.py          metrics from devices with a connection each
simulated.py        such a device that costs little
overload.py         up to three times the batches that the peers can store
fixed_rate.py       its devices, which never slow down
floods.py           floods of plain calls, beside probes, a worker and a reader
frames.py           their callers, which send ready-made HTTP/2 frames
windows.py          metrics of up to 100,000 students; memory of a full school and of a term
results.py          the memory of a school's results in sets
alerts.py           alerts: delay, deliveries, slow subscribers, detection
mixed.py            tasks, metrics and alerts at the same time
scenarios.py        five classes that send at a fixed rate
cells.py            several clusters at the same time, on both engines
steady.py           memory at 2,000 requests a second
monitoring.py       the price of /metrics and traces
apply.py            the most expensive log entries that the limits admit
snapshots.py        writes during a snapshot, and a start from it
failover.py         the pause in writes after the leader is killed, stopped or paused
outage.py           the recovery of a busy client after seconds without a quorum
profile.py          the share of each part of the code in the leader's CPU time
echo.py             a bare gRPC server, to compare with
web/                web pages and browsers, through `gaia web`
others/             etcd, JetStream, Celery, DBOS and Temporal in the same run; the price of lines
"""
