package io.groupmembership.membership.peers;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import java.util.List;
import java.util.Map;

/** Messages between nodes outside the log. Lost ones are repeated. */
public sealed interface PeerMessage {
    /**
     * To the leader: this node is alive, with the state of its members.
     *
     * @param missing the number of members of each group that miss their heartbeats but are not suspected yet
     */
    record NodeReport(Command.Beat beat, Map<GroupKey, Integer> missing) implements PeerMessage {}

    /** To the leader: these members are gone. */
    record Suspicions(List<Command.Removal> targets) implements PeerMessage {}

    /** To the leader: what seats know about members that have three. Needs format level 6. */
    record SeatReports(List<SeatReport> reports) implements PeerMessage {}

    /** @param target has the epoch of the seat */
    record SeatReport(int seat, SeatState state, Command.Removal target) {}

    /** The order is part of the format. */
    enum SeatState {
        /** The member has missed a round. */
        MISSING,
        /** It seems to be gone. Only a hint: the seat confirms it again if it answers. */
        SILENT,
        /** It is revoked, and all that this seat has granted is over. That stays true forever. */
        EXPIRED
    }

    /** To every other node: can you reach these members? */
    record ProbeRequests(String requester, List<ProbeRequest> requests) implements PeerMessage {}

    record ProbeRequest(GroupKey group, String memberId, long incarnation, int assignmentEpoch) {}

    /** The answer to the asking node. */
    record ProbeResults(String by, List<ProbeResult> results) implements PeerMessage {}

    record ProbeResult(long incarnation, int assignmentEpoch, boolean reached) {}
}
