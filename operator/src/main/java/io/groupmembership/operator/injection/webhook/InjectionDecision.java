package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.crds.SidecarTemplate;
import io.groupmembership.crds.SidecarTemplate.Startup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.ClusterChoice;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.injection.sidecar.InjectionPlan;
import io.groupmembership.operator.injection.sidecar.IstioProxy;
import io.groupmembership.operator.injection.sidecar.LimitRangeFit;
import io.groupmembership.operator.injection.sidecar.MemberOptions;
import io.groupmembership.operator.injection.sidecar.MeshAnnotations;
import io.groupmembership.operator.injection.sidecar.PodReadiness;
import io.groupmembership.operator.injection.sidecar.PodValidator;
import io.groupmembership.operator.injection.sidecar.SidecarIdentity;
import io.groupmembership.operator.injection.sidecar.SidecarPorts;
import io.groupmembership.operator.injection.sidecar.SidecarResources;
import io.groupmembership.operator.injection.sidecar.SidecarUser;
import io.groupmembership.operator.injection.sidecar.SidecarWait;
import io.groupmembership.operator.injection.whileleader.LauncherInjection;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
import io.groupmembership.operator.injection.whileleader.WhileLeaderValidator;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides about a pod that is being created, only from the pod, its namespace, its group and the clusters.
 *
 * <ol>
 *   <li>A pod without our label, a pod in {@code kube-system} unless that is allowed, and the mirror of a static pod
 *       are never changed.
 *   <li>A pod that already has our sidecar is left as it is, if its cluster still accepts it: the pod may be a copy, or
 *       come from a backup. A {@link RestoredPod} may need more. The sidecar's place among the init containers does not
 *       matter. We put it first. If another webhook then puts a container in front (a mesh's proxy, network setup), it
 *       stays there, because two webhooks that both insist on being first would never settle. The application's own
 *       containers can't get in front, because they were in the pod before the sidecar.
 *   <li>A pod that breaks a rule of {@link PodValidator}, {@link MemberOptions}, {@link WhileLeaderValidator} or
 *       {@link ClusterChoice} is refused.
 *   <li>All others get a sidecar, and the {@link LauncherInjection} if they ask for it.
 * </ol>
 */
public sealed interface InjectionDecision {
    record Inject(InjectionPlan plan) implements InjectionDecision {}

    record AlreadyInjected() implements InjectionDecision {}

    /** The pod has its sidecar, to which another webhook has given too little CPU. */
    record RaiseCpu() implements InjectionDecision {}

    record Readmit(RestoredPod pod) implements InjectionDecision {}

    /**
     * @param reason a phrase that follows "label … has no effect: "
     * @param labelled whether the pod has our label
     */
    record NotOurs(String reason, boolean labelled) implements InjectionDecision {}

    record Refuse(AdmissionDenial denial) implements InjectionDecision {}

    /** The cluster that the pod joins after this decision. */
    default Optional<ClusterKey> cluster(Pod pod) {
        return switch (this) {
            case Inject(InjectionPlan plan) -> Optional.of(plan.cluster());
            case Readmit(RestoredPod restored) -> Optional.of(restored.cluster());
            case AlreadyInjected _, RaiseCpu _ -> MemberPod.sidecarCluster(pod);
            case NotOurs _, Refuse _ -> Optional.empty();
        };
    }

    /** @param clustersOfPods the clusters of the group's other pods */
    static InjectionDecision of(
            Pod pod, AdmissionLookup.Result.Known known, Set<ClusterKey> clustersOfPods, InjectionSettings settings) {
        PodNamespace namespace = known.namespace();
        List<GroupMembershipCluster> clusters = known.clusters();
        Optional<String> group = MemberPod.group(pod);
        if (group.isEmpty()) {
            return new NotOurs("it has no label " + MemberPod.GROUP_LABEL, false);
        }
        Optional<String> exemption = PodValidator.exemption(pod, namespace.name(), settings.allowsKubeSystem());
        if (exemption.isPresent()) {
            return new NotOurs(exemption.get(), true);
        }
        try {
            if (MemberPod.sidecar(pod).isPresent()) {
                Optional<RestoredPod> restored = RestoredPod.of(pod, namespace, clusters);
                WhileLeaderValidator.checkInjected(pod);
                InjectionDecision decision =
                        restored.<InjectionDecision>map(Readmit::new).orElseGet(AlreadyInjected::new);
                Optional<ClusterKey> joins = decision.cluster(pod);
                if (joins.isPresent()) {
                    ClusterChoice.checkSameCluster(joins.get(), clustersOfPods);
                }
                boolean isStarved = restored.isEmpty()
                        && clusters.stream()
                                .anyMatch(one -> joins.equals(Optional.of(ClusterKey.of(one)))
                                        && SidecarResources.isCpuStarved(
                                                one.getSpec().sidecarOrDefault().resourcesOrDefault(), pod));
                return isStarved ? new RaiseCpu() : decision;
            }
            PodValidator.checkGroup(group.get());
            PodValidator.check(pod, SidecarPorts.of(pod));
            MemberOptions options = MemberOptions.read(pod);
            GroupMembershipCluster cluster = ClusterChoice.of(
                    options.cluster(),
                    namespace,
                    clusters,
                    clustersOfPods,
                    known.groups().apply(group.get()).binding());
            return new Inject(plan(pod, group.get(), options, known, cluster, settings));
        } catch (AdmissionDeniedException e) {
            return new Refuse(e.denial());
        }
    }

    /** Decides about an existing pod that gets its label back. Its group may have moved to another cluster meanwhile. */
    static InjectionDecision ofRestoredLabel(Pod pod, Set<ClusterKey> clustersOfPods) {
        try {
            ClusterChoice.checkSameCluster(MemberPod.sidecarCluster(pod).orElseThrow(), clustersOfPods);
            return new AlreadyInjected();
        } catch (AdmissionDeniedException e) {
            return new Refuse(e.denial());
        }
    }

    private static InjectionPlan plan(
            Pod pod,
            String group,
            MemberOptions options,
            AdmissionLookup.Result.Known known,
            GroupMembershipCluster cluster,
            InjectionSettings settings)
            throws AdmissionDeniedException {
        PodNamespace namespace = known.namespace();
        GroupSpec groupSpec = known.groups().apply(group).spec();
        Heartbeat heartbeat = groupSpec.heartbeatIn(cluster.getSpec());
        SidecarTemplate template = cluster.getSpec().sidecarOrDefault();
        ClusterKey key = ClusterKey.of(cluster);
        String image = template.image() == null ? settings.sidecarImage().name() : template.image();
        SidecarPorts ports = SidecarPorts.of(pod);
        boolean forwardsProbes = options.whileLeader()
                .filter(run -> !run.probes().declared().isEmpty())
                .isPresent();
        List<Integer> inbound =
                forwardsProbes ? List.of(ports.heartbeat(), MemberPod.FORWARD_PORT) : List.of(ports.heartbeat());
        Map<String, String> annotations =
                new TreeMap<>(MeshAnnotations.of(MemberPod.annotations(pod), namespace, inbound));
        options.whileLeader().ifPresent(run -> annotations.putAll(run.annotations()));
        annotations.put(MemberPod.INJECTED_ANNOTATION, image);
        if (options.cluster().isEmpty()) {
            annotations.put(MemberPod.CLUSTER_ANNOTATION, key.relativeTo(namespace.name()));
        }
        // the member must stay the application, even if another webhook adds a first container
        if (!MemberPod.annotations(pod).containsKey(MemberPod.CONTAINERS_ANNOTATION)) {
            annotations.put(MemberPod.CONTAINERS_ANNOTATION, String.join(",", MemberPod.memberContainers(pod)));
        }
        Optional<String> stopTimeWarning = options.whileLeader()
                .flatMap(run -> run.stopTimeWarning(cluster.getSpec().heartbeatOrDefault()));
        ResourceRequirements resources = LimitRangeFit.of(
                SidecarResources.of(template.resourcesOrDefault(), pod, heartbeat), known.limitRanges());
        return new InjectionPlan(
                group,
                key,
                SidecarIdentity.of(key, cluster.getSpec().securityOrDefault()),
                image,
                settings.sidecarImage().policy(template.image(), template.imagePullPolicyOrDefault()),
                settings.sidecarImage().secrets(template.imagePullSecrets()),
                resources,
                SidecarResources.ofPod(template.resourcesOrDefault(), pod, heartbeat),
                SidecarUser.of(pod),
                !SidecarUser.isOnOpenShift(pod),
                sidecarWait(pod, namespace, options, resources),
                options.readiness().orElse(PodReadiness.defaultOf(template, groupSpec)),
                ports,
                nodesAlias(pod, key, known),
                options.applicationPort(),
                options.metadata(),
                options.passesThrough(),
                options.stopGrace(),
                options.whileLeader(),
                annotations,
                Stream.concat(
                                Stream.of(
                                                notReadyWarning(key, cluster),
                                                PodValidator.warning(namespace.name()),
                                                PodValidator.unknownLabelWarning(pod),
                                                startupWarning(options),
                                                stopTimeWarning)
                                        .flatMap(Optional::stream),
                                options.whileLeader().stream()
                                        .flatMap(run ->
                                                WhileLeaderOptions.warnings(
                                                        pod,
                                                        !run.hooks().declared().isEmpty())
                                                        .stream()))
                        .toList());
    }

    private static SidecarWait sidecarWait(
            Pod pod, PodNamespace namespace, MemberOptions options, ResourceRequirements resources) {
        if (!options.waitsForSidecar()) {
            return SidecarWait.FIRST_REQUEST;
        }
        return SidecarResources.startsSlowly(resources) && !IstioProxy.isAddedTo(pod, namespace)
                ? SidecarWait.PROBE
                : SidecarWait.HOOK;
    }

    /**
     * Returns a host alias for the nodes' Service, if the pod needs one. A pod on the host's network usually lacks the
     * cluster's DNS. An alias keeps the name that TLS verifies.
     */
    private static Optional<HostAlias> nodesAlias(Pod pod, ClusterKey cluster, AdmissionLookup.Result.Known known)
            throws AdmissionDeniedException {
        PodSpec spec = MemberPod.spec(pod);
        if (!Boolean.TRUE.equals(spec.getHostNetwork()) || "ClusterFirstWithHostNet".equals(spec.getDnsPolicy())) {
            return Optional.empty();
        }
        String address = known.addresses()
                .apply(cluster)
                .orElseThrow(
                        () -> new AdmissionDeniedException(
                                AdmissionDenial.Reason.HOST_NETWORK,
                                "a pod on the host's network needs the address of Service " + cluster
                                        + ", which does not exist yet: try again, or set spec.dnsPolicy to ClusterFirstWithHostNet"));
        return Optional.of(new HostAlias(List.of(cluster.clientHost()), address));
    }

    private static Optional<String> startupWarning(MemberOptions options) {
        return options.startup()
                .filter(startup -> startup == Startup.MEMBER)
                .map(_ -> "annotation " + MemberPod.STARTUP_ANNOTATION
                        + ": member has no effect: the pod joins only once" + " its application runs");
    }

    private static Optional<String> notReadyWarning(ClusterKey key, GroupMembershipCluster cluster) {
        Optional<Condition> ready =
                Conditions.find(cluster.getStatus().conditions(), GroupMembershipClusterStatus.READY);
        return ready.filter(condition -> "True".equals(condition.getStatus())).isPresent()
                ? Optional.empty()
                : Optional.of("GroupMembershipCluster " + key + " is not ready"
                        + ready.map(condition -> " (" + condition.getReason() + ")")
                                .orElse("")
                        + ": the pod can't join until the cluster is ready");
    }
}
