package io.groupmembership.node.monitor;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.List;
import java.util.Map;

/**
 * Receives a node's findings about the members that it monitors. Called on the event loop, so each call must return at
 * once. Lost reports are repeated.
 */
public interface MonitorListener {
    /** These members are gone. Never empty; repeated every second or interval until the state has changed. */
    void onSuspected(List<Command.Removal> targets);

    /** What seats know about members that have three. Never empty; repeated until the state has changed. */
    void onSeatReports(List<PeerMessage.SeatReport> reports);

    /** These members need another monitor, or this one with a new epoch. */
    void reassign(List<Command.Assignment> assignments);

    /** These seats need another node. */
    void moveSeats(List<Command.SeatMove> moves);

    /** These members miss their heartbeats: can other nodes reach them? */
    void requestProbes(List<PeerMessage.ProbeRequest> questions);

    /** These members answer, but their agents can't use the API. Repeated in each round. */
    default void onDisconnected(Map<PeerMessage.ProbeRequest, Availability> members) {}

    /** By incarnation, the results of this node's own probes, and of others that have found a member disconnected. */
    default void onAvailability(Map<Long, Availability> answers) {}

    /** This node's answers to another node's questions. */
    void sendProbeResults(String requester, List<PeerMessage.ProbeResult> findings);

    /**
     * The loop is alive; called every tick.
     *
     * @param nonce once the beat with this number is committed and applied, this node has a lease that started at the
     *     time of this call
     * @param missing the number of members of each group that miss their heartbeats but are not suspected yet
     */
    void onBeat(long nonce, Map<GroupKey, Integer> missing);
}
