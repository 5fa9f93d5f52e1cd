package io.groupmembership.membership.detection;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.Evidence.Probe;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.RemovalReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the evidence for a suspicion from the monitor's own pings, the probes of other nodes, and the monitor's
 * health.
 *
 * @param nodeId the monitoring node
 * @param monitored the number of members that it monitors
 * @param silent how many of these missed their last round
 */
record MonitorEvidence(String nodeId, int monitored, int silent) {
    /**
     * Returns the evidence against one member.
     *
     * @param health more figures about the monitor
     */
    Evidence of(MemberMonitor monitor, long nowNanos, Map<String, Long> health) {
        Map<String, Long> figures = new TreeMap<>(health);
        figures.put("membersMonitored", (long) monitored);
        figures.put("membersSilent", (long) silent);
        figures.put("leaseOverMillis", millis(monitor.nanosSinceLeaseEnd(nowNanos)));
        long silentMillis = monitor.hasEverAnswered() ? millis(nowNanos - monitor.lastAckNanos()) : -1;
        return new Evidence(silentMillis, probes(monitor, nowNanos), figures);
    }

    private List<Probe> probes(MemberMonitor monitor, long nowNanos) {
        List<Probe> probes = new ArrayList<>();
        if (monitor.isRevoked() && (monitor.reason() != LeaveReason.CRASHED || monitor.missedRounds() == 0)) {
            probes.add(new Probe(nodeId, "lease", "waited for the revoked lease to expire"));
        } else if (monitor.ignoresAcks(nowNanos)) {
            probes.add(new Probe(nodeId, monitor.member().mode().word(), RemovalReason.STALLED));
        } else if (monitor.slowRoundTripNanos() > 0) {
            String result = "answers take " + millis(monitor.slowRoundTripNanos()) + " ms, too long for the lease";
            probes.add(new Probe(nodeId, monitor.member().mode().word(), result));
        } else if (monitor.missedRounds() > 0) {
            String result =
                    "no answer to " + PingRounds.PINGS + " pings in each of " + monitor.missedRounds() + " rounds";
            probes.add(new Probe(nodeId, monitor.member().mode().word(), result));
        }
        HeartbeatMode mode = monitor.member().mode();
        // an agent is probed over TCP as well
        String path = mode == HeartbeatMode.UDP ? "udp, tcp" : mode.word();
        monitor.peerResults().all().forEach((peer, probe) -> {
            String ago = millis(nowNanos - probe.atNanos()) + " ms ago";
            String result =
                    probe.reached() ? "reached it " + ago : "no answer to " + PeerProbe.PINGS + " pings, " + ago;
            probes.add(new Probe(peer, path, result));
        });
        return probes;
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
