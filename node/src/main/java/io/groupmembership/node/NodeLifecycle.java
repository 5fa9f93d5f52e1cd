package io.groupmembership.node;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.node.access.EvictionCauses;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.detection.LeaderLoop;
import io.groupmembership.node.detection.MemberNames;
import io.groupmembership.node.detection.MonitorAssignmentListener;
import io.groupmembership.node.detection.PeerMessenger;
import io.groupmembership.node.http.connection.ConnectionLimiter;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.monitor.HeartbeatDetector;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.node.monitor.ProbeNetworks;
import io.groupmembership.node.plans.FailoverRunner;
import io.groupmembership.node.plans.LeadPlannerLoop;
import io.groupmembership.node.plans.PlannerLoop;
import io.groupmembership.node.plans.ShardPlannerLoop;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.node.tls.PlainTextGuard;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.ThisMachine;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a node, starts its parts in order, and stops them in reverse order. */
@ApplicationScoped
public class NodeLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    /** This priority starts the node after all state listeners have registered. */
    private static final int LAST = 10_000;

    private static final BootClock CLOCK = BootClock.system();
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    private final NodeIdentity identity;
    private final RaftNode raft;
    private final ClusterTiming timing;
    private final MemberKeyProvider keys;
    private final NodeTls tls;
    private final NodeSettings settings;
    private final ProbeNetworks networks;
    private final PodSource pods;
    private final AvailabilityTracker missed;
    private final FailoverRunner failover;
    private @Nullable HeartbeatDetector detector;
    private @Nullable LeaderLoop leaderLoop;
    private @Nullable PeerMessenger messenger;
    private final List<PlannerLoop<?>> plans;

    @Inject
    public NodeLifecycle(
            NodeIdentity identity,
            RaftNode raft,
            ClusterTiming timing,
            MemberKeyProvider keys,
            NodeTls tls,
            NodeSettings settings,
            ProbeNetworks networks,
            PodSource pods,
            AvailabilityTracker missed,
            FailoverRunner failover) {
        this.failover = failover;
        this.networks = networks;
        this.pods = pods;
        this.missed = missed;
        this.identity = identity;
        this.raft = raft;
        this.plans = List.of(new ShardPlannerLoop(raft, missed), new LeadPlannerLoop(raft, missed, failover));
        this.timing = timing;
        this.keys = keys;
        this.tls = tls;
        this.settings = settings;
    }

    void start(@Observes @Priority(LAST) StartupEvent event, ConnectionLimiter connections) throws IOException {
        PlainTextGuard.warning(tls.isOn(), identity.bind(), settings.insecure()).ifPresent(LOG::warn);
        OpenFileLimit files = OpenFileLimit.ofThisProcess();
        if (files.maxStreams() < settings.maxWatchers()) {
            LOG.info(
                    "this process may open {} files, so it serves only {} streams, not {} as set by gm.max-watchers:"
                            + " raise the limit (ulimit -n)",
                    files.max(),
                    files.maxStreams(),
                    settings.maxWatchers());
        }
        settings.nodeLease()
                .ifPresent(_ -> LOG.warn(
                        "gm.node-lease is obsolete and ignored: the lease is {} ms on all nodes",
                        timing.nodeLeaseMillis()));
        String nodeId = identity.nodeId();
        LeaderLoop newLeaderLoop = new LeaderLoop(raft, registration(), timing, CLOCK::nanos);
        long bootId = ThisMachine.named(settings.machine().orElse(null)).bootId(new SecureRandom().nextLong());
        PeerMessenger newMessenger = new PeerMessenger(nodeId, bootId, timing, raft, newLeaderLoop, missed, failover);
        leaderLoop = newLeaderLoop;
        messenger = newMessenger;
        raft.mailbox().setReceiver(newMessenger::onMessage);
        HeartbeatDetector newDetector = HeartbeatDetector.open(
                new InetSocketAddress(identity.bind(), identity.self().udpPort()),
                newMessenger,
                new HeartbeatDetector.Settings(nodeId, timing, keys, CLOCK::nanos, networks));
        detector = newDetector;
        newMessenger.setDetector(newDetector);
        connections.setRenewalCheck(() -> newDetector.stats().isRenewalLate());
        newLeaderLoop.setProber(member -> newDetector.probe(member, LeaderLoop.REJOIN_REQUESTER));
        raft.addListener(new MonitorAssignmentListener(nodeId, raft, newDetector));
        raft.addListener(new MemberNames(newDetector));
        EvictionCauses causes =
                new EvictionCauses(nodeId, pods, () -> raft.role().isLeader());
        raft.addListener(causes);
        newLeaderLoop.setExplainer(causes::withCause);
        raft.start();
        newLeaderLoop.start();
        plans.forEach(PlannerLoop::start);
        LOG.info(
                "{} of cluster {} serves {}, leases by {}",
                identity.self().peerId(),
                identity.cluster().name(),
                httpAddress(),
                CLOCK.source().word());
    }

    private Command.NodeUp registration() {
        String nodeId = identity.nodeId();
        return new Command.NodeUp(
                nodeId,
                httpAddress(),
                identity.udpAddress(),
                NodeRecord.hashKey(nodeId, httpAddress(), identity.cluster().name()));
    }

    private String httpAddress() {
        return identity.httpAddress(tls.isOn());
    }

    void stop(@Observes ShutdownEvent event) {
        plans.forEach(PlannerLoop::close);
        if (detector != null) {
            detector.stopBeating();
        }
        if (leaderLoop != null) {
            leaderLoop.leave(LEAVE_TIMEOUT);
        }
        raft.stop(LEAVE_TIMEOUT);
        if (detector != null) {
            detector.close();
        }
        if (messenger != null) {
            messenger.close();
        }
    }

    /** Returns the failure detector, or null before the node has started. */
    public @Nullable HeartbeatDetector detector() {
        return detector;
    }
}
