package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.PeerProbe;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.TimerQueue.Timer;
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
 * Probes members outside their regular heartbeats, at the request of this node or of their monitor, at most
 * {@value #MAX_PROBES} at a time. Further requests get no answer, so the other node retries them. The first probe goes
 * over UDP; if there is no answer, it is repeated over both UDP and TCP. Used only on the event loop.
 */
final class OnDemandProber {
    private static final int MAX_PROBES = 100_000;

    /** Identifies a probe. One for this node does not replace one for the monitor, which waits for its result. */
    private record Key(long incarnation, boolean isOwn) {
        Key(MonitoredMember member, String requester) {
            this(member.incarnation(), requester.equals(FailureDetector.THIS_NODE));
        }
    }

    private final class ActiveProbe extends Timer implements AgentConnection.Owner, ProbeTarget.Owner {
        private final MonitoredMember member;
        private final String requester;
        private final PeerProbe probe;
        private final MemberAddress address;
        private final HeartbeatKeySelector keys;
        private final long memberHash;
        private final AgentConnection tcp;
        private final ProbeTarget probeTarget;
        private long firstSequence = Long.MAX_VALUE;
        private int pings;

        ActiveProbe(MonitoredMember member, String requester, long nowNanos) {
            this.member = member;
            this.requester = requester;
            this.probe = new PeerProbe(member.intervalNanos(), nowNanos);
            this.address = MemberAddress.of(member, context.hosts(), nowNanos);
            this.keys = context.keys().of(member);
            this.memberHash =
                    MemberHash.of(member.group().namespace(), member.group().name(), member.memberId());
            this.tcp = new AgentConnection(context.agentConnections(), this, context.in());
            this.probeTarget = new ProbeTarget(address, member, this);
        }

        /** A probe may save its member from removal, so it must not wait longer than the monitor's own pings. */
        @Override
        TimerQueue.Priority priority() {
            if (member.mode() == HeartbeatMode.UDP && member.fingerprint() == OwnState.NEEDS_STREAM) {
                return isOwn() ? TimerQueue.Priority.WORKING : TimerQueue.Priority.WORKING_BUT_SILENT;
            }
            return isOwn() ? TimerQueue.Priority.NORMAL : TimerQueue.Priority.SILENT;
        }

        @Override
        long fire(long nowNanos) {
            switch (probe.tick(nowNanos)) {
                case PING -> address.target().ifPresent(target -> ping(target, nowNanos));
                case FAILED -> {
                    if (probeTarget.waiting) {
                        end(this); // there was no attempt, so there is no finding
                    } else {
                        finish(this, Availability.SILENT);
                    }
                    return NEVER;
                }
                case NOTHING -> {}
            }
            return probe.dueNanos();
        }

        private void ping(InetSocketAddress target, long nowNanos) {
            if (member.mode() != HeartbeatMode.UDP) {
                boolean _ = context.agentlessProber().request(probeTarget, nowNanos, member.intervalNanos());
                return;
            }
            HeartbeatKey key = keys.next();
            prepareProbe(key);
            if (context.sendByUdp(key, target)) {
                context.counters().probesSent++;
            }
            if (pings > 0) {
                boolean _ = tcp.request(target, nowNanos, AgentMember.tcpTimeoutNanos(member.intervalNanos()));
            }
            pings++;
        }

        @Override
        public void onReached() {
            reached(Availability.AVAILABLE);
        }

        private void reached(Availability availability) {
            if (probe.onAnswer()) {
                finish(this, availability);
            }
        }

        /** Tries the next address at once; after the last one the next ping starts over. */
        @Override
        public void onFailed(String result) {
            if (address.tryNext()) {
                boolean _ = context.agentlessProber().request(probeTarget, context.nowNanos(), member.intervalNanos());
            }
        }

        @Override
        public void onReadyToSend() {
            HeartbeatKey key = keys.chosen();
            prepareProbe(key);
            if (context.sendByTcp(key, tcp)) {
                context.counters().probesSent++;
            }
        }

        private void prepareProbe(HeartbeatKey key) {
            // the clock is the sequence: it grows even across restarts, so an answer to an older probe is never
            // mistaken for an answer to this one
            long sequence = context.nowNanos();
            firstSequence = Math.min(firstSequence, sequence);
            context.out().beProbe(key.id(), memberHash, member.incarnation(), member.assignmentEpoch(), sequence);
            context.out().setOffersWork(isOwn());
        }

        private boolean isOwn() {
            return requester.equals(FailureDetector.THIS_NODE);
        }

        @Override
        public boolean onDatagram(Datagram datagram) {
            return context.isExpected(datagram, DatagramType.PROBE_ANSWER, member.incarnation()) && onAnswer(datagram);
        }

        /** Handles a well-formed answer for this incarnation; returns whether it answers this probe. */
        boolean onAnswer(Datagram answer) {
            if (answer.answeredSequence() < firstSequence) {
                context.counters().strayAcks++;
                return false;
            }
            HeartbeatKey key = context.authenticate(answer, memberHash, keys);
            if (key == null) {
                return false;
            }
            keys.onAnswer(key);
            if (isOwn() && probe.restartIfConnecting(answer.availability(), context.nowNanos())) {
                pings = 0;
                timers.set(this, probe.dueNanos());
            } else if (pings > 1 || !answer.availability().isDisconnected() || !isOwn()) {
                // an agent that has only just joined has its stream by the next ping
                reached(answer.availability());
            }
            return true;
        }
    }

    private final LoopContext context;
    private final TimerQueue timers;
    private final Map<Key, ActiveProbe> byIncarnation = new HashMap<>();
    private final Map<Long, Availability> answers = new HashMap<>();
    private Map<String, List<PeerMessage.ProbeResult>> findings = new LinkedHashMap<>();

    OnDemandProber(LoopContext context, TimerQueue timers) {
        this.context = context;
        this.timers = timers;
    }

    void begin(MonitoredMember member, String requester, long nowNanos) {
        ActiveProbe before = byIncarnation.get(new Key(member, requester));
        if (before != null) {
            // a monitor asks in every round, so a slow node that began again each time would never answer
            if (!requester.equals(FailureDetector.THIS_NODE)
                    && before.requester.equals(requester)
                    && before.member.equals(member)) {
                return;
            }
            end(before);
        } else if (byIncarnation.size() >= MAX_PROBES) {
            return;
        }
        ActiveProbe active = new ActiveProbe(member, requester, nowNanos);
        byIncarnation.put(new Key(member, requester), active);
        timers.set(active, active.probe.dueNanos());
    }

    private void end(ActiveProbe active) {
        byIncarnation.remove(new Key(active.member, active.requester));
        timers.cancel(active);
        active.tcp.close();
        context.agentlessProber().close(active.probeTarget);
        context.hosts().release(active.address.host());
    }

    /** Handles a well-formed answer over UDP. */
    void onAnswer(Datagram answer) {
        ActiveProbe own = byIncarnation.get(new Key(answer.incarnation(), true));
        ActiveProbe forMonitor = byIncarnation.get(new Key(answer.incarnation(), false));
        if (own == null && forMonitor == null) {
            context.counters().strayAcks++;
        }
        if (own != null) {
            boolean _ = own.onAnswer(answer);
        }
        if (forMonitor != null) {
            boolean _ = forMonitor.onAnswer(answer);
        }
    }

    private void finish(ActiveProbe active, Availability availability) {
        if (active.isOwn() || availability.isDisconnected()) {
            answers.put(active.member.incarnation(), availability);
        }
        if (!active.isOwn()) {
            findings.computeIfAbsent(active.requester, requester -> new ArrayList<>())
                    .add(new PeerMessage.ProbeResult(
                            active.member.incarnation(),
                            active.member.assignmentEpoch(),
                            availability != Availability.SILENT));
        }
        end(active);
    }

    /** Reports the answers that stay on this node. A handover may be waiting for them. */
    void flushAvailability(MonitorListener listener) {
        if (!answers.isEmpty()) {
            listener.onAvailability(Map.copyOf(answers));
            answers.clear();
        }
    }

    /** Reports the findings, and clears them. */
    void flushResults(MonitorListener listener) {
        if (!findings.isEmpty()) {
            Map<String, List<PeerMessage.ProbeResult>> batch = findings;
            findings = new LinkedHashMap<>();
            batch.forEach(listener::sendProbeResults);
        }
    }
}
