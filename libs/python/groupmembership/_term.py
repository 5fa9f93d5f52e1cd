import os
import threading
from collections.abc import Callable

from ._clock import now_ns
from ._failures import Failures
from ._fork import is_inherited


class Term:
    """The time in which this process leads, or owns one shard. Once it has ended, it is never valid again."""

    def __init__(self, token: int, shard: int, shard_count: int, ends_ns: int) -> None:
        self.token = token
        """The fencing token. Send it with each write."""
        self.shard = shard
        """0 for the lead."""
        self.shard_count = shard_count
        """How many shards the group has; 0 for the lead."""
        self._ends_ns = ends_ns
        self._pid = os.getpid()
        self._over = threading.Event()
        self._on_end: Callable[[], object] = lambda: None
        self._thread: threading.Thread | None = None
        self._failures = Failures()
        self._is_async = False
        self._stopped = False
        self._stop_failed = False

    def valid(self) -> bool:
        """Whether the work may go on now. Ask before each piece of work; it does no I/O."""
        if is_inherited(self._pid):
            return False
        if now_ns() >= self._ends_ns:
            self._end()
        return not self._over.is_set()

    def sleep(self, seconds: float | None = None) -> bool:
        """Waits for that long, but only until the term ends. Returns valid(). It blocks, so coroutines can't use it."""
        if self.valid():
            self._over.wait(seconds)
        return self.valid()

    def _end(self) -> None:
        self._over.set()
        self._on_end()
