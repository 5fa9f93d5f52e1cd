"""The lead, shards and the views of a group, through the member's agent."""

from ._agent import AgentError
from ._fake import FakeAgent
from ._lease import Lease
from ._shards import Shards, shard_of
from ._term import Term
from ._view import Member, View, view, watch

__all__ = ["AgentError", "FakeAgent", "Lease", "Member", "Shards", "Term", "View", "shard_of", "view", "watch"]
