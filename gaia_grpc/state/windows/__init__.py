"""The live metrics of each student in each app, as exact rolling windows.

    packing.py          checks a batch and packs it for the log
    sampling.py         leaves metrics out of a batch while a peer is overloaded
    timelines.py        holds all windows by timeline and classroom; drops idle ones
    student_window.py   one student in one app: its metrics and their figures
    room.py             keeps a window within its limits; what it drops counts as missing
    series.py           the metrics of one type, sorted by time
    spellings.py        types that mean the same to the detector
    omissions.py        missing metrics: measured, but never to come
    rolling.py          sums that move on with the clock, for the detector
    falls.py            falls of the accuracy, found as it comes in
    level.py            a student's long-run averages, for the detector
    aggregates.py       the figures of a window as the API returns them
    codec.py            windows in a snapshot
    columns.py          columns of integers in a snapshot

Ingress packs a batch. Once the batch is committed, `metrics/writer.py` adds it to the window.
Queries, `detector/` and `history/` read windows; none of them changes the metrics.
"""
