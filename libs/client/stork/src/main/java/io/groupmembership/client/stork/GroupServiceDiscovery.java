package io.groupmembership.client.stork;

import io.groupmembership.client.GroupWatch;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import io.smallrye.stork.impl.DefaultServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Finds the members of a group that are ready and not drained. Each incarnation of a member keeps the same instance object. */
final class GroupServiceDiscovery implements ServiceDiscovery {
    private static final Duration FIRST_VIEW = Duration.ofSeconds(5);
    private static final Executor WAITING = task -> Thread.ofVirtual().start(task);

    private final GroupWatch watch;
    private final boolean secure;
    private Map<Long, ServiceInstance> instances = Map.of();

    GroupServiceDiscovery(GroupWatch watch, boolean secure) {
        this.watch = watch;
        this.secure = secure;
    }

    @Override
    public Uni<List<ServiceInstance>> getServiceInstances() {
        return watch.view()
                .map(view -> Uni.createFrom().item(() -> instances(view)))
                .orElseGet(() -> Uni.createFrom()
                        .completionStage(() -> CompletableFuture.supplyAsync(() -> instances(first()), WAITING)));
    }

    private View first() {
        try {
            return watch.awaitView(FIRST_VIEW);
        } catch (TimeoutException e) {
            throw new IllegalStateException("can't get the members of the group: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the group's members", e);
        }
    }

    private synchronized List<ServiceInstance> instances(View view) {
        Map<Long, ServiceInstance> before = instances;
        instances = view.members().stream()
                .filter(Member::serves)
                .collect(Collectors.toMap(
                        Member::incarnation, member -> before.getOrDefault(member.incarnation(), instance(member))));
        return List.copyOf(instances.values());
    }

    private ServiceInstance instance(Member member) {
        HostPort address = HostPort.parse(member.address());
        return new DefaultServiceInstance(
                member.incarnation(), address.host(), address.port(), secure, member.metadata(), Metadata.empty());
    }
}
