from collections.abc import Mapping
from dataclasses import dataclass

from ._agent import Agent


@dataclass(frozen=True)
class Member:
    """A member in a view. Give it no new work if it is drained, or not ready."""

    id: str
    address: str
    incarnation: int
    drained: bool
    ready: bool
    metadata: Mapping[str, str]


@dataclass(frozen=True)
class View:
    """The members of a group, in the order of their joins. It may be behind, so only a Lease tells who may lead."""

    namespace: str
    group: str
    number: int
    leader: str | None
    members: tuple[Member, ...]


def view(*, agent: str | None = None) -> View:
    """Reads the view of the agent's group. Raises AgentError if that fails."""
    with Agent(agent).request("GET", "/v1/view") as answers:
        one = next(answers)
        members = tuple(
            Member(
                id=member["memberId"],
                address=member["address"],
                incarnation=member["incarnation"],
                drained=member.get("drained", False),
                ready=member.get("ready", True),
                metadata=member.get("metadata", {}),
            )
            for member in one["members"]
        )
        return View(one["namespace"], one["group"], one["view"], one.get("leader"), members)
