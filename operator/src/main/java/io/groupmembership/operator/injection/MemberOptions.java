package io.groupmembership.operator.injection;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.SidecarTemplate.Readiness;
import io.groupmembership.crds.SidecarTemplate.Startup;
import io.groupmembership.operator.injection.Refusal.Reason;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.PodRun;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options in a pod's annotations. Every value is checked, so that mistakes are reported to the user who creates the
 * pod, and not in the log of a sidecar. Unknown annotations with our prefix are refused too, because they are probably
 * typing errors.
 *
 * @param cluster as written, without surrounding spaces
 * @param applicationPort the application's port: from the annotation, else the first port of the first member
 *     container, else the heartbeat port
 * @param metadata as {@code key=value,key=value}, or empty
 * @param whileLeader empty if the command always runs
 */
record MemberOptions(
        Optional<String> cluster,
        Optional<Startup> startup,
        Optional<Readiness> readiness,
        int applicationPort,
        String metadata,
        boolean passesThrough,
        Optional<String> stopGrace,
        Optional<WhileLeader> whileLeader) {
    private static final String PREFIX = ApiGroup.NAME + "/";
    private static final List<String> KNOWN = Stream.concat(
                    Stream.concat(CheckAnnotations.KEYS.stream(), WhileLeader.KEYS.stream()),
                    Stream.of(
                            MemberPod.CLUSTER_ANNOTATION,
                            MemberPod.CONTAINERS_ANNOTATION,
                            MemberPod.DRAIN_ANNOTATION,
                            MemberPod.HOST_PORTS_ANNOTATION,
                            MemberPod.LEAD_ANNOTATION,
                            MemberPod.METADATA_ANNOTATION,
                            MemberPod.ON_FENCE_ANNOTATION,
                            MemberPod.PASS_THROUGH_ANNOTATION,
                            MemberPod.PORT_ANNOTATION,
                            MemberPod.PRIORITY_ANNOTATION,
                            MemberPod.READINESS_ANNOTATION,
                            MemberPod.RUN_ANNOTATION,
                            MemberPod.STARTUP_ANNOTATION,
                            StopAnnotations.GRACE))
            .sorted()
            .toList();

    static MemberOptions read(Pod pod) throws RefusedException {
        return read(pod, true);
    }

    static MemberOptions read(Pod pod, boolean hasCurrentSidecar) throws RefusedException {
        Map<String, String> annotations = new TreeMap<>(MemberPod.annotations(pod));
        refuseUnknown(annotations);
        checkContainers(pod, annotations.get(MemberPod.CONTAINERS_ANNOTATION));
        checkOnFence(annotations.get(MemberPod.ON_FENCE_ANNOTATION));
        checkWord(annotations, MemberPod.LEAD_ANNOTATION, List.of(PodRun.LEAD_READY));
        checkWord(annotations, MemberPod.DRAIN_ANNOTATION, List.of("true", "false"));
        checkWord(annotations, MemberPod.PASS_THROUGH_ANNOTATION, List.of("true", "false"));
        checkWord(annotations, MemberPod.RUN_ANNOTATION, List.of(WhileLeader.VALUE));
        return new MemberOptions(
                cluster(pod),
                word(MemberPod.STARTUP_ANNOTATION, annotations, Startup.values()),
                word(MemberPod.READINESS_ANNOTATION, annotations, Readiness.values()),
                port(pod, annotations.get(MemberPod.PORT_ANNOTATION), SidecarPorts.of(pod)),
                metadata(annotations),
                "true".equals(annotations.get(MemberPod.PASS_THROUGH_ANNOTATION)),
                StopAnnotations.libraryGrace(pod, hasCurrentSidecar),
                WhileLeader.read(pod, hasCurrentSidecar));
    }

    /** The priority is an entry of the metadata, which sidecars of all releases pass on. */
    private static String metadata(Map<String, String> annotations) throws RefusedException {
        String entries = annotations.getOrDefault(MemberPod.METADATA_ANNOTATION, "");
        String priority = annotations.get(MemberPod.PRIORITY_ANNOTATION);
        if (priority == null) {
            return MetadataAnnotation.checked(entries);
        }
        Optional<String> problem = LeadPriority.problem(priority.strip());
        if (problem.isPresent()) {
            throw new RefusedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + MemberPod.PRIORITY_ANNOTATION + " " + problem.get() + ", not "
                            + Refusal.quoted(priority));
        }
        return MetadataAnnotation.checked(
                (entries.isBlank() ? "" : entries + ",") + LeadPriority.KEY + "=" + priority.strip());
    }

    /** The cluster as written, without surrounding spaces. */
    static Optional<String> cluster(Pod pod) {
        return Optional.ofNullable(MemberPod.annotations(pod).get(MemberPod.CLUSTER_ANNOTATION))
                .map(String::strip);
    }

    private static void refuseUnknown(Map<String, String> annotations) throws RefusedException {
        for (String key : annotations.keySet()) {
            if (key.startsWith(PREFIX) && !KNOWN.contains(key) && !key.equals(MemberPod.INJECTED_ANNOTATION)) {
                throw new RefusedException(
                        Reason.UNKNOWN_ANNOTATION,
                        "annotation " + key + " is unknown; with this prefix, the names are "
                                + String.join(", ", KNOWN).replace(PREFIX, ""));
            }
        }
    }

    private static void checkContainers(Pod pod, @Nullable String text) throws RefusedException {
        if (text == null) {
            return;
        }
        List<String> there =
                MemberPod.containers(pod).stream().map(Container::getName).toList();
        for (String name : MemberPod.names(text)) {
            if (!there.contains(name)) {
                throw new RefusedException(
                        Reason.INVALID_ANNOTATION,
                        "annotation " + MemberPod.CONTAINERS_ANNOTATION + " must name containers of the pod ("
                                + String.join(", ", new TreeSet<>(there)) + "), separated by commas, not "
                                + Refusal.quoted(name));
            }
        }
    }

    /** A sidecar can only notify, because the application's process is not its child. */
    private static void checkOnFence(@Nullable String text) throws RefusedException {
        if (text == null || text.strip().equals("notify")) {
            return;
        }
        String wanted = text.strip();
        String instead = wanted.equals("signal") || wanted.equals("stop")
                ? ": a sidecar can't signal or stop a process in another container. To run the application only while"
                        + " the pod leads, use the annotation " + MemberPod.RUN_ANNOTATION + ": " + WhileLeader.VALUE
                        + ". Otherwise let it read the events member and fenced of http://127.0.0.1:"
                        + MemberPod.LOCAL_API_PORT + "/v1/watch"
                : "";
        throw new RefusedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + MemberPod.ON_FENCE_ANNOTATION + " must be notify, not " + Refusal.quoted(text)
                        + instead);
    }

    /** These values must be exact, without spaces, because nodes and the operator read them unchanged. */
    static void checkWord(Map<String, String> annotations, String key, List<String> words) throws RefusedException {
        String text = annotations.get(key);
        if (text != null && !words.contains(text)) {
            throw new RefusedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + key + " must be " + String.join(" or ", words) + ", not " + Refusal.quoted(text));
        }
    }

    private static <E extends Enum<E>> Optional<E> word(String key, Map<String, String> annotations, E[] values)
            throws RefusedException {
        String text = annotations.get(key);
        if (text == null) {
            return Optional.empty();
        }
        for (E value : values) {
            if (text.strip().equals(spelled(value))) {
                return Optional.of(value);
            }
        }
        throw new RefusedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + key + " must be "
                        + Arrays.stream(values).map(MemberOptions::spelled).collect(Collectors.joining(" or "))
                        + ", not "
                        + Refusal.quoted(text));
    }

    private static String spelled(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static int port(Pod pod, @Nullable String text, SidecarPorts ports) throws RefusedException {
        if (text == null) {
            return firstPort(pod).orElse(ports.heartbeat());
        }
        String digits = text.strip();
        boolean number = digits.matches("[1-9][0-9]{0,4}");
        int port = number ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > 65_535) {
            throw new RefusedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + MemberPod.PORT_ANNOTATION + " must be a port from 1 to 65535, not "
                            + Refusal.quoted(text));
        }
        if (ports.takes(port, "TCP")) {
            throw new RefusedException(
                    Reason.PORT_TAKEN,
                    "annotation " + MemberPod.PORT_ANNOTATION + " must not be " + port
                            + ": the sidecar uses this port; set the application's port");
        }
        return port;
    }

    private static Optional<Integer> firstPort(Pod pod) {
        return MemberPod.members(pod).stream()
                .findFirst()
                .map(Container::getPorts)
                .flatMap(ports -> ports.stream().findFirst())
                .map(ContainerPort::getContainerPort);
    }
}
