"""The lead, shards and the view of a group, through the member's agent."""

from ._agent import AgentError
from ._holder import Term
from ._lease import Lease
from ._shards import Shards, shard_of
from ._view import Member, View, view

__all__ = ["AgentError", "Lease", "Member", "Shards", "Term", "View", "shard_of", "view"]
