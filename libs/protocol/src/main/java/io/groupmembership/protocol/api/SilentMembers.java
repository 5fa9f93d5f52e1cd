package io.groupmembership.protocol.api;

import java.util.List;

/**
 * The members that are missing heartbeats now, as one node has heard from their monitors.
 *
 * @param total the number of silent members
 * @param members the first 1,000, those with the most missed heartbeats first
 */
public record SilentMembers(int total, List<Silent> members) {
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
