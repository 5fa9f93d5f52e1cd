package io.groupmembership.node.health;

import io.groupmembership.node.raft.replica.Replica;
import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/**
 * A node is alive if its process answers and its Raft server is running. A lost majority is no reason to restart a
 * node: that would only make things worse. A node whose log breaks ends its own process; this check is for one that
 * fails to.
 */
@Liveness
@ApplicationScoped
class LivenessCheck implements HealthCheck {
    private final Replica replica;

    LivenessCheck(Replica replica) {
        this.replica = replica;
    }

    @Override
    public HealthCheckResponse call() {
        String role = replica.status().state().role();
        return HealthCheckResponse.named("raft")
                // a restart would destroy the last copy of the state
                .status(!role.equals("closed") || replica.lostVolume().isPresent())
                .withData("role", role)
                .build();
    }
}
