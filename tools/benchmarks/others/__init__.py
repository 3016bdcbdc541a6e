"""Compares GAIA with what users could take instead, on this machine and in one run.

compare.py      the rounds, and the table of medians and ratios
system.py       one running system that is measured
steps.py        the measurement of tasks with three steps
turns.py        the measurement of turns of chats
install.py      fetches the programs and libraries that are missing, without changing the system

own.py          GAIA through its SDK and through stubs, and a bare gRPC server
etcd.py         three members of etcd
jetstream.py    three NATS servers with a replicated stream
celery.py       Celery with one Redis server, which is not replicated
celery_app.py   its task
dbos.py         DBOS with one PostgreSQL server, which is not replicated
dbos_app.py     its caller and worker
dbos_chat.py    the same for chats
postgres.py     its server
temporal.py     Temporal's development server with one SQLite file, which is not replicated
temporal_app.py its caller and worker
lines.py        the price of many lines of tasks, beside few
"""
