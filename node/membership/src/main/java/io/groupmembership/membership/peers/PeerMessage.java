package io.groupmembership.membership.peers;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import java.util.List;
import java.util.Map;

/** Messages between nodes outside the log. Lost ones are sent again. */
public sealed interface PeerMessage {
    /**
     * Tells the leader that this node is alive, and how many of its members are missing.
     *
     * @param missing the number of members of each group that miss their heartbeats but are not suspected yet
     */
    record NodeReport(Command.Beat beat, Map<GroupKey, Integer> missing) implements PeerMessage {}

    /** Tells the leader that these members should be removed. */
    record Suspicions(List<Command.Removal> targets) implements PeerMessage {}

    /** Tells the leader about members with three seats. It needs format level 6. */
    record SeatReports(List<SeatReport> reports) implements PeerMessage {}

    /**
     * One seat's report about its member.
     *
     * @param target the member, with the epoch of the seat
     */
    record SeatReport(int seat, SeatState state, Command.Removal target) {}

    /** What a seat knows about its member. The ordinals are part of the format. */
    enum SeatState {
        /** The member has missed a round. */
        MISSING,
        /** The member seems to be gone. This is only a hint: the seat confirms it again if it answers. */
        SILENT,
        /** The member is revoked, and all leases from this seat have expired. That stays true forever. */
        EXPIRED
    }

    /** Asks every other node to probe these members. */
    record ProbeRequests(String requester, List<ProbeRequest> requests) implements PeerMessage {}

    record ProbeRequest(GroupKey group, String memberId, long incarnation, int assignmentEpoch) {}

    /** Tells the requester which members this node has reached. */
    record ProbeResults(String by, List<ProbeResult> results) implements PeerMessage {}

    record ProbeResult(long incarnation, int assignmentEpoch, boolean reached) {}
}
