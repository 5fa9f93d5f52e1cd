"""Runs a function for each grant of the agent, and tells the agent when it has stopped."""

import asyncio
import inspect
import logging
import os
import sys
import threading
import time
import uuid
from abc import ABC, abstractmethod
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, TypeVar

from ._agent import LIMIT_SECONDS, Agent, AgentError, NoJobsError
from ._clock import ClockOffset, container_start_ns, now_ns
from ._fake import FakeAgent
from ._fork import is_inherited
from ._term import Term
from ._work import Work, call, running_loop

log = logging.getLogger("groupmembership")

# A wait does not count the time of a suspension, so a holder of terms reads the clock this often.
_LOOK_SECONDS = 0.05
_RETRY_SECONDS = 0.5
_FOREVER_NS = 2**63


@dataclass(frozen=True)
class Answer:
    """What the agent promises. The lead is shard 0."""

    tokens: Mapping[int, int]
    ends_ns: int = 0
    shard_count: int = 0
    receipt: str = ""
    """What names this answer in a confirmation. Empty if the agent waits for none."""
    grace_ns: int = 0


_Self = TypeVar("_Self", bound="Holder")


class Holder(ABC):
    """One thread follows the agent. Another one starts and ends the terms, so that a silent agent can't extend them."""

    def __init__(self, path: str, work: Work | None, agent: str | FakeAgent | None) -> None:
        self._fake = agent if isinstance(agent, FakeAgent) else None
        if not isinstance(agent, FakeAgent):
            if sys.platform != "linux":
                raise OSError("a lease needs Linux, whose boot clock counts a suspension. Tests can use a FakeAgent")
            self._agent = Agent(agent)
        self._target = f"{path}?reader={uuid.uuid4()}"
        started = container_start_ns()
        # so that a restarted container never gets the token of its previous run
        self._started = f"&started={started}" if started else ""
        self._work = work
        self._loop = running_loop()
        self._pid = os.getpid()
        self._clock = ClockOffset()
        self._resigned = 0
        self._answer = Answer({})
        self._terms: dict[int, Term] = {}
        self._done = ""
        self._logged_level = logging.DEBUG
        self._closed = False
        self._news = threading.Event()
        self._left = threading.Event()
        self._supervisor = threading.Thread(target=self._supervise, name="groupmembership terms", daemon=True)
        self._supervisor.start()
        if self._fake:
            self._fake._connect(self, takes_shards=path == "/v1/shards")
        else:
            threading.Thread(target=self._follow, name="groupmembership answers", daemon=True).start()

    def wait(self) -> None:
        """Blocks until another thread calls close(). Closes if it is interrupted, as by Ctrl-C."""
        try:
            self._left.wait()
        finally:
            self.close()

    def close(self) -> None:
        """Ends all terms, waits for their functions, and tells the agent. The member stays in its group.

        Raises TimeoutError if a function has not returned 2 s after the end of its lease, or of the grace time.
        """
        if self._pid != os.getpid():
            return
        terms = self._begin_closing()
        if any(term._thread is threading.current_thread() for term in terms):
            return  # a function can't wait for its own end
        is_async = inspect.iscoroutinefunction(self._work) or any(term._is_async for term in terms)
        if is_async and running_loop() is self._loop:
            raise TypeError("close() would block the event loop that runs the work: use `async with`, or aclose()")
        left_ns = max([self._answer.grace_ns, *(self._promised_ns(term) for term in terms)])
        if is_async and not (self._loop and self._loop.is_running()):
            left_ns = 0  # nothing would run the task to its end
        if not self._left.wait(left_ns / 1e9 + LIMIT_SECONDS) and self._terms:
            self._left.set()
            raise TimeoutError("the lease has ended, but the work has not stopped")

    async def aclose(self) -> None:
        """Like close(), but the event loop goes on meanwhile."""
        self._begin_closing()  # the loop's threads may all be waiting for the end of a term
        await asyncio.to_thread(self.close)

    def _begin_closing(self) -> list[Term]:
        self._closed = True
        self._news.set()
        terms = list(self._terms.copy().values())
        for term in terms:
            term._end()
        return terms

    async def __aenter__(self: _Self) -> _Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    @abstractmethod
    def _ask(self) -> None:
        """Passes the agent's answers to _take, until it is time for a pause."""

    @abstractmethod
    def _confirm(self, receipt: str, stopping: list[int]) -> None:
        """Tells the agent, if it is news, that all work which an answer lacks has stopped, except for these shards."""

    @abstractmethod
    def _keeps_failing(self, term: Term) -> None: ...

    def _valid_term(self, shard: int) -> Term | None:
        term = None if is_inherited(self._pid) else self._terms.get(shard)
        return term if term and term.valid() and not self._closed else None

    def _answer_of(self, one: Any, sent_ns: int, tokens: Mapping[int, int], receipt: str) -> Answer:
        if one["clock"] not in ("boottime", "uptime"):
            raise AgentError(f"the agent's clock is {one['clock']}, which may stop during a suspension")
        remaining_ns = int(one["leaseRemainingMillis"] or 0) * 1_000_000
        ends_ns = self._clock.lease_end_ns(sent_ns, int(one["leaseEndsBoottimeNanos"] or 0), remaining_ns)
        return Answer(
            tokens, ends_ns, int(one.get("count", 0)), receipt, int(one.get("stopGraceMillis", 0)) * 1_000_000
        )

    def _take(self, answer: Answer) -> None:
        self._answer = answer
        self._logged_level = logging.DEBUG
        self._news.set()

    def _grant(self, tokens: Mapping[int, int], shard_count: int) -> None:
        """Takes what a FakeAgent gives."""
        self._take(Answer(tokens, _FOREVER_NS, shard_count))

    def _has_settled(self) -> bool:
        return self._closed or self._answer.tokens == {shard: term.token for shard, term in self._terms.copy().items()}

    def _is_following(self) -> bool:
        # under gevent, the threads survive a fork
        return not self._left.is_set() and self._pid == os.getpid()

    def _follow(self) -> None:
        while self._is_following():
            self._clock = ClockOffset()  # a new connection may reach another agent
            try:
                self._ask()
            except AgentError as error:
                if not self._is_following():
                    return
                level = logging.ERROR if isinstance(error, NoJobsError) else logging.WARNING
                log.log(
                    logging.DEBUG if self._closed or level == self._logged_level else level, "%s; trying again", error
                )
                self._logged_level = level
            self._left.wait(_RETRY_SECONDS)

    def _supervise(self) -> None:
        while not self._closed or self._terms:
            self._news.wait(_LOOK_SECONDS if self._terms else None)
            self._news.clear()
            if self._pid != os.getpid():
                return
            answer = self._answer
            wanted = answer.tokens if now_ns() < answer.ends_ns and not self._closed else {}
            stopping = self._end_all_but(wanted, answer.ends_ns)
            if answer.receipt:
                self._confirm(answer.receipt, stopping)
            for shard in sorted(wanted.keys() - self._terms.keys()):
                if wanted[shard] != self._resigned:
                    self._start(Term(wanted[shard], shard, answer.shard_count, answer.ends_ns))
        self._leave()
        self._left.set()

    def _end_all_but(self, wanted: Mapping[int, int], ends_ns: int) -> list[int]:
        """Extends the wanted terms, and ends the others. Returns the shards of those that may still be at work."""
        stopping = []
        for shard, term in list(self._terms.items()):
            if wanted.get(shard) == term.token and term.valid():
                term._ends_ns = ends_ns
                continue
            term._end()
            if self._has_stopped(term):
                del self._terms[shard]
            else:
                stopping.append(shard)
        return stopping

    def _promised_ns(self, term: Term) -> int:
        """How long the next member waits for this term, unless it is acknowledged."""
        return 0 if self._fake else term._ends_ns - now_ns()

    def _has_stopped(self, term: Term) -> bool:
        ran_out = self._promised_ns(term) <= 0
        if self._work is None:
            return ran_out or self._closed
        return term._stopped and (ran_out or not term._stop_failed)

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
            began = time.monotonic()
            try:
                call(work, term, self._loop)
                term._failures.reset_if_lasted(began)
                if term.valid():  # an attempt that the end of the term has cut short might still have failed
                    term._failures.reset()
            except BaseException:  # even sys.exit() ends only this thread, and the term would be left without work
                log.exception("the work with token %d has failed", term.token)
                term._failures.reset_if_lasted(began)
                term._stop_failed = not term.valid()
                if not term._stop_failed and term._failures.add(time.monotonic() - began):
                    self._keeps_failing(term)
            term.sleep(term._failures.pause())
        term._stopped = True
        self._news.set()

    def _leave(self) -> None:
        with suppress(AgentError):
            self._send("DELETE", "")

    def _send(self, method: str, query: str) -> None:
        if not self._fake:
            with self._agent.request(method, f"{self._target}&{query}", LIMIT_SECONDS):
                pass
