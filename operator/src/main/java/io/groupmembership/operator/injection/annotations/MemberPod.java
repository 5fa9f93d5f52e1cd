package io.groupmembership.operator.injection.annotations;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.PodRun;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Our label and annotations on a member's pod, and its sidecar. All code that reads such pods does so through this
 * class.
 */
public final class MemberPod {
    /** Requests injection; its value is the group's name. */
    public static final String GROUP_LABEL = PodRun.GROUP_LABEL;

    /** Set by the operator on the pod that leads; its value is the group's name. */
    public static final String LEADER_LABEL = ApiGroup.NAME + "/leader";

    /** Like {@link #LEADER_LABEL}, but present only while that pod should get traffic. */
    public static final String SERVING_LABEL = ApiGroup.NAME + "/serving";

    /** Set by the operator on each standby that passes its standby check; its value is the group's name. */
    public static final String STANDBY_LABEL = ApiGroup.NAME + "/standby";

    public static final String CLUSTER_ANNOTATION = ApiGroup.NAME + "/cluster";
    public static final String STARTUP_ANNOTATION = ApiGroup.NAME + "/startup";
    public static final String READINESS_ANNOTATION = ApiGroup.NAME + "/readiness";
    public static final String PORT_ANNOTATION = ApiGroup.NAME + "/port";
    public static final String CONTAINERS_ANNOTATION = PodRun.CONTAINERS_ANNOTATION;
    public static final String LEAD_ANNOTATION = PodRun.LEAD_ANNOTATION;

    /**
     * The webhook writes this for {@code ready} if the command runs only on the leader: the nodes would wait for it to
     * be ready first.
     */
    public static final String LEAD_WHILE_READY = "while-ready";

    /** A ReplicaSet removes the pods with the lowest cost first. */
    public static final String DELETION_COST_ANNOTATION = "controller.kubernetes.io/pod-deletion-cost";

    public static final String DRAIN_ANNOTATION = ApiGroup.NAME + "/drain";
    public static final String PRIORITY_ANNOTATION = LeadPriority.KEY;
    public static final String METADATA_ANNOTATION = ApiGroup.NAME + "/metadata";
    public static final String ON_FENCE_ANNOTATION = ApiGroup.NAME + "/on-fence";
    public static final String STOP_TIME_ANNOTATION = ApiGroup.NAME + "/stop-time";
    public static final String PASS_THROUGH_ANNOTATION = ApiGroup.NAME + "/pass-through";
    public static final String WAIT_ANNOTATION = ApiGroup.NAME + "/wait-for-sidecar";
    public static final String CHECK_ANNOTATION = ApiGroup.NAME + "/check";

    /** The check that a standby must pass to get the lead. */
    public static final String STANDBY_CHECK_ANNOTATION = ApiGroup.NAME + "/standby-check";

    public static final String STOP_COMMAND_ANNOTATION = ApiGroup.NAME + "/stop-command";
    public static final String COMMAND_ANNOTATION = ApiGroup.NAME + "/command";
    public static final String HOST_PORTS_ANNOTATION = ApiGroup.NAME + "/host-ports";

    /** Says when the command runs. The key of the same name in a member's metadata is unrelated. */
    public static final String RUN_ANNOTATION = ApiGroup.NAME + "/run";

    /** Set by the webhook to the injected image. */
    public static final String INJECTED_ANNOTATION = ApiGroup.NAME + "/injected";

    public static final String SIDECAR_NAME = "groupmembership";

    /** The agent's API for the application, on loopback (TCP). */
    public static final int LOCAL_API_PORT = 7117;

    /** Heartbeats (UDP) and probes (TCP), on the pod's address. */
    public static final int HEARTBEAT_PORT = 7118;

    /** The application's probes (TCP), if it runs only while the pod leads. */
    public static final int FORWARD_PORT = 7119;

    public static final String HEARTBEAT_PORT_NAME = "gm-heartbeat";
    public static final String HEALTH_PORT_NAME = "gm-health";

    /** Velero sets this on each object that it restores. */
    private static final String RESTORE_LABEL = "velero.io/restore-name";

    private static final Pattern SERVER = Pattern.compile("https?://([a-z0-9-]+)\\.([a-z0-9-]+)\\.svc:[0-9]+");

    public static final String GROUP_VARIABLE = "GM_GROUP";
    public static final String SERVER_VARIABLE = "GM_SERVER";
    public static final String WHILE_LEADER_VARIABLE = "GM_WHILE_LEADER";
    static final String CHECK_VARIABLE = "GM_CHECK";
    static final String STANDBY_CHECK_VARIABLE = "GM_STANDBY_CHECK";
    public static final String PROBES_VARIABLE = "GM_FORWARD_PROBES";
    public static final String HOOKS_VARIABLE = "GM_FORWARD_HOOKS";

    /** The sidecar's option with the names of the annotations whose commands the launcher runs. */
    public static final String LAUNCHER_RUNS_OPTION = "--launcher-runs=";

    private MemberPod() {}

    /** The group that the pod wants to join; the value is not checked. */
    public static Optional<String> group(Pod pod) {
        return Optional.ofNullable(labels(pod).get(GROUP_LABEL));
    }

    /**
     * The injected sidecar. It is identified by its name, by being a native sidecar, and by our annotation, but not by
     * its image, which other webhooks may change.
     */
    public static Optional<Container> sidecar(Pod pod) {
        if (!annotations(pod).containsKey(INJECTED_ANNOTATION)) {
            return Optional.empty();
        }
        return initContainers(pod).stream()
                .filter(container ->
                        SIDECAR_NAME.equals(container.getName()) && "Always".equals(container.getRestartPolicy()))
                .findFirst();
    }

    /**
     * The injected sidecar, if another webhook has dropped its {@code restartPolicy}, as those do that were built for
     * Kubernetes before 1.28. Its variables tell it from a user's container with the same name.
     */
    public static Optional<Container> sidecarWithoutRestartPolicy(Pod pod) {
        return initContainers(pod).stream()
                .filter(_ -> annotations(pod).containsKey(INJECTED_ANNOTATION))
                .filter(container -> SIDECAR_NAME.equals(container.getName()) && container.getRestartPolicy() == null)
                .filter(container -> orEmpty(container.getEnv()).stream()
                        .map(EnvVar::getName)
                        .toList()
                        .containsAll(List.of(GROUP_VARIABLE, SERVER_VARIABLE)))
                .findFirst();
    }

    /** Whether an injected pod runs its command only while it leads. */
    public static boolean runsWhileLeader(Pod pod) {
        return sidecarHas(pod, WHILE_LEADER_VARIABLE);
    }

    /** Whether the sidecar of an injected pod checks the application. */
    public static boolean isChecked(Pod pod) {
        return sidecarHas(pod, CHECK_VARIABLE) || sidecarHas(pod, PROBES_VARIABLE);
    }

    public static boolean hasStandbyCheck(Pod pod) {
        return sidecarHas(pod, STANDBY_CHECK_VARIABLE);
    }

    /** Whether the launcher of an injected pod runs a stop command. */
    public static boolean hasStopCommand(Pod pod) {
        return sidecar(pod).stream()
                .flatMap(container -> orEmpty(container.getArgs()).stream())
                .anyMatch(word -> word.startsWith(LAUNCHER_RUNS_OPTION) && word.contains("stop-command"));
    }

    /** Whether its launcher runs a preStop hook before it stops the command. */
    public static boolean hasHook(Pod pod) {
        return sidecarHas(pod, HOOKS_VARIABLE);
    }

    private static boolean sidecarHas(Pod pod, String variable) {
        return sidecarSetting(pod, variable).isPresent();
    }

    /**
     * Reads an environment variable of the sidecar. Unlike labels and annotations, a container's variables can't
     * change.
     */
    public static Optional<String> sidecarSetting(Pod pod, String variable) {
        return sidecar(pod).stream()
                .flatMap(container -> orEmpty(container.getEnv()).stream())
                .filter(one -> variable.equals(one.getName()))
                .map(one -> Objects.requireNonNullElse(one.getValue(), ""))
                .findFirst();
    }

    /** The cluster that the sidecar joins, whatever the annotation says now. */
    public static Optional<ClusterKey> sidecarCluster(Pod pod) {
        return sidecarSetting(pod, SERVER_VARIABLE)
                .map(SERVER::matcher)
                .filter(Matcher::matches)
                .map(url -> new ClusterKey(url.group(2), url.group(1)));
    }

    /** Whether the label names another group than the one that the sidecar joins. Such a pod is in neither. */
    public static boolean isRelabelled(Pod pod) {
        Optional<String> joined = sidecarSetting(pod, GROUP_VARIABLE);
        return joined.isPresent() && !joined.equals(group(pod));
    }

    /** When the pod was restored from a backup; empty if it was not. */
    public static Optional<Instant> restoredAt(Pod pod) {
        return labels(pod).containsKey(RESTORE_LABEL)
                ? Optional.ofNullable(pod.getMetadata().getCreationTimestamp()).map(Instant::parse)
                : Optional.empty();
    }

    /** The cluster that the pod names; the webhook or the operator adds the annotation. */
    public static Optional<ClusterKey> cluster(Pod pod, String namespace) {
        return Optional.ofNullable(annotations(pod).get(CLUSTER_ANNOTATION))
                .flatMap(text -> ClusterKey.parse(text.strip(), namespace));
    }

    /** The containers that make up the member, as {@link PodRun} defines it. */
    public static List<String> memberContainers(Pod pod) {
        Map<String, String> annotations = annotations(pod);
        return PodRun.containers(
                Optional.ofNullable(annotations.get(CONTAINERS_ANNOTATION)),
                Optional.ofNullable(annotations.get(PodRun.DEFAULT_CONTAINER_ANNOTATION)),
                containers(pod).stream().map(Container::getName).toList());
    }

    public static List<Container> members(Pod pod) {
        List<String> names = memberContainers(pod);
        return containers(pod).stream()
                .filter(container -> names.contains(container.getName()))
                .toList();
    }

    /** Parses a list in an annotation: separated by commas, with optional spaces. */
    public static List<String> names(String text) {
        return Arrays.stream(text.split(",", -1)).map(String::strip).distinct().toList();
    }

    public static Map<String, String> annotations(Pod pod) {
        return pod.getMetadata() == null ? Map.of() : orEmpty(pod.getMetadata().getAnnotations());
    }

    public static PodSpec spec(Pod pod) {
        return pod.getSpec() == null ? new PodSpec() : pod.getSpec();
    }

    public static List<Container> containers(Pod pod) {
        return orEmpty(spec(pod).getContainers());
    }

    public static List<Container> initContainers(Pod pod) {
        return orEmpty(spec(pod).getInitContainers());
    }

    public static Map<String, String> labels(Pod pod) {
        return pod.getMetadata() == null ? Map.of() : orEmpty(pod.getMetadata().getLabels());
    }

    public static <T> List<T> orEmpty(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }

    public static <V> Map<String, V> orEmpty(@Nullable Map<String, V> map) {
        return map == null ? Map.of() : map;
    }

    /**
     * Refuses an annotation that has none of these values. Spaces are not stripped, because the nodes and the operator
     * read the value unchanged.
     */
    public static void requireOneOf(Map<String, String> annotations, String key, List<String> words)
            throws AdmissionDeniedException {
        String text = annotations.get(key);
        if (text != null && !words.contains(text)) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + key + " must be " + String.join(" or ", words) + ", not "
                            + AdmissionDenial.quoted(text));
        }
    }

    public static Stream<ContainerPort> ports(Container container) {
        return container.getPorts() == null
                ? Stream.of()
                : container.getPorts().stream().filter(port -> port.getContainerPort() != null);
    }
}
