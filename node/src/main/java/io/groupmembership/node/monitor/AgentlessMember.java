package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.lease.GrantedLease;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A member without an agent: an accepted connection, or an HTTP status, counts as the ack of a ping. */
final class AgentlessMember extends PingedMember implements ProbeTarget.Owner {
    private static final int RESULT_CHARACTERS = 60;

    private final ProbeTarget probeTarget;
    private long acks;
    /** The newest failures, as many as the host has addresses; empty if the last ping was answered. */
    private final List<String> failures = new ArrayList<>();

    AgentlessMember(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos, MonitorDriver driver) {
        super(member, lease, nowNanos, firstNanos, driver);
        this.probeTarget = new ProbeTarget(address, member, this);
    }

    /**
     * Pings with one attempt, which may take a whole interval: a late answer also counts for the pings sent meanwhile.
     */
    @Override
    void ping(long sequence) {
        if (address.target().isEmpty()) {
            context.hosts().refresh(address.host(), context.nowNanos());
            address.host().problem().ifPresentOrElse(this::onFailed, this::onSendFailed);
        } else if (!context.agentlessProber().request(probeTarget, context.nowNanos(), intervalNanos())) {
            context.counters().lateTicks++;
            onSendFailed();
        }
    }

    @Override
    public void onReached() {
        failures.clear();
        address.onAnswer();
        driver.onReached(this, ++acks);
    }

    /**
     * Tries the host's next address: a name may have several addresses, and the member may listen on only one of them.
     */
    @Override
    public void onFailed(String result) {
        failures.add(address.target().map(at -> format(at) + ": ").orElse("") + result);
        while (failures.size() > Math.max(1, address.host().addresses().size())) {
            failures.removeFirst();
        }
        if (address.tryNext()) {
            boolean _ = context.agentlessProber().request(probeTarget, context.nowNanos(), intervalNanos());
        }
    }

    private static String format(InetSocketAddress at) {
        return new HostPort(at.getAddress().getHostAddress(), at.getPort()).toString();
    }

    @Override
    boolean usesTcp() {
        return false;
    }

    @Override
    Evidence extendEvidence(Evidence evidence, String nodeId) {
        List<Evidence.Probe> probes = new ArrayList<>(evidence.probes());
        for (String result : failures) {
            probes.add(new Evidence.Probe(
                    nodeId, member().mode().word(), result.substring(0, Math.min(result.length(), RESULT_CHARACTERS))));
        }
        return new Evidence(evidence.lastAckMillisAgo(), probes, evidence.monitorHealth());
    }

    @Override
    void close() {
        context.agentlessProber().close(probeTarget);
    }
}
