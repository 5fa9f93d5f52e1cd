import hashlib
import threading

from ._agent import LIMIT_SECONDS, LONG_LIMIT_SECONDS
from ._holder import Answer, Holder, Work, check_work

_MAX_SHARDS = 65_536


def shard_of(key: str, count: int) -> int:
    """The shard of a key, in a group with that many shards."""
    if not 1 <= count <= _MAX_SHARDS:
        raise ValueError(f"count must be 1 to {_MAX_SHARDS}, not {count}")
    return int.from_bytes(hashlib.sha256(key.encode()).digest()[:4], "big") % count


class Shards(Holder):
    """Takes this member's share of the shards in the background, until it is closed.

    `work(term)` runs on a thread of its own for each shard, by the same rules as for a Lease. The process takes at
    most `max_shards`. An agent gives its shards to one instance of this class at a time.
    """

    def __init__(self, work: Work, *, max_shards: int = _MAX_SHARDS, agent: str | None = None) -> None:
        check_work(work)
        if not isinstance(max_shards, int) or not 1 <= max_shards <= _MAX_SHARDS:
            raise ValueError(f"max_shards must be 1 to {_MAX_SHARDS}, not {max_shards!r}")
        self._max_shards = max_shards
        self._newest = (-1, 0)
        self._lock = threading.Lock()
        super().__init__("/v1/shards", work, agent)

    def token(self, shard: int) -> int | None:
        """The shard's fencing token if this process owns it now, otherwise None. It does no I/O."""
        term = self._valid_term(shard)
        return term.token if term else None

    def token_of(self, key: str) -> int | None:
        """The same for the shard of a key."""
        count = self._answer.shard_count
        term = self._valid_term(shard_of(key, count)) if count else None
        return term.token if term and term.shard_count == count else None

    def _ask(self) -> None:
        after = ""
        while not self._left.is_set():
            after = f"&after={self._request(after, LONG_LIMIT_SECONDS)}"

    def _acknowledge(self, receipt: str) -> None:
        self._request("", LIMIT_SECONDS)

    def _request(self, after: str, limit: float) -> int:
        target = f"{self._target}{self._started}&capacity={self._max_shards:d}&done={self._done or 0}{after}"
        with self._agent.request("POST", target, limit) as answers:
            one = next(answers)
            version, ends_ns = int(one["version"]), int(one["leaseEndsBoottimeNanos"])
            tokens = {int(grant["shard"]): int(grant["token"]) for grant in one["shards"]}
            with self._lock:
                # the answers to two requests may overtake each other
                if (version, ends_ns) > self._newest:
                    self._take(Answer(tokens, ends_ns, int(one["count"]), str(version)), one["clock"])
                    self._newest = (version, ends_ns)
        return version
