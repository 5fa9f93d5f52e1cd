package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.DurationAnnotation;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.VolumeMounts;
import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The trial of a pod's release: the pod is not ready until one pod of its revision has led and worked for a time.
 *
 * @param time how long that pod must work
 * @param timeout how long after it has got the lead it must have done so
 */
public record PodTrial(Duration time, Duration timeout) {
    /** The operator's annotation that tells the sidecar that its revision has passed. */
    public static final String STATE_ANNOTATION = ApiGroup.NAME + "/trial-state";

    /** The operator's annotation that drains a pod because of a trial. */
    public static final String HOLD_ANNOTATION = ApiGroup.NAME + "/trial-hold";

    public static final String LIMIT_ANNOTATION = ApiGroup.NAME + "/trial-limit";
    static final String SWITCH_ANNOTATION = ApiGroup.NAME + "/trial";
    static final String TIME_ANNOTATION = ApiGroup.NAME + "/trial-time";
    static final List<String> KEYS = List.of(SWITCH_ANNOTATION, LIMIT_ANNOTATION, TIME_ANNOTATION);

    /** With this value of the switch, a new revision leads only once the pods of the present one are gone. */
    static final String WAIT = "wait";

    private static final String NAME = "groupmembership-trial";
    private static final String DIRECTORY = "/var/run/groupmembership-trial";
    private static final String TIME_VARIABLE = "GM_TRIAL";
    private static final Duration DEFAULT_TIME = Duration.ofSeconds(10);
    private static final Duration DEFAULT_MARGIN = Duration.ofSeconds(60);

    /** The kubelet and the operator need this long to notice a pass. */
    private static final Duration MIN_MARGIN = Duration.ofSeconds(5);

    /**
     * Reads the times of a new pod's trial, whether or not the trial {@link #isEnabled}.
     *
     * @param delay before its last probe begins
     * @param startTime what the pod allows for a good start
     */
    static PodTrial read(Pod pod, Duration delay, Duration startTime) throws AdmissionDeniedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        MemberPod.requireOneOf(annotations, SWITCH_ANNOTATION, List.of("true", "false", WAIT));
        Duration time = DurationAnnotation.read(annotations, TIME_ANNOTATION).orElse(DEFAULT_TIME);
        Duration timeout = DurationAnnotation.read(annotations, LIMIT_ANNOTATION)
                .orElse(startTime.plus(time).plus(DEFAULT_MARGIN));
        Duration min = delay.plus(time).plus(MIN_MARGIN);
        if (timeout.compareTo(min) < 0) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + LIMIT_ANNOTATION + " must be at least "
                            + DurationAnnotation.text(min)
                            + ": it includes the delays of the probes, and the time that the command must work");
        }
        return new PodTrial(time, timeout);
    }

    static boolean isEnabled(Pod pod) {
        return PodRevision.of(pod).isPresent()
                && !isPreviewByDefault(pod)
                && MemberPod.annotations(pod)
                        .getOrDefault(SWITCH_ANNOTATION, "true")
                        .equals("true");
    }

    /**
     * Whether the pod is a preview although it has no annotation. Argo Rollouts starts previews and canaries, which
     * must not do production's work.
     */
    static boolean isPreviewByDefault(Pod pod) {
        return MemberPod.labels(pod).containsKey(PodRevision.ARGO_LABEL)
                && !MemberPod.annotations(pod).containsKey(SWITCH_ANNOTATION);
    }

    /** Whether an injected pod is a preview: its revision leads only once the pods of the present one are gone. */
    public static boolean isPreview(Pod pod) {
        return WAIT.equals(MemberPod.annotations(pod).get(SWITCH_ANNOTATION))
                && MemberPod.runsWhileLeader(pod)
                && of(pod).isEmpty()
                && PodRevision.of(pod).isPresent();
    }

    /** How long the command of an injected pod may take to start. */
    public static Duration timeoutOf(Pod pod) {
        return timeoutOf(pod, DEFAULT_TIME);
    }

    private static Duration timeoutOf(Pod pod, Duration time) {
        return Optional.ofNullable(MemberPod.annotations(pod).get(LIMIT_ANNOTATION))
                .flatMap(PodTrial::parsed)
                .orElse(time.plus(DEFAULT_MARGIN));
    }

    /** The trial that the webhook has given a pod. Its limit may have been changed since. */
    public static Optional<PodTrial> of(Pod pod) {
        return MemberPod.sidecarSetting(pod, TIME_VARIABLE)
                .flatMap(PodTrial::parsed)
                .map(time -> new PodTrial(time, timeoutOf(pod, time)));
    }

    private static Optional<Duration> parsed(String text) {
        try {
            return Optional.of(Duration.ofMillis(Durations.millis(text.strip())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    SequencedMap<String, String> settings() {
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        settings.put(TIME_VARIABLE, DurationAnnotation.text(time));
        settings.put("GM_TRIAL_FILE", DIRECTORY + "/state");
        return settings;
    }

    public static Volume volume() {
        return new VolumeBuilder()
                .withName(NAME)
                .withNewDownwardAPI()
                .addNewItem()
                .withPath("state")
                .withNewFieldRef("v1", "metadata.annotations['" + STATE_ANNOTATION + "']")
                .endItem()
                .endDownwardAPI()
                .build();
    }

    public static VolumeMount mount() {
        return VolumeMounts.readOnly(NAME, DIRECTORY);
    }
}
