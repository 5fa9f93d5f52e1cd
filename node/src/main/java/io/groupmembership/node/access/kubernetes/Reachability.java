package io.groupmembership.node.access.kubernetes;

/**
 * Whether the API server is unreachable: a call has failed, and the server has answered no call since that one began. So
 * one slow call among others is no outage. A status of 500 or more is no answer, because a load balancer sends it for a
 * server that is gone, and so does a server without its storage.
 */
final class Reachability {
    private long answers;
    private boolean unreachable;

    /** Returns the mark for {@link #ended}. */
    synchronized long began() {
        return answers;
    }

    synchronized void heard(int status) {
        if (status < 500) {
            answers++;
            unreachable = false;
        }
    }

    synchronized void ended(long mark) {
        unreachable |= answers == mark;
    }

    synchronized boolean isUnreachable() {
        return unreachable;
    }
}
