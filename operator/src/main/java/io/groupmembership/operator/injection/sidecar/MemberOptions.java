package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.SidecarTemplate.Startup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.CheckAnnotations;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.annotations.MetadataAnnotation;
import io.groupmembership.operator.injection.annotations.StopAnnotations;
import io.groupmembership.operator.injection.whileleader.WhileLeaderOptions;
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
public record MemberOptions(
        Optional<String> cluster,
        Optional<Startup> startup,
        Optional<PodReadiness> readiness,
        int applicationPort,
        String metadata,
        boolean passesThrough,
        boolean waitsForSidecar,
        Optional<String> stopGrace,
        Optional<WhileLeaderOptions> whileLeader) {
    private static final String PREFIX = ApiGroup.NAME + "/";
    private static final List<String> KNOWN = Stream.concat(
                    Stream.concat(CheckAnnotations.KEYS.stream(), WhileLeaderOptions.KEYS.stream()),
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
                            MemberPod.WAIT_ANNOTATION,
                            StopAnnotations.GRACE))
            .sorted()
            .toList();

    public static MemberOptions read(Pod pod) throws AdmissionDeniedException {
        Map<String, String> annotations = new TreeMap<>(MemberPod.annotations(pod));
        refuseUnknown(annotations);
        checkContainers(pod, annotations.get(MemberPod.CONTAINERS_ANNOTATION));
        checkOnFence(annotations.get(MemberPod.ON_FENCE_ANNOTATION));
        MemberPod.requireOneOf(annotations, MemberPod.LEAD_ANNOTATION, List.of(PodRun.LEAD_READY));
        MemberPod.requireOneOf(annotations, MemberPod.DRAIN_ANNOTATION, List.of("true", "false"));
        MemberPod.requireOneOf(annotations, MemberPod.PASS_THROUGH_ANNOTATION, List.of("true", "false"));
        MemberPod.requireOneOf(annotations, MemberPod.RUN_ANNOTATION, List.of(WhileLeaderOptions.VALUE));
        return new MemberOptions(
                cluster(pod),
                readEnum(MemberPod.STARTUP_ANNOTATION, annotations, Startup.values()),
                readEnum(MemberPod.READINESS_ANNOTATION, annotations, PodReadiness.values()),
                port(pod, annotations.get(MemberPod.PORT_ANNOTATION), SidecarPorts.of(pod)),
                metadata(annotations),
                "true".equals(annotations.get(MemberPod.PASS_THROUGH_ANNOTATION)),
                waitsForSidecar(annotations),
                StopAnnotations.libraryGrace(pod),
                WhileLeaderOptions.read(pod));
    }

    private static boolean waitsForSidecar(Map<String, String> annotations) throws AdmissionDeniedException {
        MemberPod.requireOneOf(annotations, MemberPod.WAIT_ANNOTATION, List.of("true", "false"));
        boolean waits = !"false".equals(annotations.get(MemberPod.WAIT_ANNOTATION));
        if (!waits && annotations.containsKey(MemberPod.RUN_ANNOTATION)) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + MemberPod.WAIT_ANNOTATION + " must not be false with " + MemberPod.RUN_ANNOTATION
                            + ": the command and its probes need the sidecar");
        }
        return waits;
    }

    /** The priority is an entry of the metadata, which sidecars of all releases pass on. */
    private static String metadata(Map<String, String> annotations) throws AdmissionDeniedException {
        String entries = annotations.getOrDefault(MemberPod.METADATA_ANNOTATION, "");
        String priority = annotations.get(MemberPod.PRIORITY_ANNOTATION);
        if (priority == null) {
            return MetadataAnnotation.checked(entries);
        }
        Optional<String> problem = LeadPriority.problem(priority.strip());
        if (problem.isPresent()) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + MemberPod.PRIORITY_ANNOTATION + " " + problem.get() + ", not "
                            + AdmissionDenial.quoted(priority));
        }
        return MetadataAnnotation.checked(
                (entries.isBlank() ? "" : entries + ",") + LeadPriority.KEY + "=" + priority.strip());
    }

    /** The cluster as written, without surrounding spaces. */
    public static Optional<String> cluster(Pod pod) {
        return Optional.ofNullable(MemberPod.annotations(pod).get(MemberPod.CLUSTER_ANNOTATION))
                .map(String::strip);
    }

    private static void refuseUnknown(Map<String, String> annotations) throws AdmissionDeniedException {
        for (String key : annotations.keySet()) {
            if (key.startsWith(PREFIX) && !KNOWN.contains(key) && !key.equals(MemberPod.INJECTED_ANNOTATION)) {
                throw new AdmissionDeniedException(
                        Reason.UNKNOWN_ANNOTATION,
                        "annotation " + key + " is unknown; with this prefix, the names are "
                                + String.join(", ", KNOWN).replace(PREFIX, ""));
            }
        }
    }

    private static void checkContainers(Pod pod, @Nullable String text) throws AdmissionDeniedException {
        if (text == null) {
            return;
        }
        List<String> actual =
                MemberPod.containers(pod).stream().map(Container::getName).toList();
        for (String name : MemberPod.names(text)) {
            if (!actual.contains(name)) {
                throw new AdmissionDeniedException(
                        Reason.INVALID_ANNOTATION,
                        "annotation " + MemberPod.CONTAINERS_ANNOTATION + " must name containers of the pod ("
                                + String.join(", ", new TreeSet<>(actual)) + "), separated by commas, not "
                                + AdmissionDenial.quoted(name));
            }
        }
    }

    /** Refuses every value except notify, because the application's process is not a child of the sidecar. */
    private static void checkOnFence(@Nullable String text) throws AdmissionDeniedException {
        if (text == null || text.strip().equals("notify")) {
            return;
        }
        String wanted = text.strip();
        String instead = wanted.equals("signal") || wanted.equals("stop")
                ? ": a sidecar can't signal or stop a process in another container. To run the application only while"
                        + " the pod leads, use the annotation " + MemberPod.RUN_ANNOTATION + ": "
                        + WhileLeaderOptions.VALUE
                        + ". Otherwise let it read the events member and fenced of http://127.0.0.1:"
                        + MemberPod.LOCAL_API_PORT + "/v1/watch"
                : "";
        throw new AdmissionDeniedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + MemberPod.ON_FENCE_ANNOTATION + " must be notify, not " + AdmissionDenial.quoted(text)
                        + instead);
    }

    private static <E extends Enum<E>> Optional<E> readEnum(String key, Map<String, String> annotations, E[] values)
            throws AdmissionDeniedException {
        String text = annotations.get(key);
        if (text == null) {
            return Optional.empty();
        }
        for (E value : values) {
            if (text.strip().equals(spelled(value))) {
                return Optional.of(value);
            }
        }
        throw new AdmissionDeniedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + key + " must be "
                        + Arrays.stream(values).map(MemberOptions::spelled).collect(Collectors.joining(" or "))
                        + ", not "
                        + AdmissionDenial.quoted(text));
    }

    private static String spelled(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static int port(Pod pod, @Nullable String text, SidecarPorts ports) throws AdmissionDeniedException {
        if (text == null) {
            return firstPort(pod).orElse(ports.heartbeat());
        }
        String digits = text.strip();
        boolean number = digits.matches("[1-9][0-9]{0,4}");
        int port = number ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > 65_535) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + MemberPod.PORT_ANNOTATION + " must be a port from 1 to 65535, not "
                            + AdmissionDenial.quoted(text));
        }
        if (ports.takes(port, "TCP")) {
            throw new AdmissionDeniedException(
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
