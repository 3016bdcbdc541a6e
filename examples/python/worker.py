"""Runs four tasks at a time. After SIGTERM or Ctrl-C it finishes them, and ends its session."""

import os
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import grpc
from cluster import call
from gaia.session.v1 import session_pb2 as sessions
from gaia.task.v1 import task_pb2 as tasks


def handle(payload: bytes, ended: threading.Event) -> bytes:
    """Your work goes here. `ended` is set if the task is cancelled, or its claim is lost."""
    ended.wait(float(payload) / 1000)
    return b"slept " + payload


def run(task: tasks.Task) -> None:
    claim = {"session_id": me, "task_id": task.task_id, "claim_token": task.claim_token}
    try:
        result = handle(task.payload, running[task.claim_token])
        call("CompleteTask", tasks.CompleteTaskRequest(**claim, result=result))
    except Exception as error:
        # STALE_CLAIM refuses this too, and the pool drops that: the task is no longer ours.
        call("FailTask", tasks.FailTaskRequest(**claim, error=repr(error)[:1000]))
    finally:
        del running[task.claim_token]


def keep_alive() -> None:
    beat = sessions.HeartbeatRequest(session_id=me, register_again=True)
    try:
        while True:
            beat.claim_tokens[:] = list(running)
            for token in call("Heartbeat", beat).ended_claim_tokens:
                if ended := running.get(token):
                    ended.set()
            time.sleep(registered.heartbeat_interval_ms / 1000)
    finally:
        stopping.set()  # the session was removed


name = f"python-{uuid4()}"
new = sessions.RegisterSessionRequest(name=name, max_concurrent_tasks=4, request_id=name)
registered = call("RegisterSession", new)
me, stopping = registered.session.session_id, threading.Event()
running: dict[int, threading.Event] = {}
for number in (signal.SIGTERM, signal.SIGINT):  # the second one kills
    signal.signal(number, lambda got, _: (signal.signal(got, signal.SIG_DFL), stopping.set()))
threading.Thread(target=keep_alive, daemon=True).start()

wanted = tasks.ClaimTasksRequest(session_id=me, max_tasks=4, fail_over_budget=True)
wanted.task_types.append(os.getenv("GAIA_TASK_TYPE", "sleep"))
wanted.wait.seconds = 2
with ThreadPoolExecutor(4) as pool:
    while not stopping.is_set():
        wanted.request_id = str(uuid4())
        try:
            # The cluster grants only as many tasks as the session has room for.
            for task in call("ClaimTasks", wanted).tasks:
                running[task.claim_token] = threading.Event()
                pool.submit(run, task)
        except grpc.RpcError as refusal:
            print(refusal.details(), flush=True)
            time.sleep(1)  # the next heartbeat mends a degraded or failed session
call("DeregisterSession", sessions.DeregisterSessionRequest(session_id=me, request_id=str(uuid4())))
