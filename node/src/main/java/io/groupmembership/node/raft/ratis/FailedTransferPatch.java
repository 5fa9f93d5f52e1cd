package io.groupmembership.node.raft.ratis;

import org.apache.ratis.server.RaftServer;

/**
 * Lets a leader accept writes again after a leadership transfer that has failed at once, for example because the
 * transferee is down. Ratis 3.3.1 answers such a request, but keeps it pending without a timeout ({@code
 * TransferLeadership.start}). The leader then refuses all writes and transfers for as long as it leads.
 */
public final class FailedTransferPatch {
    private FailedTransferPatch() {}

    /** Call this after each reply to a request for a transfer. */
    public static void onReply(RaftServer.Division division) {
        RatisInternals.clearAnsweredTransfer(division);
    }
}
