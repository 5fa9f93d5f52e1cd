package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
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
 * A monitored member that has an agent, and therefore a lease: its address, the path that {@link TransportSelector}
 * chooses, and the datagrams to and from it. It has a TCP connection only while it uses TCP or has not answered a ping.
 * Used only on the event loop.
 */
final class AgentMember extends PingedMember implements AgentConnection.Owner {
    private static final long NEW_KEY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final HeartbeatKeySelector keys;
    private final long memberHash;
    private final TransportSelector transport = new TransportSelector();
    private final AgentConnection tcp;
    private long newKeyNanos;

    /** The end of the last confirmed lease, until that has passed. */
    private long confirmedUntilNanos = Long.MAX_VALUE;

    AgentMember(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos, MonitorDriver driver) {
        super(member, lease, nowNanos, firstNanos, driver);
        this.newKeyNanos = nowNanos;
        this.keys = context.keys().of(member);
        this.memberHash =
                MemberHash.of(member.group().namespace(), member.group().name(), member.memberId());
        this.tcp = new AgentConnection(context.agentConnections(), this, context.in());
    }

    @Override
    boolean usesTcp() {
        return transport.lastAckPath() == DatagramPath.TCP;
    }

    @Override
    TimerQueue.Priority priority() {
        if (isOneOfThree()) {
            return TimerQueue.Priority.URGENT;
        }
        if (fingerprint() == OwnState.NEEDS_STREAM) {
            return missedRounds() > 0 ? TimerQueue.Priority.WORKING_BUT_SILENT : TimerQueue.Priority.WORKING;
        }
        // a member that needs TCP leaves one ping a minute unanswered
        return transport.isUnanswered() && !usesTcp() ? TimerQueue.Priority.SILENT : super.priority();
    }

    @Override
    void close() {
        tcp.close();
    }

    /** Counts a lease that has expired through this node's fault. One of three seats can't cause that alone. */
    void countLapsedLease(long nowNanos) {
        if (nowNanos >= confirmedUntilNanos) {
            confirmedUntilNanos = Long.MAX_VALUE;
            context.counters().lapsedLeases += missedRounds() == 0 && !isRevoked() && !isOneOfThree() ? 1 : 0;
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
        if (transport.isUnanswered() && !address.hasAnswered()) {
            // only before the first answer: afterwards, a lost ping says nothing about the address
            boolean _ = address.tryNext();
        }
        Optional<InetSocketAddress> target = address.target();
        if (target.isEmpty()) {
            context.hosts().refresh(address.host(), context.nowNanos());
            if (address.host().problem().isEmpty()) {
                // the first lookup is in progress
                onSendFailed();
            }
            return;
        }
        context.keys().renew(keys, member());
        offerNewKey();
        // with three seats, a ping is repeated so soon that a connection for each would be a flood
        boolean mayUseTcp = !isOneOfThree() || missedRounds() > 0 || usesTcp();
        TransportSelector.Ping next = transport.next(context.nowNanos());
        TransportSelector.Ping by = mayUseTcp ? next : TransportSelector.Ping.BY_UDP;
        HeartbeatKey key = keys.next();
        boolean sent = false;
        if (by.byUdp()) {
            preparePing(key, sequence);
            sent = context.sendByUdp(key, target.get());
            if (sent) {
                context.counters().pingsSent++;
            }
        }
        if (by.byTcp()) {
            boolean room = tcp.request(target.get(), context.nowNanos(), tcpTimeoutNanos(intervalNanos()));
            sent = room || (sent && !usesTcp());
        }
        if (!sent) {
            onSendFailed();
        }
    }

    /** Sends a ping that needs no answer. It uses only UDP, because an agent that needs TCP keeps its stream. */
    void pingOutsideRounds(long sequence) {
        address.target().ifPresent(target -> {
            preparePing(keys.chosen(), sequence);
            context.counters().pingsSent += context.sendByUdp(keys.chosen(), target) ? 1 : 0;
        });
    }

    /**
     * Periodically pings a member that has three seats with the current key, which makes its agent fetch that key. Its
     * short lease would leave no time for that once the old key is withdrawn.
     */
    private void offerNewKey() {
        if (isOneOfThree() && !transport.isUnanswered() && context.nowNanos() - newKeyNanos >= 0) {
            newKeyNanos = context.nowNanos() + NEW_KEY_INTERVAL_NANOS;
            keys.chooseInUse();
        }
    }

    /**
     * Returns how long to wait for an answer over TCP: slightly less than the four fifths of an interval from the
     * second ping of a round to the first of the next one.
     */
    static long tcpTimeoutNanos(long intervalNanos) {
        return intervalNanos * 7 / 10;
    }

    @Override
    public void onReadyToSend() {
        if (transport.isUnanswered() && driver.monitor().isLeaseHeld(context.nowNanos())) {
            HeartbeatKey key = keys.chosen();
            preparePing(key, pingSequence(context.nowNanos()));
            if (context.sendByTcp(key, tcp)) {
                context.counters().pingsSent++;
            }
        }
    }

    private void preparePing(HeartbeatKey key, long sequence) {
        context.out().bePing(key.id(), memberHash, incarnation(), epoch(), sequence, group.view(), (int)
                TimeUnit.NANOSECONDS.toMillis(pingSpacingNanos()));
        context.out().setFingerprint(fingerprint());
        addSeatAndPosition();
    }

    private void addSeatAndPosition() {
        context.out().setSeat(seat());
        context.out().setOwnPosition(driver.lastChanges.positionOf(incarnation()));
    }

    /**
     * Sends a confirmation over the path of the ack. If the socket is full it is lost, like any datagram: the next ack
     * is confirmed too.
     */
    private void confirm(HeartbeatKey key, DatagramPath by, long ackSentNanos, long leaseNanos) {
        context.out()
                .beConfirmation(
                        key.id(),
                        memberHash,
                        incarnation(),
                        epoch(),
                        nextSequence(),
                        group.view(),
                        (int) TimeUnit.NANOSECONDS.toMillis(leaseNanos),
                        ackSentNanos);
        addSeatAndPosition();
        switch (by) {
            case TCP -> {
                if (context.sendByTcp(key, tcp)) {
                    context.counters().confirmations++;
                }
            }
            case UDP ->
                address.target().ifPresent(target -> {
                    boolean _ = context.sendByUdp(key, target);
                    context.counters().confirmations++;
                });
        }
    }

    // ---- incoming

    @Override
    public boolean onDatagram(Datagram datagram) {
        return context.isExpected(datagram, DatagramType.ACK, incarnation())
                && datagram.seat() == seat()
                && onAck(datagram, DatagramPath.TCP);
    }

    /**
     * Handles a well-formed ack for this incarnation. The clock is read after its arrival, because the lease counts
     * from then.
     *
     * @return whether it is from the member; true even for an ack that does not count
     */
    boolean onAck(Datagram ack, DatagramPath by) {
        HeartbeatKey key = context.authenticate(ack, memberHash, keys);
        if (key == null) {
            return false;
        }
        countLapsedLease(context.nowNanos());
        boolean byTcpBefore = usesTcp();
        long sentNanos = ack.memberSentNanos();
        driver.monitor()
                .onAvailability(
                        this, ack.availability(), ack.runningWork(), ack.epoch(), ack.sequence(), context.nowNanos());
        long leaseNanos =
                driver.monitor().onAck(this, ack.epoch(), ack.sequence(), ack.answeredSequence(), context.nowNanos());
        if (leaseNanos == NodeMonitor.IGNORED) {
            context.counters().strayAcks++;
            return true;
        }
        context.counters().recordAck();
        keys.onAnswer(key);
        address.onAnswer();
        transport.onAck(by);
        driver.afterAck(this, byTcpBefore);
        if (leaseNanos > 0) {
            confirmedUntilNanos = context.nowNanos() + leaseNanos;
            confirm(key, by, sentNanos, leaseNanos);
        }
        if (by == DatagramPath.UDP) {
            tcp.close();
        }
        return true;
    }

    // ---- evidence

    @Override
    Evidence extendEvidence(Evidence evidence, String nodeId) {
        List<Evidence.Probe> probes = new ArrayList<>(evidence.probes());
        if (tcp.problem() != null) {
            String before = usesTcp() ? "; its last answer came over TCP" : "";
            probes.add(new Evidence.Probe(nodeId, DatagramPath.TCP.word(), tcp.problem() + before));
        }
        address.host().problem().ifPresent(problem -> probes.add(new Evidence.Probe(nodeId, "dns", problem)));
        return new Evidence(evidence.lastAckMillisAgo(), probes, evidence.monitorHealth());
    }
}
