package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.PeerProbe;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.Timers.Timed;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramType;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.MemberHash;
import io.groupmembership.protocol.lease.OwnState;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Probes members for this node, or for those that monitor them, at most {@value #MOST} at a time. Further questions get no
 * answer, so the other node repeats them. The first probe goes over UDP; if there is no answer, it is repeated over
 * both UDP and TCP. Used only on the event loop.
 */
final class Probing {
    private static final int MOST = 100_000;

    /** A probe for this node does not replace one for the monitor, which waits for its result. */
    private record Key(long incarnation, boolean isOwn) {
        Key(MonitoredMember member, String asker) {
            this(member.incarnation(), asker.equals(FailureDetector.THIS_NODE));
        }
    }

    private final class Probed extends Timed implements TcpConnection.Owner, Connection.Owner {
        private final MonitoredMember member;
        private final String asker;
        private final PeerProbe probe;
        private final MemberAddress place;
        private final KeyChoice keys;
        private final long memberHash;
        private final TcpConnection line;
        private final Connection connection;
        private long firstSequence = Long.MAX_VALUE;
        private int pings;

        Probed(MonitoredMember member, String asker, long nowNanos) {
            this.member = member;
            this.asker = asker;
            this.probe = new PeerProbe(member.intervalNanos(), nowNanos);
            this.place = MemberAddress.of(member, wire.hosts(), nowNanos);
            this.keys = wire.keys().of(member);
            this.memberHash =
                    MemberHash.of(member.group().namespace(), member.group().name(), member.memberId());
            this.line = new TcpConnection(wire.lines(), this, wire.in());
            this.connection = new Connection(place, member, this);
        }

        /** A probe may save its member from removal, so it must not wait longer than the monitor's own pings. */
        @Override
        Timers.Priority priority() {
            if (member.mode() == HeartbeatMode.UDP && member.fingerprint() == OwnState.NEEDS_STREAM) {
                return isOwn() ? Timers.Priority.WORKING : Timers.Priority.WORKING_BUT_SILENT;
            }
            return isOwn() ? Timers.Priority.NORMAL : Timers.Priority.SILENT;
        }

        @Override
        long take(long nowNanos) {
            switch (probe.tick(nowNanos)) {
                case PING -> place.target().ifPresent(target -> ping(target, nowNanos));
                case FAILED -> {
                    if (connection.waiting) {
                        end(this); // there was no attempt, so there is no finding
                    } else {
                        found(this, Availability.SILENT);
                    }
                    return NEVER;
                }
                case NOTHING -> {}
            }
            return probe.dueNanos();
        }

        private void ping(InetSocketAddress target, long nowNanos) {
            if (member.mode() != HeartbeatMode.UDP) {
                boolean _ = wire.connections().request(connection, nowNanos, member.intervalNanos());
                return;
            }
            HeartbeatKey key = keys.next();
            beProbe(key);
            if (wire.sendByUdp(key, target)) {
                wire.meter().probesSent++;
            }
            if (pings > 0) {
                boolean _ = line.request(target, nowNanos, LeasedMember.patienceNanos(member.intervalNanos()));
            }
            pings++;
        }

        @Override
        public void reached() {
            reached(Availability.AVAILABLE);
        }

        private void reached(Availability availability) {
            if (probe.onAnswer()) {
                found(this, availability);
            }
        }

        /** Tries the next address at once; after the last one the next ping starts over. */
        @Override
        public void failed(String result) {
            if (place.tryNext()) {
                boolean _ = wire.connections().request(connection, wire.nowNanos(), member.intervalNanos());
            }
        }

        @Override
        public void mayPing() {
            HeartbeatKey key = keys.chosen();
            beProbe(key);
            if (wire.sendByTcp(key, line)) {
                wire.meter().probesSent++;
            }
        }

        private void beProbe(HeartbeatKey key) {
            // the clock is the sequence: it grows even across restarts, so an answer to an older probe is never
            // mistaken for an answer to this one
            long sequence = wire.nowNanos();
            firstSequence = Math.min(firstSequence, sequence);
            wire.out().beProbe(key.id(), memberHash, member.incarnation(), member.assignmentEpoch(), sequence);
            wire.out().setOffersWork(isOwn());
        }

        private boolean isOwn() {
            return asker.equals(FailureDetector.THIS_NODE);
        }

        @Override
        public boolean received(Datagram datagram) {
            return wire.isExpected(datagram, DatagramType.PROBE_ANSWER, member.incarnation()) && answered(datagram);
        }

        /** Handles a well-formed answer for this incarnation; returns whether it answers this probe. */
        boolean answered(Datagram answer) {
            if (answer.answeredSequence() < firstSequence) {
                wire.meter().strayAcks++;
                return false;
            }
            HeartbeatKey key = wire.authentic(answer, memberHash, keys);
            if (key == null) {
                return false;
            }
            keys.answered(key);
            if (isOwn() && probe.restartIfConnecting(answer.availability(), wire.nowNanos())) {
                pings = 0;
                timers.set(this, probe.dueNanos());
            } else if (pings > 1 || !answer.availability().isDisconnected() || !isOwn()) {
                // an agent that has only just joined has its stream by the next ping
                reached(answer.availability());
            }
            return true;
        }
    }

    private final Wire wire;
    private final Timers timers;
    private final Map<Key, Probed> byIncarnation = new HashMap<>();
    private final Map<Long, Availability> answers = new HashMap<>();
    private Map<String, List<PeerMessage.ProbeResult>> findings = new LinkedHashMap<>();

    Probing(Wire wire, Timers timers) {
        this.wire = wire;
        this.timers = timers;
    }

    void begin(MonitoredMember member, String asker, long nowNanos) {
        Probed before = byIncarnation.get(new Key(member, asker));
        if (before != null) {
            // a monitor asks in every round, so a slow node that began again each time would never answer
            if (!asker.equals(FailureDetector.THIS_NODE)
                    && before.asker.equals(asker)
                    && before.member.equals(member)) {
                return;
            }
            end(before);
        } else if (byIncarnation.size() >= MOST) {
            return;
        }
        Probed probed = new Probed(member, asker, nowNanos);
        byIncarnation.put(new Key(member, asker), probed);
        timers.set(probed, probed.probe.dueNanos());
    }

    private void end(Probed probed) {
        byIncarnation.remove(new Key(probed.member, probed.asker));
        timers.cancel(probed);
        probed.line.close();
        wire.connections().close(probed.connection);
        wire.hosts().release(probed.place.host());
    }

    /** Handles a well-formed answer over UDP. */
    void answered(Datagram answer) {
        Probed own = byIncarnation.get(new Key(answer.incarnation(), true));
        Probed forMonitor = byIncarnation.get(new Key(answer.incarnation(), false));
        if (own == null && forMonitor == null) {
            wire.meter().strayAcks++;
        }
        if (own != null) {
            boolean _ = own.answered(answer);
        }
        if (forMonitor != null) {
            boolean _ = forMonitor.answered(answer);
        }
    }

    private void found(Probed probed, Availability availability) {
        if (probed.isOwn() || availability.isDisconnected()) {
            answers.put(probed.member.incarnation(), availability);
        }
        if (!probed.isOwn()) {
            findings.computeIfAbsent(probed.asker, asker -> new ArrayList<>())
                    .add(new PeerMessage.ProbeResult(
                            probed.member.incarnation(),
                            probed.member.assignmentEpoch(),
                            availability != Availability.SILENT));
        }
        end(probed);
    }

    /** Reports the answers that stay on this node. A handover may be waiting for them. */
    void tellOfAvailability(MonitorListener listener) {
        if (!answers.isEmpty()) {
            listener.probed(Map.copyOf(answers));
            answers.clear();
        }
    }

    /** Reports the findings, and clears them. */
    void tell(MonitorListener listener) {
        if (!findings.isEmpty()) {
            Map<String, List<PeerMessage.ProbeResult>> told = findings;
            findings = new LinkedHashMap<>();
            told.forEach(listener::answer);
        }
    }
}
