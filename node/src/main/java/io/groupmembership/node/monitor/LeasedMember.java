package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.node.monitor.ViewNumbers.ViewNumber;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.heartbeat.DatagramType;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.MemberHash;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.OwnState;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One member with a lease: its address, the path that {@link HeartbeatPath} chooses, and the datagrams to and from it.
 * It has a TCP connection only while it uses TCP or has not answered a ping. Used only on the event loop.
 */
final class LeasedMember extends PingedMember implements TcpConnection.Owner {
    private static final long NEW_KEY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final Wire wire;
    private final KeyChoice keys;
    private final long memberHash;
    private final HeartbeatPath path = new HeartbeatPath();
    private final TcpConnection line;
    private long newKeyNanos;

    /** The end of the last confirmed lease, until that has passed. */
    private long confirmedUntilNanos = Long.MAX_VALUE;

    LeasedMember(
            MonitoredMember member,
            GrantedLease lease,
            long nowNanos,
            long firstNanos,
            ViewNumber group,
            Heartbeats heartbeats,
            Wire wire) {
        super(member, lease, nowNanos, firstNanos, group, MemberAddress.of(member, wire.hosts(), nowNanos), heartbeats);
        this.wire = wire;
        this.newKeyNanos = nowNanos;
        this.keys = wire.keys().of(member);
        this.memberHash =
                MemberHash.of(member.group().namespace(), member.group().name(), member.memberId());
        this.line = new TcpConnection(wire.lines(), this, wire.in());
    }

    @Override
    boolean isCarriedByTcp() {
        return path.carrier() == DatagramPath.TCP;
    }

    @Override
    Timers.Priority priority() {
        if (isOneOfThree()) {
            return Timers.Priority.URGENT;
        }
        if (fingerprint() == OwnState.NEEDS_STREAM) {
            return missedRounds() > 0 ? Timers.Priority.WORKING_BUT_SILENT : Timers.Priority.WORKING;
        }
        // a member that needs TCP leaves one ping a minute unanswered
        return path.isUnanswered() && !isCarriedByTcp() ? Timers.Priority.SILENT : super.priority();
    }

    @Override
    void close() {
        line.close();
    }

    /** Counts a lease that has expired through this node's fault. One of three seats can't cause that alone. */
    void noteLapse(long nowNanos) {
        if (nowNanos >= confirmedUntilNanos) {
            confirmedUntilNanos = Long.MAX_VALUE;
            wire.meter().lapsedLeases += missedRounds() == 0 && !isRevoked() && !isOneOfThree() ? 1 : 0;
        }
    }

    // ---- outgoing

    /**
     * Pings over the chosen path; over TCP as soon as there is a connection.
     *
     * @param sequence for UDP; the ping over TCP uses the next one
     */
    @Override
    void ping(long sequence) {
        if (path.isUnanswered() && !place.isProven()) {
            // only before the first answer: afterwards, a lost ping says nothing about the address
            boolean _ = place.tryNext();
        }
        Optional<InetSocketAddress> target = place.target();
        if (target.isEmpty()) {
            wire.hosts().refresh(place.host(), wire.nowNanos());
            if (place.host().problem().isEmpty()) {
                // the first lookup is in progress
                onSendFailed();
            }
            return;
        }
        wire.keys().renew(keys, member());
        offerNewKey();
        // with three seats, a ping is repeated so soon that a connection for each would be a flood
        boolean mayUseTcp = !isOneOfThree() || missedRounds() > 0 || isCarriedByTcp();
        HeartbeatPath.Ping next = path.next(wire.nowNanos());
        HeartbeatPath.Ping by = mayUseTcp ? next : HeartbeatPath.Ping.BY_UDP;
        HeartbeatKey key = keys.next();
        boolean sent = false;
        if (by.byUdp()) {
            bePing(key, sequence);
            sent = wire.sendByUdp(key, target.get());
            if (sent) {
                wire.meter().pingsSent++;
            }
        }
        if (by.byTcp()) {
            boolean room = line.request(target.get(), wire.nowNanos(), patienceNanos(intervalNanos()));
            sent = room || (sent && !isCarriedByTcp());
        }
        if (!sent) {
            onSendFailed();
        }
    }

    /** Sends a ping that needs no answer. It uses only UDP, because an agent that needs TCP keeps its stream. */
    void pingOutsideRounds(long sequence) {
        place.target().ifPresent(target -> {
            bePing(keys.chosen(), sequence);
            wire.meter().pingsSent += wire.sendByUdp(keys.chosen(), target) ? 1 : 0;
        });
    }

    /**
     * An unknown key makes the agent fetch it. A short lease leaves no time for that once the old key is withdrawn, so
     * the agent gets a ping with the new key now and then.
     */
    private void offerNewKey() {
        if (isOneOfThree() && !path.isUnanswered() && wire.nowNanos() - newKeyNanos >= 0) {
            newKeyNanos = wire.nowNanos() + NEW_KEY_PAUSE_NANOS;
            keys.chooseInUse();
        }
    }

    /**
     * Slightly less than the four fifths of an interval from the second ping of a round to the first of the next one.
     */
    static long patienceNanos(long intervalNanos) {
        return intervalNanos * 7 / 10;
    }

    @Override
    public void mayPing() {
        if (path.isUnanswered() && heartbeats.monitor().isLeaseHeld(wire.nowNanos())) {
            HeartbeatKey key = keys.chosen();
            bePing(key, pingSequence(wire.nowNanos()));
            if (wire.sendByTcp(key, line)) {
                wire.meter().pingsSent++;
            }
        }
    }

    private void bePing(HeartbeatKey key, long sequence) {
        wire.out().bePing(key.id(), memberHash, incarnation(), epoch(), sequence, group.view, (int)
                TimeUnit.NANOSECONDS.toMillis(pingSpacingNanos()));
        wire.out().setFingerprint(fingerprint());
        complete();
    }

    private void complete() {
        wire.out().setSeat(seat());
        wire.out().setOwnPosition(heartbeats.concerns.positionOf(incarnation()));
    }

    /**
     * Sends a confirmation over the path of the ack. If the socket is full it is lost, like any datagram: the next ack
     * is confirmed too.
     */
    private void confirm(HeartbeatKey key, DatagramPath by, long ackSentNanos, long leaseNanos) {
        wire.out()
                .beConfirmation(
                        key.id(),
                        memberHash,
                        incarnation(),
                        epoch(),
                        nextSequence(),
                        group.view,
                        (int) TimeUnit.NANOSECONDS.toMillis(leaseNanos),
                        ackSentNanos);
        complete();
        switch (by) {
            case TCP -> {
                if (wire.sendByTcp(key, line)) {
                    wire.meter().confirmations++;
                }
            }
            case UDP ->
                place.target().ifPresent(target -> {
                    boolean _ = wire.sendByUdp(key, target);
                    wire.meter().confirmations++;
                });
        }
    }

    // ---- incoming

    @Override
    public boolean received(Datagram datagram) {
        return wire.isExpected(datagram, DatagramType.ACK, incarnation())
                && datagram.seat() == seat()
                && acked(datagram, DatagramPath.TCP);
    }

    /**
     * Handles a well-formed ack for this incarnation. The clock is read after its arrival, because the lease counts
     * from then.
     *
     * @return whether it is from the member; true even for an ack that does not count
     */
    boolean acked(Datagram ack, DatagramPath by) {
        HeartbeatKey key = wire.authentic(ack, memberHash, keys);
        if (key == null) {
            return false;
        }
        noteLapse(wire.nowNanos());
        boolean byTcpBefore = isCarriedByTcp();
        long sentNanos = ack.memberSentNanos();
        heartbeats.monitor().onAvailability(this, ack.availability(), ack.epoch(), ack.sequence(), wire.nowNanos());
        long leaseNanos =
                heartbeats.monitor().onAck(this, ack.epoch(), ack.sequence(), ack.answeredSequence(), wire.nowNanos());
        if (leaseNanos == NodeMonitor.IGNORED) {
            wire.meter().strayAcks++;
            return true;
        }
        wire.meter().ack();
        keys.answered(key);
        place.answered();
        path.acked(by);
        heartbeats.answered(this, byTcpBefore);
        if (leaseNanos > 0) {
            confirmedUntilNanos = wire.nowNanos() + leaseNanos;
            confirm(key, by, sentNanos, leaseNanos);
        }
        if (by == DatagramPath.UDP) {
            line.close();
        }
        return true;
    }

    // ---- evidence

    @Override
    Evidence with(Evidence evidence, String nodeId) {
        List<Evidence.Probe> probes = new ArrayList<>(evidence.probes());
        if (line.problem() != null) {
            String before = isCarriedByTcp() ? "; its last answer came over TCP" : "";
            probes.add(new Evidence.Probe(nodeId, DatagramPath.TCP.word(), line.problem() + before));
        }
        place.host().problem().ifPresent(problem -> probes.add(new Evidence.Probe(nodeId, "dns", problem)));
        return new Evidence(evidence.lastAckMillisAgo(), probes, evidence.monitorHealth());
    }
}
