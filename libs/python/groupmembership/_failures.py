import time

_LIMIT = 3
_LONGEST_PAUSE_SECONDS = 30
_RECOVERY_SECONDS = 30
_HEALTHY_SECONDS = 300
_MEMORY_SECONDS = 600
_MOVES_AT = (3, 6, 12, 24)
_MOVES_AFTER_SECONDS = 540  # with one more pause and attempt, work that keeps failing moves within 15 minutes


class Failures:
    """Counts how often work has failed in a row.

    An attempt that lasts five minutes ends the streak. So do ten minutes without a failure: that outlasts the other
    members' first terms, but not the time until a failed member may preempt.
    """

    def __init__(self) -> None:
        self._count = 0
        self._last = 0.0
        self._failing_seconds = 0.0  # the attempts and the pauses between them, since the work last moved

    def add(self, lasted: float) -> bool:
        """Records an attempt that failed after this many seconds. Returns whether to let another member try.

        Each move of the lead also stops the healthy jobs, so work that fails everywhere must move it rarely.
        """
        now = time.monotonic()
        if now - self._last >= _MEMORY_SECONDS:
            self.reset()
        self._failing_seconds += self.pause() + (lasted if lasted < _HEALTHY_SECONDS else 0)
        self._count += 1
        self._last = now
        moves = self._count in _MOVES_AT or self._failing_seconds >= _MOVES_AFTER_SECONDS
        if moves:
            self._failing_seconds = 0.0
        return moves

    def reset_if_lasted(self, began: float) -> None:
        if time.monotonic() - began >= _HEALTHY_SECONDS:
            self.reset()

    def reset(self) -> None:
        self._count = 0
        self._failing_seconds = 0.0

    def pause(self) -> int:
        """The seconds until the next attempt. They double with each failure."""
        return min(1 << min(max(self._count - 1, 0), 5), _LONGEST_PAUSE_SECONDS)

    def persist(self) -> bool:
        """Whether the work keeps failing. That ends once an attempt has lasted."""
        return self._count >= _LIMIT and time.monotonic() - self._last < self.pause() + _RECOVERY_SECONDS
