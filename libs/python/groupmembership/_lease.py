from ._agent import LIMIT_SECONDS, AgentError
from ._holder import Answer, Holder, Work, check_work

_TOO_MANY_STREAMS = 429


class Lease(Holder):
    """Follows the lead in the background, until it is closed.

    While this process leads, `work(term)` runs on a thread of its own. It must return once the term has ended, and
    nothing acts with its token any more: the next member then leads at once. If it ends earlier, it is called again
    after a second. If it raises an exception after the term has ended, the next member waits for the end of the lease.
    So it does without `work`.

    `agent` is the agent's URL. The default is GM_AGENT, or else http://127.0.0.1:7117.
    """

    def __init__(self, work: Work | None = None, *, agent: str | None = None) -> None:
        if work is not None:
            check_work(work)
        super().__init__("/v1/self", work, agent)

    def token(self) -> int | None:
        """The fencing token if this process leads now, otherwise None. It does no I/O."""
        term = self._valid_term(0)
        return term.token if term else None

    def _ask(self) -> None:
        try:
            self._read(f"{self._target}&watch=true{self._started}")
        except AgentError as error:
            if error.status != _TOO_MANY_STREAMS:
                raise
            self._read(f"/v1/self?watch=false{self._started}")

    def _read(self, target: str) -> None:
        with self._agent.request("GET", target) as answers:
            for one in answers:
                if self._left.is_set():
                    self._leave()  # the agent has got this request only after the one to close
                    return
                # "incarnation" is the token's name in older agents
                tokens = {0: int(one.get("token") or one["incarnation"])} if one["leader"] else {}
                ends_ns = int(one["leaseEndsBoottimeNanos"] or 0)
                self._take(Answer(tokens, ends_ns, receipt=one.get("acknowledge") or ""), one["clock"])

    def _acknowledge(self, receipt: str) -> None:
        with self._agent.request("POST", f"{self._target}&acknowledge={receipt}", LIMIT_SECONDS):
            pass
