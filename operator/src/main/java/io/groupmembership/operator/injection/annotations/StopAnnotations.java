package io.groupmembership.operator.injection.annotations;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.protocol.lease.StopSignal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How the launcher stops the command of a pod that has lost the lead. */
public final class StopAnnotations {
    private static final String SIGNAL = ApiGroup.NAME + "/stop-signal";
    private static final String TARGET = ApiGroup.NAME + "/stop-target";
    public static final String GRACE = ApiGroup.NAME + "/stop-grace";

    public static final List<String> KEYS =
            List.of(MemberPod.STOP_TIME_ANNOTATION, SIGNAL, TARGET, MemberPod.STOP_COMMAND_ANNOTATION);

    public static final String GRACE_VARIABLE = "GM_STOP_GRACE";

    private StopAnnotations() {}

    /** The pod's grace period, within the sidecar's limits. */
    public static Optional<String> podGrace(Pod pod) {
        long seconds = Objects.requireNonNullElse(MemberPod.spec(pod).getTerminationGracePeriodSeconds(), 30L);
        return seconds <= 0
                ? Optional.empty()
                : Optional.of(Math.min(seconds, Duration.ofDays(1).toSeconds()) + "s");
    }

    /** The grace time of the libraries, in a pod without a launcher. */
    public static Optional<String> libraryGrace(Pod pod) throws AdmissionDeniedException {
        return grace(pod).filter(_ -> !MemberPod.annotations(pod).containsKey(MemberPod.RUN_ANNOTATION));
    }

    private static Optional<String> grace(Pod pod) throws AdmissionDeniedException {
        return DurationAnnotation.read(MemberPod.annotations(pod), GRACE).map(DurationAnnotation::text);
    }

    /** The sidecar's variables, except the stop time. */
    public static SequencedMap<String, String> settings(Pod pod) throws AdmissionDeniedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        String signal = annotations.get(SIGNAL);
        if (signal != null) {
            settings.put(
                    "GM_STOP_SIGNAL",
                    StopSignal.named(signal.strip())
                            .orElseThrow(() -> invalid(SIGNAL, StopSignal.NAMES, signal))
                            .name());
        }
        MemberPod.requireOneOf(annotations, TARGET, List.of("all", "first"));
        Optional.ofNullable(annotations.get(TARGET)).ifPresent(target -> settings.put("GM_STOP_TARGET", target));
        grace(pod).ifPresent(time -> settings.put(GRACE_VARIABLE, time));
        if (Stream.concat(
                        Stream.of(MemberPod.spec(pod).getResources()),
                        MemberPod.members(pod).stream().map(Container::getResources))
                .anyMatch(StopAnnotations::limitsCpu)) {
            settings.put("GM_CPU_LIMITED", "true");
        }
        return settings;
    }

    private static boolean limitsCpu(@Nullable ResourceRequirements resources) {
        return resources != null
                && resources.getLimits() != null
                && resources.getLimits().containsKey("cpu");
    }

    private static AdmissionDeniedException invalid(String key, String rule, String value) {
        return new AdmissionDeniedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + key + " must be " + rule + ", not " + AdmissionDenial.quoted(value));
    }

    /** Warns if the command can change its user, and the launcher lacks the capability to signal it then. */
    public static Optional<String> warning(Pod pod) {
        return MemberPod.members(pod).stream()
                .filter(container -> has(container, "SETUID") && !has(container, "KILL"))
                .findFirst()
                .map(container ->
                        "container " + container.getName() + " has the capability SETUID, but not KILL: if its"
                                + " command changes the user, it gets no signal to shut down");
    }

    /** Whether the container has a capability that container runtimes grant by default. */
    private static boolean has(Container container, String capability) {
        return Optional.ofNullable(container.getSecurityContext())
                .map(SecurityContext::getCapabilities)
                .map(changes -> names(changes.getAdd(), capability) || !names(changes.getDrop(), capability))
                .orElse(true);
    }

    private static boolean names(List<String> capabilities, String capability) {
        return MemberPod.orEmpty(capabilities).stream()
                .anyMatch(name -> name.equalsIgnoreCase(capability) || name.equalsIgnoreCase("ALL"));
    }
}
