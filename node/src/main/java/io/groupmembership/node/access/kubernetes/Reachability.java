package io.groupmembership.node.access.kubernetes;

/**
 * Tracks whether the API server is unreachable. It is if a call has failed, and no other call was answered since that
 * one started. So one slow call among others is not an outage. A status of 500 or more does not count as an answer: a
 * load balancer sends it for a server that is gone, and so does a server that has lost its storage. Neither does 401,
 * because a server that refuses this node's own token decides nothing for it.
 */
final class Reachability {
    private long answers;
    private boolean unreachable;
    private boolean refusesToken;

    /** Returns a mark to pass to {@link #onCallEnded}. */
    synchronized long onCallStarted() {
        return answers;
    }

    synchronized void onResponse(int status) {
        refusesToken = status == 401;
        if (status < 500 && !refusesToken) {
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

    /** Whether the last response refused this node's own token. */
    synchronized boolean refusesToken() {
        return refusesToken;
    }
}
