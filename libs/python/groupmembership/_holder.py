"""Runs a function for each grant of the agent, and tells the agent when it has stopped."""

import inspect
import logging
import sys
import threading
import uuid
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import TypeVar

from ._agent import LIMIT_SECONDS, Agent, AgentError
from ._clock import container_start_ns, is_shared, now_ns

log = logging.getLogger("groupmembership")

# A wait does not count the time of a suspension, so a holder of terms reads the clock this often.
_LOOK_SECONDS = 0.05
_RETRY_SECONDS = 0.5
_RESTART_SECONDS = 1.0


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
        self._over = threading.Event()
        self._thread: threading.Thread | None = None
        self._stopped = False
        self._failed = False

    def valid(self) -> bool:
        """Whether the work may go on now. Ask before each piece of work; it does no I/O."""
        if now_ns() >= self._ends_ns:
            self._over.set()
        return not self._over.is_set()

    def sleep(self, seconds: float | None = None) -> bool:
        """Waits for that long, but only until the term ends. Returns valid()."""
        self._over.wait(seconds)
        return self.valid()


Work = Callable[[Term], object]
_NOT_ASYNC = "work must not be async: pass lambda term: asyncio.run(work(term))"
_NO_GENERATOR = "work must not be a generator: nothing would iterate over it"


def check_work(work: object) -> None:
    if not callable(work):
        raise TypeError(f"work must be a function that takes a Term, not {work!r}")
    if inspect.iscoroutinefunction(work):
        raise TypeError(_NOT_ASYNC)
    if inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
        raise TypeError(_NO_GENERATOR)


def _call(work: Work, term: Term) -> None:
    # a wrapper hides the kind of a function from check_work
    result = work(term)
    if inspect.iscoroutine(result):
        raise TypeError(_NOT_ASYNC)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError(_NO_GENERATOR)


@dataclass(frozen=True)
class Answer:
    """What the agent promises. The lead is shard 0."""

    tokens: Mapping[int, int]
    ends_ns: int = 0
    shard_count: int = 0
    receipt: str = ""
    """What to send once all work that the answer lacks has stopped."""


_Self = TypeVar("_Self", bound="Holder")


class Holder(ABC):
    """One thread follows the agent. Another one starts and ends the terms, so that a silent agent can't extend them."""

    def __init__(self, path: str, work: Work | None, agent: str | None) -> None:
        if sys.platform != "linux":
            raise OSError("a lease needs Linux, whose boot clock this process shares with its agent")
        self._agent = Agent(agent)
        self._target = f"{path}?reader={uuid.uuid4()}"
        started = container_start_ns()
        # so that a restarted container never gets the token of its previous run
        self._started = f"&started={started}" if started else ""
        self._work = work
        self._answer = Answer({})
        self._terms: dict[int, Term] = {}
        self._done = ""
        self._failing = False
        self._closed = False
        self._news = threading.Event()
        self._left = threading.Event()
        self._supervisor = threading.Thread(target=self._supervise, name="groupmembership terms", daemon=True)
        self._supervisor.start()
        threading.Thread(target=self._follow, name="groupmembership answers", daemon=True).start()

    def wait(self) -> None:
        """Blocks until another thread calls close(). Closes if it is interrupted, as by Ctrl-C."""
        try:
            self._left.wait()
        finally:
            self.close()

    def close(self) -> None:
        """Ends all terms, waits for their functions, and tells the agent. The member stays in its group.

        Raises TimeoutError if a function has not returned 2 s after the end of its lease.
        """
        self._closed = True
        self._news.set()
        terms = self._terms.copy().values()
        for term in terms:
            term._over.set()
        if any(term._thread is threading.current_thread() for term in terms):
            return  # a function can't wait for its own end
        left_ns = max([0, *(term._ends_ns - now_ns() for term in terms)])
        if not self._left.wait(left_ns / 1e9 + LIMIT_SECONDS) and self._terms:
            raise TimeoutError("the lease has ended, but the work has not stopped")

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    @abstractmethod
    def _ask(self) -> None:
        """Passes the agent's answers to _take, until it is time for a pause."""

    @abstractmethod
    def _acknowledge(self, receipt: str) -> None: ...

    def _valid_term(self, shard: int) -> Term | None:
        term = self._terms.get(shard)
        return term if term and term.valid() and not self._closed else None

    def _take(self, answer: Answer, clock: str) -> None:
        if not is_shared(clock):
            raise AgentError(f"the agent's clock is {clock}, which this process can't read")
        self._answer = answer
        self._failing = False
        self._news.set()

    def _follow(self) -> None:
        while not self._left.is_set():
            try:
                self._ask()
            except AgentError as error:
                log.log(logging.DEBUG if self._failing or self._closed else logging.WARNING, "%s; trying again", error)
                self._failing = True
            self._left.wait(_RETRY_SECONDS)

    def _supervise(self) -> None:
        while not self._closed or self._terms:
            self._news.wait(_LOOK_SECONDS if self._terms else None)
            self._news.clear()
            answer = self._answer
            wanted = answer.tokens if now_ns() < answer.ends_ns and not self._closed else {}
            stopping = self._end_all_but(wanted, answer.ends_ns)
            if not stopping and answer.receipt not in ("", self._done):
                self._done = answer.receipt
                with suppress(AgentError):  # the promise then runs out
                    self._acknowledge(answer.receipt)
            for shard in sorted(wanted.keys() - self._terms.keys()):
                self._start(Term(wanted[shard], shard, answer.shard_count, answer.ends_ns))
        self._leave()
        self._left.set()

    def _end_all_but(self, wanted: Mapping[int, int], ends_ns: int) -> bool:
        """Extends the wanted terms, and ends the others. Returns whether one of those may still be at work."""
        stopping = False
        for shard, term in list(self._terms.items()):
            if wanted.get(shard) == term.token and term.valid():
                term._ends_ns = ends_ns
                continue
            term._over.set()
            if self._has_stopped(term):
                del self._terms[shard]
            else:
                stopping = True
        return stopping

    def _has_stopped(self, term: Term) -> bool:
        ran_out = now_ns() >= term._ends_ns
        if self._work is None:
            return ran_out or self._closed
        return term._stopped and (ran_out or not term._failed)

    def _start(self, term: Term) -> None:
        self._terms[term.shard] = term
        if self._work is not None:
            term._thread = threading.Thread(target=self._run, args=(self._work, term), daemon=True)
            try:
                term._thread.start()
            except RuntimeError:
                log.exception("can't start a thread for the work with token %d", term.token)
                del self._terms[term.shard]

    def _run(self, work: Work, term: Term) -> None:
        while term.valid():
            try:
                _call(work, term)
            except BaseException:  # even sys.exit() ends only this thread, and the term would be left without work
                log.exception("the work with token %d has failed", term.token)
                term._failed = not term.valid()
            term.sleep(_RESTART_SECONDS)
        term._stopped = True
        self._news.set()

    def _leave(self) -> None:
        with suppress(AgentError), self._agent.request("DELETE", self._target, LIMIT_SECONDS):
            pass
