package io.groupmembership.node.health;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.api.RaftState;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * A node is ready if the cluster is formed, and the node knows the leader, has caught up with it, and makes progress.
 * The other nodes must have reached it too, because a drain takes the next node once this one is ready.
 * Whether it counts as live is reported, but not required: a node that keeps restarting can serve clients long before
 * it is given members. The answer comes from the node's own state, because a probe must not wait for a majority.
 */
@Readiness
@ApplicationScoped
class ReadinessCheck implements HealthCheck {
    private final Replica replica;
    private final String nodeId;

    ReadinessCheck(Replica replica, NodeIdentity identity) {
        this.replica = replica;
        this.nodeId = identity.nodeId();
    }

    @Override
    public HealthCheckResponse call() {
        RaftStatus status = replica.status();
        RaftState.Stall stall = status.state().stall();
        Function<MembershipState, Optional<NodeRecord>> own = state -> state.node(nodeId);
        // a stuck state machine may hold the lock of the state
        Optional<NodeRecord> known =
                stall == null ? replica.read(own) : replica.tryRead(own).flatMap(Function.identity());
        HealthCheckResponseBuilder answer = HealthCheckResponse.named("cluster")
                .status(stall == null
                        && status.ready()
                        && known.isPresent()
                        && replica.servesClients()
                        && replica.isReachable())
                .withData("role", status.state().role())
                .withData("leader", status.leaderNodeId().orElse(""))
                .withData("caughtUp", status.ready())
                .withData("formed", replica.servesClients())
                .withData("reachable", replica.isReachable());
        if (stall != null) {
            answer.withData("stalled", stall.reason());
        }
        // during a stall, a missing record may only be locked
        if (stall == null || known.isPresent()) {
            answer.withData("live", known.filter(NodeRecord::live).isPresent());
        }
        return answer.build();
    }
}
