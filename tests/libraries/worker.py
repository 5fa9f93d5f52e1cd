"""The application of LibraryFaultsIT, in Python. Worker.java describes its arguments and files."""

import os
import signal
import sys
import threading
import time
from functools import partial
from pathlib import Path

import groupmembership

STEP_SECONDS = 0.1

directory, member, names = Path(sys.argv[1]), sys.argv[2], sys.argv[3].split(",")
journal = os.open(directory / "journal", os.O_WRONLY | os.O_APPEND)


def now_millis() -> int:
    return time.monotonic_ns() // 1_000_000


def record(at: int, state: str, work: str, token: int, began: int) -> None:
    os.write(journal, f"{at} {state} {member} {os.getpid()} {work} {token} {began}\n".encode())


def setting(work: str, name: str) -> int:
    try:
        return int((directory / f"{member}.{work}.{name}").read_text())
    except FileNotFoundError:
        return 0


def run(name: str, term: groupmembership.Term) -> None:
    work = f"shard-{term.shard}" if name == "shards" else name
    began = at = now_millis()
    while term.valid():
        timeout = setting(work, "fails")
        record(at, "failing" if timeout else "working", work, term.token, began)
        if timeout and at - began >= timeout:
            raise RuntimeError(f"{work} has failed")
        term.sleep(STEP_SECONDS)
        at = now_millis()
    stops_at = at + setting(work, "slow")
    while now_millis() < stops_at:
        record(now_millis(), "stopping", work, term.token, began)
        time.sleep(STEP_SECONDS)
    record(now_millis(), "stopped", work, term.token, began)


signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
holders = [
    groupmembership.Shards(partial(run, name))
    if name == "shards"
    else groupmembership.Lease(partial(run, name), job=f"lead-{os.getpid()}" if name == "lead" else name)
    for name in names
]
record(now_millis(), "ready", "-", 0, 0)
signal.sigwait({signal.SIGTERM})
closers = [threading.Thread(target=holder.close) for holder in holders]
for closer in closers:
    closer.start()
for closer in closers:
    closer.join()
