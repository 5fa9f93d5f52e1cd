package io.groupmembership.protocol;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Identifies the run of a pod's application that a membership belongs to: the containers that make up the member, each
 * with its id from the container runtime, as in {@code app=3f2a9c1b5d7e}. A restarted container has a new id, so no two
 * runs have the same text. Nodes add it to the member's metadata.
 */
public final class PodRun {
    /** The key in a member's metadata. */
    public static final String METADATA = "groupmembership.io/run";

    /** The key of the uid of the member's pod. */
    public static final String POD_UID = "kubernetes.io/pod-uid";

    /** The key in the metadata by which the operator marks a pod that is being deleted. It gets no new work. */
    public static final String TERMINATING = "groupmembership.io/terminating";

    /**
     * The key of the time at which an agent asked to join, in seconds since 1970. The end times of containers are from
     * the same clock, that of the machine.
     */
    public static final String ASKED = "groupmembership.io/asked";

    /** The label that makes a pod a member; its value is the group. */
    public static final String GROUP_LABEL = "groupmembership.io/group";

    /** The annotation with the containers that make up the member. */
    public static final String CONTAINERS_ANNOTATION = "groupmembership.io/containers";

    /** The annotation of a pod that may lead its group only while it is ready; its value is {@link #LEAD_READY}. */
    public static final String LEAD_ANNOTATION = "groupmembership.io/lead";

    public static final String LEAD_READY = "ready";

    /** Kubernetes' own annotation for the default container. */
    public static final String DEFAULT_CONTAINER_ANNOTATION = "kubectl.kubernetes.io/default-container";

    /** The length that container runtimes show, which is enough to tell the containers of a pod apart. */
    private static final int ID_CHARACTERS = 12;

    /** The containers that service meshes inject, sometimes in front of the application. */
    private static final List<String> MESH_PROXIES = List.of("istio-proxy", "linkerd-proxy");

    private PodRun() {}

    /**
     * The names of the containers that make up the member. The proxy of a service mesh counts only if it is chosen, or
     * if the pod has no other container, as in a gateway.
     *
     * @param chosen the annotation {@link #CONTAINERS_ANNOTATION}
     * @param usual the annotation {@link #DEFAULT_CONTAINER_ANNOTATION}, which Kubernetes does not validate
     * @param all the pod's containers in order, without sidecars and init containers
     */
    public static List<String> containers(Optional<String> chosen, Optional<String> usual, List<String> all) {
        List<String> own = all.stream()
                .filter(name -> MESH_PROXIES.stream().noneMatch(proxy -> proxy.equals(name)))
                .toList();
        List<String> candidates = own.isEmpty() ? all : own;
        return chosen.map(names -> Arrays.stream(names.split(",", -1))
                        .map(String::strip)
                        .distinct()
                        .toList())
                .orElseGet(() -> usual.filter(candidates::contains)
                        .map(List::of)
                        .orElseGet(() -> candidates.stream().limit(1).toList()));
    }

    /** The run in a member's metadata. */
    public static Optional<String> ofMember(Map<String, String> metadata) {
        return Optional.ofNullable(metadata.get(METADATA));
    }

    /**
     * The time at which a member's agent asked to join; 0 if it is missing, which is before the end of any container.
     */
    public static long askedSeconds(Map<String, String> metadata) {
        String asked = metadata.getOrDefault(ASKED, "");
        return asked.matches("[0-9]{1,15}") ? Long.parseLong(asked) : 0;
    }

    /** @param containerIds by container, as in {@code containerd://3f2a9c1b5d7e…} */
    public static String of(Map<String, String> containerIds) {
        return containerIds.entrySet().stream()
                .map(one -> one.getKey() + "=" + shortened(one.getValue()))
                .collect(Collectors.joining(","));
    }

    /** The shortened ids by container; empty if the text is not a run. */
    public static Map<String, String> ids(String run) {
        Map<String, String> ids = new LinkedHashMap<>();
        for (String one : run.split(",", -1)) {
            int equals = one.indexOf('=');
            if (equals <= 0 || equals == one.length() - 1) {
                return Map.of();
            }
            ids.put(one.substring(0, equals), one.substring(equals + 1));
        }
        return ids;
    }

    /** A container's id in the form used in runs. */
    public static String shortened(String containerId) {
        String id = containerId.substring(containerId.lastIndexOf('/') + 1);
        return id.substring(0, Math.min(id.length(), ID_CHARACTERS));
    }
}
