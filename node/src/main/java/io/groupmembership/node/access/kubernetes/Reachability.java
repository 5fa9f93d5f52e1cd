package io.groupmembership.node.access.kubernetes;

/**
 * Whether the API server is unreachable: a call has failed, and the server has answered no call since that one began. So
 * one slow call among others is no outage. A status of 500 or more is no answer, because a load balancer sends it for a
 * server that is gone, and so does a server without its storage.
 */
final class Reachability {
    private long answers;
    private boolean unreachable;

    /** Returns the mark for {@link #onCallEnded}. */
    synchronized long onCallStarted() {
        return answers;
    }

    synchronized void onResponse(int status) {
        if (status < 500) {
            answers++;
            unreachable = false;
        }
    }

    synchronized void onCallEnded(long mark) {
        unreachable |= answers == mark;
    }

    synchronized boolean isUnreachable() {
        return unreachable;
    }
}
