package io.groupmembership.protocol.api;

import java.util.List;

/**
 * The members that are missing heartbeats now, as one node has heard from their monitors.
 *
 * @param total the number of silent members
 * @param members the first 1,000, those with the most missed heartbeats first
 * @param otherIncarnations the incarnations of those beyond the first 1,000
 * @param monitorGeneration changes whenever a member of the cluster gets another monitor, which makes no new view
 * @param hasLeader false while the node knows no Raft leader; the list may then be incomplete
 */
public record SilentMembers(
        int total, List<Silent> members, List<Long> otherIncarnations, long monitorGeneration, boolean hasLeader) {
    /**
     * A silent member.
     *
     * @param monitor the node that gets no answer
     * @param missed how many heartbeats in a row it has missed
     * @param misses how many count as a crash, by the policy of its group
     */
    public record Silent(
            String namespace,
            String group,
            String memberId,
            long incarnation,
            String monitor,
            int missed,
            int misses) {}
}
