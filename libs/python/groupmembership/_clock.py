"""Times by CLOCK_BOOTTIME, which also counts the time of a suspension."""

import sys
import time
from contextlib import suppress
from pathlib import Path

_TICK_NS = 10_000_000
_MAX_ANCESTORS = 64


def now_ns() -> int:
    if sys.platform != "linux":
        return time.monotonic_ns()  # this is good only for a FakeAgent
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class ClockOffset:
    """Converts the agent's times to this process's clock, which may count from another moment.

    The agent wrote each answer after its request was sent, and before the answer was read. That bounds the offset. The
    lowest offset that fits is used, so a lease ends early if in doubt, however late an answer is read.
    """

    def __init__(self) -> None:
        self._offset_ns: int | None = None
        self.is_precise = True
        """False if a tenth of the last lease is in doubt."""

    def lease_end_ns(self, sent_ns: int, ends_ns: int, remaining_ns: int) -> int:
        if remaining_ns <= 0:
            self.is_precise = True
            return 0
        written_ns = ends_ns - remaining_ns
        lowest, highest = sent_ns - written_ns, now_ns() - written_ns
        if self._offset_ns is not None:
            lowest = max(lowest, min(self._offset_ns, highest))
        self._offset_ns = lowest
        self.is_precise = highest - lowest < remaining_ns // 10
        return ends_ns + lowest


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
