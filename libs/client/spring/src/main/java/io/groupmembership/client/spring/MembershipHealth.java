package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import java.io.IOException;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Down if the cluster can't be used, or if a view is going stale. A group that never had a view is only listed: its
 * name may come from a caller, or belong to another discovery client.
 */
final class MembershipHealth implements HealthIndicator {
    private final MembershipClient client;
    private final ObjectProvider<WatchedGroups> discovery;

    MembershipHealth(MembershipClient client, ObjectProvider<WatchedGroups> discovery) {
        this.client = client;
        this.discovery = discovery;
    }

    @Override
    public Health health() {
        Health.Builder health = Health.up().withDetail("asks", client.toString());
        discovery.ifAvailable(groups -> {
            Map<String, String> problems = groups.problems().get();
            if (!problems.isEmpty()) {
                health.withDetail("notFollowed", problems);
            }
            if (problems.keySet().stream().anyMatch(groups.hasView())) {
                health.down();
            }
        });
        try {
            client.check();
        } catch (IOException e) {
            health.down().withDetail("error", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            health.unknown();
        }
        return health.build();
    }
}
