"""Keeps a forked process from using the tokens and the connections of its parent."""

import functools
import logging
import os
import socket
import weakref
from contextlib import suppress

connections: weakref.WeakSet[socket.socket] = weakref.WeakSet()


def is_inherited(creator_pid: int) -> bool:
    """Whether another process has created the object. If so, this logs an error, once in each process."""
    if creator_pid == os.getpid():
        return False
    _complain(os.getpid())
    return True


@functools.cache
def _complain(pid: int) -> None:
    logging.getLogger("groupmembership").error(
        "process %d has no token, because it has inherited its Lease, Shards or Term by a fork. Create the object after"
        " the fork: with gunicorn, omit --preload, or use the hook post_worker_init",
        pid,
    )


def _drop_connections() -> None:
    """Otherwise the agent would not notice the death of the parent, and would never pass its job on."""
    for connection in list(connections):
        with suppress(OSError):
            os.close(connection.detach())


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_drop_connections)
