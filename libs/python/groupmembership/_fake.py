import itertools
import threading
import time
from collections.abc import Mapping
from typing import Protocol

_TIMEOUT_SECONDS = 10


class _Client(Protocol):
    def _grant(self, tokens: Mapping[int, int], shard_count: int) -> None: ...

    def _has_settled(self) -> bool: ...


class FakeAgent:
    """Stands in for the agent in a test, on any system. Pass it as `agent=` to a Lease or to Shards.

    Each call returns once the new tokens are valid, and the work of the old ones has stopped. It raises TimeoutError
    if that takes 10 s. In a coroutine, call it through asyncio.to_thread.
    """

    def __init__(self, *, shard_count: int = 1) -> None:
        if not 1 <= shard_count <= 65_536:
            raise ValueError(f"shard_count must be 1 to 65536, not {shard_count}")
        self._shard_count = shard_count
        self._tokens = itertools.count(1)
        self._lead: dict[int, int] = {}
        self._shards: dict[int, int] = {}
        self._clients: list[tuple[_Client, dict[int, int], int]] = []
        self._lock = threading.RLock()

    def give_lead(self) -> int:
        """Lets the application lead, and returns the new token."""
        return self._set(self._lead, 0, next(self._tokens))

    def take_lead(self) -> None:
        self._set(self._lead, 0, 0)

    def give_shard(self, shard: int) -> int:
        """Lets the application own the shard, and returns the new token."""
        return self._set(self._shards, shard, next(self._tokens))

    def take_shard(self, shard: int) -> None:
        self._set(self._shards, shard, 0)

    def _connect(self, client: _Client, takes_shards: bool) -> None:
        with self._lock:
            self._clients.append((client, self._shards, self._shard_count) if takes_shards else (client, self._lead, 0))
            self._publish()
        self._await_clients()

    def _set(self, grants: dict[int, int], shard: int, token: int) -> int:
        if not 0 <= shard < self._shard_count:
            raise ValueError(f"shard must be 0 to {self._shard_count - 1}, not {shard}")
        with self._lock:
            grants[shard] = token
            self._publish()
        self._await_clients()
        return token

    def _resign(self) -> None:
        with self._lock:
            self._lead.clear()
            self._publish()

    def _publish(self) -> None:
        for client, grants, count in self._clients:
            client._grant({shard: token for shard, token in grants.items() if token}, count)

    def _await_clients(self) -> None:
        deadline = time.monotonic() + _TIMEOUT_SECONDS
        while not all(client._has_settled() for client, _, _ in self._clients):
            if time.monotonic() > deadline:
                raise TimeoutError("the work has not stopped, although its term has ended")
            time.sleep(0.001)
