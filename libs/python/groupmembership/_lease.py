import atexit
import re
from contextlib import suppress
from typing import Any

from ._agent import AgentError, NoJobsError
from ._clock import now_ns
from ._failures import Failures
from ._fake import FakeAgent
from ._holder import Holder, log
from ._term import Term
from ._work import Work, check_work

_TOO_MANY_STREAMS = 429


class Lease(Holder):
    """Follows the lead in the background, until it is closed.

    While this process leads, `work(term)` runs on a thread of its own. It must return once the term has ended, and
    nothing acts with its token any more: the next member then leads at once. If it ends earlier, it is called again
    after a pause, and after three exceptions in a row the member resigns. If it raises an exception after the term has
    ended, the next member waits for the end of the lease. So it does without `work`.

    An async function runs on the event loop that has created this object, and is cancelled when the term ends. Use
    `async with` for it.

    Of all processes of a member that name the same `job`, only one leads at a time. `work` requires a job,
    except with a FakeAgent.

    `agent` is the agent's URL. The default is GM_AGENT, or else http://127.0.0.1:7117.
    """

    def __init__(
        self, work: Work | None = None, *, job: str | None = None, agent: str | FakeAgent | None = None
    ) -> None:
        if work is not None:
            check_work(work)
            if job is None and not isinstance(agent, FakeAgent):
                raise ValueError(
                    "job is required, so that the work runs in only one process of the member: name it, as in"
                    ' Lease(work, job="reports")'
                )
        if job is not None and not (isinstance(job, str) and re.fullmatch(r"[A-Za-z0-9._-]{1,64}", job)):
            raise ValueError(f"job must be 1 to 64 letters, digits, dots, hyphens or underscores, not {job!r}")
        self._job = job
        # the count outlasts a term, so the lead moves less and less often if the work fails everywhere
        self._failures = Failures()
        super().__init__("/v1/self", work, agent)
        if work and not self._fake:
            atexit.register(self.close)  # so that another worker of the server takes over at once

    def token(self) -> int | None:
        """The fencing token if this process leads now, otherwise None. It does no I/O."""
        term = self._valid_term(0)
        return term.token if term else None

    def resign(self) -> None:
        """Ends the term if this process leads. The next member leads once the work has stopped.

        The member goes to the back of the line. Raises AgentError if the agent does not confirm it.
        """
        if term := self._valid_term(0):
            self._send("POST", f"resign={term.token}")
            if self._fake:
                self._fake._resign()
            self._resigned = term.token
            term._end()

    def close(self) -> None:
        atexit.unregister(self.close)
        super().close()

    def _start(self, term: Term) -> None:
        term._failures = self._failures
        super()._start(term)

    def _keeps_failing(self, term: Term) -> None:
        log.error("resigning the lead with token %d, because the work keeps failing", term.token)
        with suppress(AgentError):  # the failure is in the log anyway
            self._send("POST", f"failed={term.token}")
        try:
            self.resign()
        except AgentError as error:
            log.error("can't resign: %s", error)

    def _ask(self) -> None:
        target = self._target + self._started + (f"&job={self._job}" if self._job else "")
        target += "&grace=true" if self._work else ""
        try:
            while self._read(f"{target}&watch=true"):
                pass
        except AgentError as error:
            if error.status != _TOO_MANY_STREAMS:
                raise
            self._read(f"{target}&watch=false")

    def _read(self, target: str) -> bool:
        """Returns whether to ask again at once, in order to measure the agent's clock."""
        sent_ns = now_ns()
        with self._agent.request("GET", target) as response:
            for number, (_, one) in enumerate(response.events):
                if self._left.is_set():
                    self._leave()  # the agent has got this request only after the one to close
                    break
                self._take(self._answer_of(one, sent_ns, self._tokens(one), one.get("acknowledge") or ""))
                if number > 0 and not self._clock.is_precise:
                    return True
        return False

    def _tokens(self, one: Any) -> dict[int, int]:
        if one.get("job") != self._job:
            raise NoJobsError(f"the job {self._job} can't run: upgrade the agent to 0.4.0 or newer")
        return {0: int(one["token"])} if one["leader"] else {}

    def _confirm(self, receipt: str, stopping: list[int]) -> None:
        if not stopping and receipt != self._done:
            self._done = receipt
            with suppress(AgentError):  # the promise then runs out
                self._send("POST", f"acknowledge={receipt}")
