package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupMembershipClusterSpec.ServiceType;
import io.groupmembership.crds.Scheduling;
import io.groupmembership.crds.Security;
import io.groupmembership.crds.Storage;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the desired Kubernetes objects of a cluster. The same spec always gives the same objects, so applying them
 * again changes nothing.
 *
 * <p>All pods start at once, and are replaced only when the operator deletes them. The Raft configuration, not the
 * StatefulSet, determines the order in which nodes are added and removed.
 */
public final class NodeManifests {
    static final String CONTAINER = "node";

    private static final String DATA = "/data";
    private static final String STORAGE = "storage";
    private static final String CLUSTER_UID = ApiGroup.NAME + "/cluster-uid";

    /** This annotation of the StatefulSet holds the generation of the cluster that it was made from. */
    private static final String GENERATION = ApiGroup.NAME + "/cluster-generation";

    /**
     * This annotation is on the pods, so that a change replaces them: otherwise nobody could tell when all nodes serve
     * the new names.
     */
    private static final String CERTIFICATE_NAMES = ApiGroup.NAME + "/certificate-names";

    private static final long USER = 65_532;
    private static final int TERMINATION_SECONDS = 30;

    private final GroupMembershipCluster cluster;
    private final ClusterNames names;
    private final DefaultImage defaultImage;
    private final String image;
    private final AppliedSecurity applied;
    private final NodeSecurity security;
    private final boolean platformAssignsUser;

    /** @param platformAssignsUser whether Kubernetes chooses the user and group of the pods */
    public NodeManifests(GroupMembershipCluster cluster, DefaultImage defaultImage, boolean platformAssignsUser) {
        this(
                cluster,
                defaultImage,
                platformAssignsUser,
                AppliedSecurity.of(cluster.getSpec().securityOrDefault()));
    }

    private NodeManifests(
            GroupMembershipCluster cluster,
            DefaultImage defaultImage,
            boolean platformAssignsUser,
            AppliedSecurity applied) {
        this.applied = applied;
        this.platformAssignsUser = platformAssignsUser;
        this.cluster = cluster;
        this.names = ClusterNames.of(ClusterKey.of(cluster));
        String wanted = cluster.getSpec().image();
        this.image = wanted == null ? defaultImage.name() : wanted;
        this.defaultImage = defaultImage;
        this.security = new NodeSecurity(cluster.getSpec(), names, applied);
    }

    /** Returns a copy that uses the given security settings instead of those in the spec. */
    public NodeManifests with(AppliedSecurity next) {
        return new NodeManifests(cluster, defaultImage, platformAssignsUser, next);
    }

    /**
     * The headless Service. It publishes each node's name as soon as it has an address, because nodes need it before
     * they are ready.
     */
    Service nodesService() {
        return new ServiceBuilder()
                .withMetadata(meta(names.nodesService()))
                .withNewSpec()
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(names.selector())
                .withPorts(nodePorts())
                .endSpec()
                .build();
    }

    Service clientService() {
        GroupMembershipClusterSpec spec = cluster.getSpec();
        return new ServiceBuilder()
                .withNewMetadataLike(meta(names.clientService()))
                .withLabels(withOperatorLabels(spec.serviceLabels()))
                .withAnnotations(spec.serviceAnnotations())
                .endMetadata()
                .withNewSpec()
                .withType(serviceType(spec.serviceType()))
                .withSelector(names.selector())
                // all nodes have this label, but some platforms refuse two Services with the same selector
                .addToSelector(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR)
                .withPorts(httpPort())
                .endSpec()
                .build();
    }

    private static String serviceType(@Nullable ServiceType type) {
        return switch (type == null ? ServiceType.CLUSTER_IP : type) {
            case CLUSTER_IP -> "ClusterIP";
            case NODE_PORT -> "NodePort";
            case LOAD_BALANCER -> "LoadBalancer";
        };
    }

    /**
     * Without a declared protocol, Istio's proxies conclude from the port's name that it has no TLS. The value is not
     * {@code https}, because that changes the health probe of Azure's load balancers.
     */
    private ServicePort httpPort() {
        ServicePort port = port("http", ClusterNames.PORTS.http(), "TCP");
        if (cluster.getSpec().securityOrDefault().usesTls()) {
            port.setAppProtocol("tls");
        }
        return port;
    }

    private List<ServicePort> nodePorts() {
        return List.of(
                httpPort(),
                port("peer", ClusterNames.PORTS.peer(), "TCP"),
                port("client", ClusterNames.PORTS.client(), "TCP"),
                port("heartbeat", ClusterNames.PORTS.udp(), "UDP"),
                port("admin", ClusterNames.PORTS.admin(), "TCP"),
                port("raft-admin", ClusterNames.PORTS.raftAdmin(), "TCP"));
    }

    private static ServicePort port(String name, int port, String protocol) {
        return new ServicePortBuilder()
                .withName(name)
                .withPort(port)
                .withTargetPort(new IntOrString(name))
                .withProtocol(protocol)
                .build();
    }

    PodDisruptionBudget disruptionBudget() {
        return new PodDisruptionBudgetBuilder()
                .withMetadata(meta(names.name()))
                .withNewSpec()
                .withMaxUnavailable(new IntOrString(1))
                // allow evicting unready nodes, as all are without a quorum: otherwise a drain would never end
                .withUnhealthyPodEvictionPolicy("AlwaysAllow")
                .withNewSelector()
                .withMatchLabels(names.selector())
                .endSelector()
                .endSpec()
                .build();
    }

    public Secret heartbeatSecret(RandomGenerator random) {
        return HeartbeatSecret.generate(meta(names.heartbeatSecret()), random);
    }

    ServiceAccount serviceAccount() {
        return new ServiceAccountBuilder()
                .withMetadata(meta(names.serviceAccount()))
                .withAutomountServiceAccountToken(false)
                .build();
    }

    /**
     * Lets a node ask Kubernetes who its callers are; the role is installed with the operator. The binding names its
     * cluster, so that a new cluster with the same name updates it, and nobody deletes it as a leftover.
     */
    public ClusterRoleBinding reviewerBinding() {
        return new ClusterRoleBindingBuilder()
                .withNewMetadata()
                .withName(names.reviewerBinding())
                .withLabels(names.labelsWithoutOwner())
                .addToAnnotations(CLUSTER_UID, cluster.getMetadata().getUid())
                .endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", ClusterNames.REVIEWER_ROLE)
                .addNewSubject("", "ServiceAccount", names.serviceAccount(), names.namespace())
                .build();
    }

    /**
     * Lets nodes read the pods of members in the cluster's own namespace. {@code PodReaderBindings} covers other
     * namespaces, whose objects the cluster can't own.
     */
    RoleBinding podReaderBinding() {
        return new RoleBindingBuilder()
                .withMetadata(meta(names.serviceAccount()))
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", ClusterNames.POD_READER_ROLE)
                .addNewSubject("", "ServiceAccount", names.serviceAccount(), names.namespace())
                .build();
    }

    /** The objects without which a node does not work. */
    public Stream<HasMetadata> requiredObjects() {
        return Stream.concat(
                Stream.of(nodesService(), serviceAccount(), podReaderBinding()),
                security.usesKubernetesAuth() ? Stream.of(reviewerBinding()) : Stream.of());
    }

    /** The other objects that are kept as they should be, except the StatefulSet. */
    public Stream<HasMetadata> auxiliaryObjects() {
        return Stream.of(clientService(), disruptionBudget());
    }

    /** All objects that the operator creates for this spec by name, some without their contents. */
    public Stream<HasMetadata> allNamedObjects() {
        Security spec = cluster.getSpec().securityOrDefault();
        List<HasMetadata> all = new ArrayList<>(List.of(statefulSet(0)));
        Stream.concat(requiredObjects(), auxiliaryObjects()).forEach(all::add);
        List<String> secrets = new ArrayList<>(List.of(names.heartbeatSecret(), names.identitySecret(0)));
        if (spec.usesTls()) {
            String bundle = ClusterCertificates.bundleName(names.namespace(), names.name());
            all.add(new ConfigMapBuilder().withMetadata(meta(bundle)).build());
            if (spec.nodeSecretName() == null) {
                secrets.addAll(ClusterCertificates.secrets(names.namespace(), names.name()));
            }
        }
        secrets.forEach(
                name -> all.add(new SecretBuilder().withMetadata(meta(name)).build()));
        return all.stream();
    }

    StatefulSet statefulSet(int replicas) {
        return statefulSet(replicas, false, Optional.empty());
    }

    /**
     * @param spreadRelaxed whether nodes may share a machine now: see {@link NodeTopologySpread}
     * @param existing the StatefulSet as it is now: see {@link NodeResources}
     */
    public StatefulSet statefulSet(int replicas, boolean spreadRelaxed, Optional<StatefulSet> existing) {
        return new StatefulSetBuilder()
                .withNewMetadataLike(meta(names.statefulSet()))
                .addToAnnotations(GENERATION, generation())
                .addToAnnotations(applied.annotations())
                .endMetadata()
                .withNewSpec()
                .withReplicas(replicas)
                .withServiceName(names.nodesService())
                .withPodManagementPolicy("Parallel")
                .withNewUpdateStrategy()
                .withType("OnDelete")
                .endUpdateStrategy()
                .withNewSelector()
                .withMatchLabels(names.selector())
                .endSelector()
                .withTemplate(template(spreadRelaxed, NodeResources.of(cluster.getSpec(), existing)))
                .withVolumeClaimTemplates(pvcTemplate())
                .endSpec()
                .build();
    }

    /**
     * Whether the StatefulSet was made from the present spec, and its controller has seen that. Only then do the
     * revisions of its pods tell which are outdated.
     */
    public boolean isApplied(StatefulSet statefulSet) {
        ObjectMeta meta = statefulSet.getMetadata();
        return generation().equals(meta.getAnnotations().get(GENERATION))
                && OutdatedPodDetector.isObserved(statefulSet);
    }

    private String generation() {
        return String.valueOf(cluster.getMetadata().getGeneration());
    }

    /** Whether the StatefulSet creates volumes of another size or class than the spec requests. */
    public boolean pvcTemplateDiffers(StatefulSet statefulSet) {
        PersistentVolumeClaimSpec wanted = pvcTemplate().getSpec();
        return statefulSet.getSpec().getVolumeClaimTemplates().stream()
                .map(PersistentVolumeClaim::getSpec)
                .anyMatch(pvc -> !Objects.equals(pvc.getStorageClassName(), wanted.getStorageClassName())
                        || !pvc.getResources()
                                .getRequests()
                                .equals(wanted.getResources().getRequests()));
    }

    public boolean isTooSmall(PersistentVolumeClaim pvc) {
        return size(pvc)
                .filter(size -> size.getNumericalAmount().compareTo(volumeSize().getNumericalAmount()) < 0)
                .isPresent();
    }

    /** The size that a PVC requests. */
    public static Optional<Quantity> size(PersistentVolumeClaim pvc) {
        return Optional.ofNullable(pvc.getSpec().getResources())
                .map(resources -> resources.getRequests().get(STORAGE));
    }

    public Quantity volumeSize() {
        return cluster.getSpec().storageOrDefault().sizeOrDefault();
    }

    private PersistentVolumeClaim pvcTemplate() {
        Storage storage = cluster.getSpec().storageOrDefault();
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName("data")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName(storage.storageClassName())
                .withNewResources()
                .addToRequests(STORAGE, volumeSize())
                .endResources()
                .endSpec()
                .build();
    }

    private PodTemplateSpec template(boolean spreadRelaxed, ResourceRequirements resources) {
        GroupMembershipClusterSpec spec = cluster.getSpec();
        Scheduling scheduling = spec.schedulingOrDefault();
        NodeProbes probes = new NodeProbes(spec.env(), security.scheme());
        return new PodTemplateSpecBuilder()
                .withNewMetadata()
                .withLabels(withOperatorLabels(MeshExclusion.podLabels(spec)))
                .withAnnotations(podAnnotations())
                .endMetadata()
                .withNewSpec()
                .withServiceAccountName(names.serviceAccount())
                .withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false)
                .withTerminationGracePeriodSeconds((long) TERMINATION_SECONDS)
                .addToNodeSelector("kubernetes.io/os", "linux")
                .addToNodeSelector(scheduling.nodeSelector())
                .withAffinity(scheduling.affinity())
                .withTolerations(scheduling.tolerations())
                .withPriorityClassName(scheduling.priorityClassName())
                .withTopologySpreadConstraints(spread(scheduling, spreadRelaxed))
                .withImagePullSecrets(defaultImage.secrets(spec.imagePullSecrets()))
                .withSecurityContext(securityContext())
                .addNewContainer()
                .withName(CONTAINER)
                .withImage(image)
                .withImagePullPolicy(defaultImage
                        .policy(spec.image(), spec.imagePullPolicyOrDefault())
                        .value())
                .withPorts(
                        nodePorts().stream().map(NodeManifests::containerPort).toList())
                .addNewEnv()
                .withName("GM_NODE_ID")
                .withNewValueFrom()
                .withNewFieldRef(null, "metadata.name")
                .endValueFrom()
                .endEnv()
                .addNewEnv()
                .withName("GROUPMEMBERSHIP_NAMESPACE")
                .withNewValueFrom()
                .withNewFieldRef(null, "metadata.namespace")
                .endValueFrom()
                .endEnv()
                .addNewEnv()
                .withName("GM_HOST")
                // so that a pod that is restored into another namespace does not pose as the original
                .withValue(new ClusterNames("$(GROUPMEMBERSHIP_NAMESPACE)", names.name()).host("$(GM_NODE_ID)"))
                .endEnv()
                .addNewEnv()
                .withName("GM_DATA_DIR")
                .withValue(DATA)
                .endEnv()
                .addToEnv(HeartbeatSecret.setting())
                .addAllToEnv(security.settings())
                .addAllToEnv(probes.settings())
                .addAllToEnv(NodeJavaOptions.addTo(spec.env(), resources))
                .withResources(resources)
                .withStartupProbe(probes.of("/q/health/live", 1, 300))
                .withLivenessProbe(probes.of("/q/health/live", 10, 6))
                .withReadinessProbe(probes.of("/q/health/ready", 2, 2))
                .withNewSecurityContext()
                .withAllowPrivilegeEscalation(false)
                .withReadOnlyRootFilesystem(true)
                .withNewCapabilities()
                .withDrop("ALL")
                .endCapabilities()
                .endSecurityContext()
                .addNewVolumeMount()
                .withName("data")
                .withMountPath(DATA)
                .endVolumeMount()
                .addToVolumeMounts(HeartbeatSecret.mount())
                .addAllToVolumeMounts(security.mounts())
                .endContainer()
                .withVolumes(HeartbeatSecret.volume(names.heartbeatSecret()))
                .addAllToVolumes(security.volumes())
                .endSpec()
                .build();
    }

    private Map<String, String> podAnnotations() {
        Map<String, String> annotations = new HashMap<>(MeshExclusion.podAnnotations(cluster.getSpec()));
        // an annotation of the namespace is meant for its applications
        annotations.putIfAbsent("instrumentation.opentelemetry.io/inject-java", "false");
        List<String> certificateNames = cluster.getSpec().securityOrDefault().certificateNames();
        if (!certificateNames.isEmpty()) {
            annotations.put(CERTIFICATE_NAMES, String.join(",", certificateNames));
        }
        return annotations;
    }

    /** Merges the user's labels with the operator's, which select objects and so take precedence. */
    private Map<String, String> withOperatorLabels(Map<String, String> labels) {
        Map<String, String> all = new HashMap<>(labels);
        all.putAll(names.labels());
        return all;
    }

    private PodSecurityContext securityContext() {
        PodSecurityContextBuilder context = new PodSecurityContextBuilder()
                .withRunAsNonRoot(true)
                .withNewSeccompProfile()
                .withType("RuntimeDefault")
                .endSeccompProfile();
        return platformAssignsUser
                ? context.build()
                : context.withRunAsUser(USER)
                        .withRunAsGroup(USER)
                        .withFsGroup(USER)
                        .withFsGroupChangePolicy("OnRootMismatch")
                        .build();
    }

    private List<TopologySpreadConstraint> spread(Scheduling scheduling, boolean relaxed) {
        List<TopologySpreadConstraint> theirs = scheduling.topologySpreadConstraints();
        return (theirs.isEmpty() ? NodeTopologySpread.defaultConstraints(relaxed) : theirs)
                .stream()
                        .map(constraint -> new TopologySpreadConstraintBuilder(constraint)
                                .withNewLabelSelector()
                                .withMatchLabels(names.selector())
                                .endLabelSelector()
                                .build())
                        .toList();
    }

    private static ContainerPort containerPort(ServicePort port) {
        return new ContainerPortBuilder()
                .withName(port.getName())
                .withContainerPort(port.getPort())
                .withProtocol(port.getProtocol())
                .build();
    }

    private ObjectMeta meta(String name) {
        return new ObjectMetaBuilder(ownedMetadata()).withName(name).build();
    }

    /** The metadata, except the name, of an object that is deleted with the cluster. */
    public ObjectMeta ownedMetadata() {
        return new ObjectMetaBuilder()
                .withNamespace(names.namespace())
                .withLabels(names.labels())
                .withOwnerReferences(owner())
                .build();
    }

    private OwnerReference owner() {
        return new OwnerReferenceBuilder()
                .withApiVersion(cluster.getApiVersion())
                .withKind(cluster.getKind())
                .withName(cluster.getMetadata().getName())
                .withUid(cluster.getMetadata().getUid())
                .withController(true)
                .withBlockOwnerDeletion(true)
                .build();
    }
}
