package io.groupmembership.operator.injection;

import static io.groupmembership.operator.injection.MemberPod.RUN_ANNOTATION;
import static io.groupmembership.operator.injection.MemberPod.STOP_TIME_ANNOTATION;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.operator.injection.Refusal.Reason;
import io.groupmembership.protocol.lease.StopTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The options of a pod that runs its command only while it leads.
 *
 * @param containers the names of those that get the launcher
 * @param stopTime empty for the sidecar's default
 * @param settings the sidecar's environment variables
 * @param checkCa gives the sidecar the CAs for its check
 */
public record WhileLeader(
        List<String> containers,
        Optional<Duration> stopTime,
        SequencedMap<String, String> settings,
        Optional<VolumeMount> checkCa) {
    static final String VALUE = "while-leader";

    /** Empty for a pod whose command always runs. */
    static Optional<WhileLeader> read(Pod pod) throws RefusedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        if (!annotations.containsKey(RUN_ANNOTATION)) {
            refuseOptions(annotations);
            return Optional.empty();
        }
        WhileLeaderRules.check(pod);
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        settings.put(MemberPod.WHILE_LEADER_VARIABLE, "true");
        Optional<Duration> stopTime = DurationAnnotation.read(annotations, STOP_TIME_ANNOTATION);
        stopTime.ifPresent(time -> settings.put("GM_STOP_TIME", DurationAnnotation.text(time)));
        settings.putAll(StopAnnotations.settings(pod));
        CheckAnnotations check = CheckAnnotations.read(pod);
        settings.putAll(check.settings());
        return Optional.of(new WhileLeader(MemberPod.memberContainers(pod), stopTime, settings, check.ca()));
    }

    private static void refuseOptions(Map<String, String> annotations) throws RefusedException {
        String phrase = " requires the annotation " + RUN_ANNOTATION + ": " + VALUE;
        for (String key : StopAnnotations.KEYS) {
            if (annotations.containsKey(key)) {
                throw new RefusedException(Reason.INVALID_ANNOTATION, "annotation " + key + phrase);
            }
        }
        for (String key : CheckAnnotations.KEYS) {
            if (annotations.containsKey(key)) {
                throw new RefusedException(
                        Reason.INVALID_ANNOTATION,
                        "annotation " + key + phrase + ". For an application that runs in every pod, use a"
                                + " readinessProbe and " + MemberPod.LEAD_ANNOTATION + ": ready");
            }
        }
    }

    /** Only a warning, because the group may get a policy of its own. */
    Optional<String> stopTimeWarning(Heartbeat ofCluster) {
        long intervalNanos =
                Duration.ofMillis(ofCluster.intervalMillisOrDefault()).toNanos();
        return stopTime.flatMap(time -> {
            StopTime fitted = StopTime.of(time.toNanos(), intervalNanos, intervalNanos * ofCluster.missesOrDefault());
            String start = "annotation " + STOP_TIME_ANNOTATION + ": with the cluster's heartbeat, ";
            String remedy = "; set a longer spec.heartbeat in the Group, unless it has one";
            return switch (fitted.fit()) {
                case SAFE -> Optional.empty();
                case TIGHT -> Optional.of(start + "the death of a node may stop the command" + remedy);
                case SHRUNK ->
                    Optional.of(start + "the time shrinks to "
                            + DurationAnnotation.text(Duration.ofNanos(fitted.nanos())) + remedy);
            };
        });
    }
}
