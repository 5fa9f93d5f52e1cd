package io.groupmembership.operator.namespace;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.injection.placement.AllowedNamespacesRule;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.schedule.PeriodicJobs;
import io.groupmembership.protocol.api.NamespaceLimits;
import io.groupmembership.protocol.api.Namespaces;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every few seconds, sends one cluster's limits to its nodes, and looks for {@link StrayNamespaces}.
 * It never deletes data.
 * It has its own thread, so that nodes that don't answer delay no other cluster.
 */
public final class NamespaceSweep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceSweep.class);
    private static final long PERIOD_SECONDS = 5;

    private final NamespaceClient nodes;
    private final KubernetesClient kubernetes;
    private final Function<String, Optional<PodNamespace>> cached;
    private final EventWriter events;
    private final Consumer<List<Namespaces.Usage>> usage;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("gm-namespaces").factory());

    private volatile GroupMembershipCluster cluster;
    private volatile Optional<Outcome> last = Optional.empty();
    private Set<String> deleted = Set.of();

    /** @param wanted the limits that {@code limits} is about */
    private record Outcome(NamespaceLimits wanted, Finding limits, Finding strayData) {}

    /**
     * @param cached a namespace, if an informer has it
     * @param usage gets what the namespaces use, at each sweep
     */
    public NamespaceSweep(
            GroupMembershipCluster cluster,
            Supplier<List<URI>> nodes,
            HttpClient http,
            KubernetesClient kubernetes,
            Function<String, Optional<PodNamespace>> cached,
            EventWriter events,
            Consumer<List<Namespaces.Usage>> usage) {
        this.usage = usage;
        this.cluster = cluster;
        this.nodes = new NamespaceClient(new AnyNodeClient(http, nodes, NamespaceClient.MAX_BYTES));
        this.kubernetes = kubernetes;
        this.cached = cached;
        this.events = events;
    }

    public void start() {
        PeriodicJobs.schedule(thread, Duration.ofSeconds(1), Duration.ofSeconds(PERIOD_SECONDS), this::sweep);
    }

    public void update(GroupMembershipCluster later) {
        cluster = later;
    }

    /**
     * Returns the conditions of the last sweep. If the spec's limits have changed since, they are reported as pending.
     */
    public List<Finding> findings() {
        NamespaceLimits wanted = DesiredLimits.of(cluster.getSpec().namespaceLimits());
        Finding pending = limits(Status.UNKNOWN, "Pending", "the limits have not been sent to the nodes yet");
        return last.map(outcome -> List.of(outcome.wanted.equals(wanted) ? outcome.limits : pending, outcome.strayData))
                .orElseGet(() -> wanted.equals(DesiredLimits.NONE) ? List.of() : List.of(pending));
    }

    private void sweep() {
        GroupMembershipCluster current = cluster;
        try {
            NamespaceLimits wanted = DesiredLimits.of(current.getSpec().namespaceLimits());
            last = Optional.of(new Outcome(wanted, apply(wanted), checkStrayData(current)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn(
                    "{}: a sweep of namespaces failed: {}",
                    current.getMetadata().getName(),
                    e.toString());
        }
    }

    private Finding apply(NamespaceLimits wanted) throws InterruptedException {
        boolean none = wanted.equals(DesiredLimits.NONE);
        try {
            if (DesiredLimits.mustReplace(wanted, nodes.limits())) {
                nodes.replace(wanted);
            }
            return none
                    ? limits(Status.TRUE, "NotSet", "spec.namespaceLimits sets no limit; gm limits can set some")
                    : limits(Status.TRUE, "Applied", "the nodes have the limits of spec.namespaceLimits");
        } catch (IOException e) {
            return limits(
                    none ? Status.UNKNOWN : Status.FALSE,
                    "NotApplied",
                    "spec.namespaceLimits can't be sent to the nodes: " + e.getMessage());
        }
    }

    private static Finding limits(Status status, String reason, String message) {
        return new Finding(GroupMembershipClusterStatus.LIMITS_APPLIED, status, reason, message);
    }

    private Finding checkStrayData(GroupMembershipCluster current) throws InterruptedException {
        try {
            Finding finding = strayData(current).finding();
            if (finding.status() == Status.TRUE) {
                events.writeRecurringWarning(current, finding.reason(), finding.message());
            }
            return finding;
        } catch (IOException | KubernetesClientException e) {
            return new Finding(
                    GroupMembershipClusterStatus.STRAY_DATA,
                    Status.UNKNOWN,
                    "NotChecked",
                    "the namespaces can't be checked: " + e.getMessage());
        }
    }

    private StrayNamespaces strayData(GroupMembershipCluster current) throws IOException, InterruptedException {
        StrayNamespaces stray = new StrayNamespaces(new TreeSet<>(), new TreeSet<>());
        List<Namespaces.Usage> all = nodes.namespaces();
        usage.accept(all);
        for (Namespaces.Usage data : all) {
            String name = data.namespace();
            // blank groups take no room, and the nodes drop them by themselves
            boolean takesRoom = data.used().values().stream().anyMatch(used -> used > 0);
            Optional<PodNamespace> namespace =
                    cached.apply(name).or(() -> takesRoom && !deleted.contains(name) ? fetch(name) : Optional.empty());
            if (namespace.isEmpty()) {
                if (takesRoom) {
                    stray.deleted().add(name);
                }
                continue;
            }
            if (!AllowedNamespacesRule.allows(current, namespace.get())) {
                stray.notAllowed().add(name);
            }
            if (takesRoom && deleted.contains(name)) {
                String message = "namespace " + name + " exists again, and has the data of the deleted one. If that"
                        + " was another team's: gm namespaces delete " + name;
                events.write(current, EventWriter.Type.WARNING, "Report", "NamespaceReused", message);
            }
        }
        deleted = stray.deleted();
        return stray;
    }

    /**
     * Reads a namespace from the API server. The informer may be behind, and people delete data because of this answer.
     */
    private Optional<PodNamespace> fetch(String name) {
        return Optional.ofNullable(kubernetes.namespaces().withName(name).get())
                .map(Namespace::getMetadata)
                .map(found ->
                        new PodNamespace(name, Objects.requireNonNullElse(found.getLabels(), Map.of()), Map.of()));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
