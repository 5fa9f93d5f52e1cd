package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.FieldsV1;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.protocol.Limits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Does for one StatefulSet what its controller, a provisioner and the kubelets do. */
final class FakeStatefulSetController {
    private final KubernetesClient kubernetes;
    private final ClusterNames names;
    private final FakeNodes nodes;
    private final Map<String, FakeNodes.Volume> volumesByPvcUid = new HashMap<>();
    private final Set<Integer> unreachable = new HashSet<>();

    FakeStatefulSetController(KubernetesClient kubernetes, ClusterNames names, FakeNodes nodes) {
        this.kubernetes = kubernetes;
        this.names = names;
        this.nodes = nodes;
    }

    /** Keeps this node from answering. Its pod stays. */
    void disconnect(int ordinal) {
        unreachable.add(ordinal);
        nodes.stop(ordinal);
    }

    void reconnectAll() {
        unreachable.clear();
    }

    /** A new pod starts only in the next round, so the operator always sees it pending. */
    void runOneRound() {
        StatefulSet set = kubernetes
                .apps()
                .statefulSets()
                .inNamespace(names.namespace())
                .withName(names.name())
                .get();
        if (set == null) {
            return;
        }
        String revision = "r" + Integer.toHexString(set.getSpec().getTemplate().hashCode());
        var status = new StatefulSetStatusBuilder()
                .withObservedGeneration(set.getMetadata().getGeneration())
                .withUpdateRevision(revision)
                .build();
        if (!status.equals(set.getStatus())) {
            set.setStatus(status);
            kubernetes.resource(set).updateStatus();
        }
        Map<Integer, Pod> pods = pods();
        for (int ordinal = 0; ordinal < Limits.NODES; ordinal++) {
            Pod pod = pods.get(ordinal);
            boolean wanted = ordinal < set.getSpec().getReplicas();
            if (pod != null && wanted) {
                run(ordinal, pod);
                continue;
            }
            nodes.stop(ordinal);
            if (wanted) {
                create(set, ordinal, revision);
            } else if (pod != null) {
                kubernetes.resource(pod).delete();
            }
        }
    }

    private void create(StatefulSet set, int ordinal, String revision) {
        if (pvc(ordinal).get() == null) {
            FieldsV1 fields = new FieldsV1();
            fields.setAdditionalProperty("f:spec", Map.of("f:accessModes", Map.of()));
            kubernetes
                    .resource(set.getSpec()
                            .getVolumeClaimTemplates()
                            .getFirst()
                            .edit()
                            .withNewMetadata()
                            .withNamespace(names.namespace())
                            .withName(names.pvc(ordinal))
                            .withLabels(names.selector())
                            .addNewManagedField()
                            .withManager("kube-controller-manager")
                            .withFieldsV1(fields)
                            .endManagedField()
                            .endMetadata()
                            .editSpec()
                            .withVolumeName("volume-" + ordinal)
                            .endSpec()
                            .build())
                    .create();
        }
        kubernetes
                .resource(new PodBuilder()
                        .withNewMetadataLike(set.getSpec().getTemplate().getMetadata())
                        .withNamespace(names.namespace())
                        .withName(names.nodeId(ordinal))
                        .addToLabels("controller-revision-hash", revision)
                        .addNewOwnerReference()
                        .withKind("StatefulSet")
                        .withName(names.name())
                        .endOwnerReference()
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("machine-" + ordinal)
                        .addNewContainer()
                        .withImage(set.getSpec()
                                .getTemplate()
                                .getSpec()
                                .getContainers()
                                .getFirst()
                                .getImage())
                        .endContainer()
                        .endSpec()
                        .withNewStatus()
                        .withPhase("Pending")
                        .endStatus()
                        .build())
                .create();
    }

    private void run(int ordinal, Pod pod) {
        if (!unreachable.contains(ordinal) && !nodes.isReady(ordinal)) {
            nodes.start(ordinal, volume(ordinal));
        }
        Pod running = pod.edit()
                .withNewStatus()
                .withPodIP(FakeNodes.address(ordinal))
                .addNewCondition()
                .withType("Ready")
                .withStatus(nodes.isReady(ordinal) ? "True" : "False")
                .endCondition()
                .endStatus()
                .build();
        if (!running.equals(pod)) {
            kubernetes.resource(running).updateStatus();
        }
    }

    /** Deletes a node's PVC and pod, as the manual tells users to. */
    void deleteVolume(int ordinal) {
        pvc(ordinal).delete();
        pod(ordinal).delete();
        nodes.stop(ordinal);
    }

    FakeNodes.Volume volume(int ordinal) {
        return volumesByPvcUid.computeIfAbsent(
                pvc(ordinal).require().getMetadata().getUid(), _ -> new FakeNodes.Volume(names.nodeId(ordinal)));
    }

    Resource<PersistentVolumeClaim> pvc(int ordinal) {
        return kubernetes
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withName(names.pvc(ordinal));
    }

    Resource<Pod> pod(int ordinal) {
        return kubernetes.pods().inNamespace(names.namespace()).withName(names.nodeId(ordinal));
    }

    Map<Integer, Pod> pods() {
        return kubernetes.pods().inNamespace(names.namespace()).list().getItems().stream()
                .collect(Collectors.toMap(
                        pod -> ClusterNames.ordinal(pod.getMetadata().getName()), pod -> pod));
    }

    /** The UIDs of all PVCs, in the order of their ordinals. */
    List<String> pvcUids() {
        return kubernetes.persistentVolumeClaims().inNamespace(names.namespace()).list().getItems().stream()
                .map(PersistentVolumeClaim::getMetadata)
                .sorted(Comparator.comparing(ObjectMeta::getName))
                .map(ObjectMeta::getUid)
                .toList();
    }
}
