package io.groupmembership.node.access.kubernetes;

/**
 * Tracks whether the API server is unreachable. It is if a call has failed, and no other call was answered since that
 * one started. So one slow call among others is not an outage. A status of 500 or more does not count as an answer: a
 * load balancer sends it for a server that is gone, and so does a server that has lost its storage.
 */
final class Reachability {
    private long answers;
    private boolean unreachable;

    /** Returns a mark to pass to {@link #onCallEnded}. */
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
