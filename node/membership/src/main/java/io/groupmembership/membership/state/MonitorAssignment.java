package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;

/**
 * Chooses the node that monitors a member: rendezvous hashing with bounded load.
 *
 * <p>Every live node has a score for every member, which depends only on the node's hash key and the member's name. The
 * highest score wins (Thaler and Ravishankar, 1998), unless that node is already {@value #SLACK_PERCENT} percent above
 * its fair share: then the next highest wins (Mirrokni, Thorup and Zadimoghaddam, 2018). So the choice is the same on
 * every node, members spread evenly, and if a node dies, only its own members move.
 */
final class MonitorAssignment {
    static final int SLACK_PERCENT = 25;

    private MonitorAssignment() {}

    /**
     * Returns the maximum number of members that a node may have, with {@code liveNodes} nodes and {@code members}
     * members in all.
     */
    static int maxLoad(long members, int liveNodes) {
        long share = members * (100 + SLACK_PERCENT);
        long parts = 100L * liveNodes;
        return Math.toIntExact((share + parts - 1) / parts);
    }

    /**
     * Chooses among the live nodes.
     *
     * @param memberHash see {@link #memberHash}
     * @param members the number of all members, including this one
     * @return the slot of the node, or {@link NodeTable#NO_NODE} if no node is live
     */
    static int choose(long memberHash, NodeTable nodes, long members) {
        int maxLoad = maxLoad(members, Math.max(1, nodes.liveCount()));
        int best = NodeTable.NO_NODE;
        long bestScore = 0;
        for (int slot = 0; slot < nodes.slots(); slot++) {
            if (nodes.isLive(slot) && nodes.load(slot) < maxLoad) {
                long score = score(memberHash, nodes.hash(slot));
                if (best == NodeTable.NO_NODE || Long.compareUnsigned(score, bestScore) > 0) {
                    best = slot;
                    bestScore = score;
                }
            }
        }
        return best;
    }

    /** Returns whether the candidate scores higher than the current node for this member. */
    static boolean prefers(long memberHash, long candidateHash, long currentHash) {
        return Long.compareUnsigned(score(memberHash, candidateHash), score(memberHash, currentHash)) > 0;
    }

    /** Returns a member's key for rendezvous hashing: a hash of its group and id. */
    static long memberHash(GroupKey group, MemberSpec spec) {
        return MemberSpec.mix(((long) group.hashCode() << 32) ^ (spec.idHash() & 0xFFFFFFFFL));
    }

    private static long score(long memberHash, long nodeHash) {
        return MemberSpec.mix(memberHash ^ nodeHash);
    }
}
