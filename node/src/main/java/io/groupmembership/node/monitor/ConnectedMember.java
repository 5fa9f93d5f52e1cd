package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.ViewNumbers.ViewNumber;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.lease.GrantedLease;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A member without an agent: an accepted connection, or an HTTP status, counts as the ack of a ping. */
final class ConnectedMember extends PingedMember implements Connection.Owner {
    private static final int RESULT_CHARACTERS = 60;

    private final Wire wire;
    private final Connection connection;
    private long acks;
    /** The failures of the last ping, one for each address of the host; empty if it was answered. */
    private final List<String> failures = new ArrayList<>();

    private boolean allTried;

    ConnectedMember(
            MonitoredMember member,
            GrantedLease lease,
            long nowNanos,
            long firstNanos,
            ViewNumber group,
            Heartbeats heartbeats,
            Wire wire) {
        super(member, lease, nowNanos, firstNanos, group, MemberAddress.of(member, wire.hosts(), nowNanos), heartbeats);
        this.wire = wire;
        this.connection = new Connection(place, member, this);
    }

    /**
     * Pings with one attempt, which may take a whole interval: a late answer also counts for the pings sent meanwhile.
     */
    @Override
    void ping(long sequence) {
        if (place.target().isEmpty()) {
            wire.hosts().refresh(place.host(), wire.nowNanos());
            place.host().problem().ifPresentOrElse(this::failed, this::onSendFailed);
        } else if (!wire.connections().request(connection, wire.nowNanos(), intervalNanos())) {
            wire.meter().lateTicks++;
            onSendFailed();
        }
    }

    @Override
    public void reached() {
        failures.clear();
        place.answered();
        heartbeats.reached(this, ++acks);
    }

    /**
     * Tries the host's next address: a name may have several addresses, and the member may listen on only one of them.
     */
    @Override
    public void failed(String result) {
        if (allTried) {
            failures.clear();
        }
        failures.add(place.target().map(at -> shown(at) + ": ").orElse("") + result);
        allTried = !place.tryNext();
        if (!allTried) {
            boolean _ = wire.connections().request(connection, wire.nowNanos(), intervalNanos());
        }
    }

    private static String shown(InetSocketAddress at) {
        return new HostPort(at.getAddress().getHostAddress(), at.getPort()).toString();
    }

    @Override
    boolean isCarriedByTcp() {
        return false;
    }

    @Override
    Evidence with(Evidence evidence, String nodeId) {
        List<Evidence.Probe> probes = new ArrayList<>(evidence.probes());
        for (String result : failures) {
            probes.add(new Evidence.Probe(
                    nodeId,
                    member().mode().word(),
                    result.length() <= RESULT_CHARACTERS ? result : result.substring(0, RESULT_CHARACTERS)));
        }
        return new Evidence(evidence.lastAckMillisAgo(), probes, evidence.monitorHealth());
    }

    @Override
    void close() {
        wire.connections().close(connection);
    }
}
