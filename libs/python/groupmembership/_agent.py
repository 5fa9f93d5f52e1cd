"""Requests to the agent's local API."""

import http.client
import json
import os
import re
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from typing import Any, NamedTuple

from ._fork import connections

# An agent sends something every 15 s, and may need 30 s to find a node that answers.
LONG_LIMIT_SECONDS = 45.0
LIMIT_SECONDS = 2.0

_INVALID = (http.client.HTTPException, AttributeError, LookupError, StopIteration, TypeError, ValueError)
_URL = re.compile(r"http://([\w.-]+|\[[0-9a-fA-F:.]+\])(?::([0-9]{1,5}))?/?")


class AgentError(OSError):
    """The agent can't be reached, has refused a request, or has sent an invalid answer."""

    status: int | None = None
    """The HTTP status of a refusal."""


class NoJobsError(AgentError):
    """The agent is too old to grant a job."""


class Response(NamedTuple):
    headers: http.client.HTTPMessage
    events: Iterator[tuple[str, Any]]
    """The type and the JSON of each event. An answer that is not a stream counts as one event."""


def _events(response: http.client.HTTPResponse) -> Iterator[tuple[str, Any]]:
    kind = ""
    if response.getheader("Content-Type") != "text/event-stream":
        yield kind, json.load(response)
    for line in response:
        if line.startswith(b"event:"):
            kind = line[6:].decode().strip()
        elif line.startswith(b"data:"):
            yield kind, json.loads(line[5:])


class Agent:
    def __init__(self, url: str | None) -> None:
        url = url or os.environ.get("GM_AGENT")
        # the agent at the default port would be another member's
        if not url and "GM_NO_LISTEN" in os.environ:
            raise ValueError("this process's agent has no local API: start gm join with --listen")
        self.url = url or "http://127.0.0.1:7117"
        match = _URL.fullmatch(self.url)
        if not match or not 0 < int(match[2] or 80) < 65536:
            raise ValueError(f"the agent's URL must look like http://127.0.0.1:7117, not {self.url!r}")
        self._host, self._port = match[1].strip("[]"), int(match[2] or 80)

    @contextmanager
    def request(
        self, method: str, target: str, limit: float = LONG_LIMIT_SECONDS, headers: Mapping[str, str] | None = None
    ) -> Iterator[Response]:
        """An error in using the response becomes an AgentError."""
        try:
            # unlike urllib, this ignores HTTP_PROXY: a proxy would ask its own machine
            with closing(http.client.HTTPConnection(self._host, self._port, timeout=limit)) as connection:
                connection.connect()
                connections.add(connection.sock)
                connection.request(method, target, headers=headers or {})
                with connection.getresponse() as response:
                    if response.status != 200:
                        raise self._refusal(response)
                    yield Response(response.headers, _events(response))
        except AgentError:
            raise
        except OSError as error:
            raise AgentError(f"can't reach the agent at {self.url}: {error}") from error
        except _INVALID as error:
            raise AgentError(f"the agent at {self.url} has sent an invalid answer: {error!r}") from error

    def _refusal(self, response: http.client.HTTPResponse) -> AgentError:
        problem = response.read(1000).decode(errors="replace")
        error = AgentError(f"the agent at {self.url} answered with HTTP status {response.status}: {problem}")
        error.status = response.status
        return error
