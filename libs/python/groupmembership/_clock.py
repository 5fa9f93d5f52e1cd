"""Times by CLOCK_BOOTTIME, which the agent uses too. It also counts the time of a suspension."""

import time
from contextlib import suppress
from pathlib import Path

_TICK_NS = 10_000_000
_MAX_ANCESTORS = 64


def now_ns() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def is_shared(clock: str) -> bool:
    """Whether times by the agent's clock of this name can be compared with now_ns()."""
    return clock in ("boottime", "uptime")


def container_start_ns() -> int | None:
    """The start of this container's first process, rounded up. Outside containers, that of the machine."""
    # process 1 belongs to another container if those of a pod share their processes
    process = "self"
    with suppress(OSError):
        if Path("/proc/1/mountinfo").read_bytes() == Path("/proc/self/mountinfo").read_bytes():
            process = "1"
    started = None
    with suppress(OSError, IndexError, ValueError):
        for _ in range(_MAX_ANCESTORS):
            # the name ends with the last parenthesis; the parent is field 4, and the start field 22
            fields = Path("/proc", process, "stat").read_bytes().rpartition(b")")[2].split()
            process, started = fields[4 - 3].decode(), (int(fields[22 - 3]) + 1) * _TICK_NS
            if process == "0":
                break
    return started
