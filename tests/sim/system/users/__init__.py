"""The programs that use a simulated cluster. Each checks its responses against what it knows.

drawn.py        the table of users, and their chances
scenario.py     runs the short scenarios of tasks.py, workers.py, locks.py, metrics.py,
                classes.py, access.py and backups.py in every seed
notes.py        single writes with short deadlines, and reads at every peer
subscribers.py  alert streams and watches that last for a whole run
lock_turns.py   callers who take turns with a lock
overload.py     more metrics than a peer can take
eviction.py     small bounds and erased files, in the last part of a run
raw.py          single attempts at a chosen peer
routes.py       the same in a RunBatch or on StreamCalls
mirrors.py      changes records, and keeps a copy of them by each kind of stream
stubs.py        a client without the SDK, whose retries overlap

Every seed checks each guarantee of docs/background/guarantees.md. Secure seeds add tokens and
rights.
"""
