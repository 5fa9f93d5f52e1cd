package io.groupmembership.operator.injection.placement;

import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.protocol.Names;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the webhook's replicas and the controller agree on a group's cluster. A list of pods is not enough, because it
 * lacks those that are being created. So each choice is written to a Lease in the operator's namespace, on the
 * condition that nobody has written it meanwhile. The Lease holds until the pod is stored; after that, the pods tell.
 */
public final class PlacementLeases {
    /** Pods that follow each other more quickly share one write. */
    private static final Duration RENEW_AFTER = Duration.ofSeconds(5);

    /**
     * The sum of {@link #RENEW_AFTER}, the 34 s after which the API server gives up creating a pod, and a margin for
     * clock skew.
     */
    static final Duration LEASE_DURATION = Duration.ofSeconds(45);

    /** All pods of a group have one cluster, so a large group need not be read whole. */
    private static final long MAX_PODS_READ = 100;

    private static final String NOT_ENDED = "status.phase!=Succeeded,status.phase!=Failed";

    private final KubernetesClient client;
    private final NonNamespaceOperation<Lease, LeaseList, Resource<Lease>> leases;
    private final InstantSource clock;

    public PlacementLeases(KubernetesClient client, String systemNamespace, InstantSource clock) {
        this.client = client;
        this.leases = client.leases().inNamespace(systemNamespace);
        this.clock = clock;
    }

    /**
     * Reads a group's placement from the API server. Both this and the result's {@code tryReserve} may throw a
     * {@link KubernetesClientException}.
     *
     * @param memberId that of any member of the group. It only saves time, and may be outdated or made up
     */
    public GroupPlacement read(String namespace, String group, Optional<String> memberId) {
        Optional<Lease> lease =
                Optional.ofNullable(leases.withName(name(namespace, group)).get());
        Set<ClusterKey> clusters = lease.filter(found -> isYounger(found, LEASE_DURATION))
                .map(found -> holders(found, namespace))
                .or(() -> memberId.flatMap(name -> clusterOfPod(namespace, group, name))
                        .map(Set::of))
                .orElseGet(() -> clustersOfPods(namespace, group));
        return new GroupPlacement(
                clusters,
                chosen -> lease.filter(found -> isYounger(found, RENEW_AFTER)).isPresent()
                        || write(lease, namespace, group, Stream.concat(clusters.stream(), Stream.of(chosen))));
    }

    /** Deletes the Leases that no longer hold. */
    public void sweep() {
        for (Lease lease : leases.withLabel(MemberPod.GROUP_LABEL).list().getItems()) {
            if (OwnershipGuard.isOurs(lease) && !isYounger(lease, LEASE_DURATION)) {
                tryWrite(() -> OwnershipGuard.delete(client, lease));
            }
        }
    }

    private static String name(String namespace, String group) {
        return "group." + namespace + "." + group;
    }

    private boolean isYounger(Lease lease, Duration age) {
        return lease.getSpec().getRenewTime().toInstant().plus(age).isAfter(clock.instant());
    }

    private static Set<ClusterKey> holders(Lease lease, String namespace) {
        return Arrays.stream(lease.getSpec().getHolderIdentity().split(",", -1))
                .flatMap(text -> ClusterKey.parse(text, namespace).stream())
                .collect(Collectors.toSet());
    }

    /**
     * Finds the cluster of one pod of the group, if it exists and has a sidecar. The API server reads only this pod,
     * whereas a search by the label goes through the whole namespace.
     */
    private Optional<ClusterKey> clusterOfPod(String namespace, String group, String name) {
        return Names.memberIdProblem(name).isPresent()
                ? Optional.empty()
                : listPods(namespace, group, "metadata.name=" + name + "," + NOT_ENDED).stream()
                        .findFirst()
                        .flatMap(MemberPod::sidecarCluster);
    }

    /**
     * Finds the clusters of the group's existing pods. A pod that is being deleted counts, because it may still lead.
     * Pods without a sidecar never lead, so they count only if there are no others.
     */
    private Set<ClusterKey> clustersOfPods(String namespace, String group) {
        List<Pod> pods = listPods(namespace, group, NOT_ENDED);
        Set<ClusterKey> ofSidecars = pods.stream()
                .flatMap(pod -> MemberPod.sidecarCluster(pod).stream())
                .collect(Collectors.toSet());
        return ofSidecars.isEmpty()
                ? pods.stream()
                        .flatMap(pod -> MemberPod.cluster(pod, namespace).stream())
                        .limit(1)
                        .collect(Collectors.toSet())
                : ofSidecars;
    }

    /** Returns some of the group's pods, and an empty list only if none matches. */
    private List<Pod> listPods(String namespace, String group, String fieldSelector) {
        ListOptionsBuilder options = new ListOptionsBuilder()
                .withLabelSelector(MemberPod.GROUP_LABEL + "=" + group)
                .withFieldSelector(fieldSelector)
                .withLimit(MAX_PODS_READ);
        while (true) {
            PodList page = client.pods().inNamespace(namespace).list(options.build());
            List<Pod> pods = page.getItems().stream()
                    .filter(pod -> !MemberPod.isRelabelled(pod))
                    .toList();
            String next = page.getMetadata().getContinue();
            if (!pods.isEmpty() || next == null || next.isEmpty()) {
                return pods;
            }
            options.withContinue(next);
        }
    }

    private boolean write(Optional<Lease> before, String namespace, String group, Stream<ClusterKey> clusters) {
        Lease lease = before.map(LeaseBuilder::new)
                .orElseGet(() -> new LeaseBuilder()
                        .withNewMetadata()
                        .withName(name(namespace, group))
                        .addToLabels(MemberPod.GROUP_LABEL, group)
                        .addToLabels(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR)
                        .endMetadata())
                .withNewSpec()
                .withHolderIdentity(
                        clusters.distinct().map(ClusterKey::toString).collect(Collectors.joining(",")))
                .withRenewTime(clock.instant().atZone(ZoneOffset.UTC))
                .withLeaseDurationSeconds((int) LEASE_DURATION.toSeconds())
                .endSpec()
                .build();
        return tryWrite(
                before.isPresent() ? () -> OwnershipGuard.update(client, lease) : leases.resource(lease)::create);
    }

    private static boolean tryWrite(Runnable write) {
        try {
            write.run();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }
}
