package io.groupmembership.operator.injection.whileleader;

import static io.groupmembership.operator.injection.annotations.MemberPod.RUN_ANNOTATION;
import static io.groupmembership.operator.injection.annotations.MemberPod.STOP_TIME_ANNOTATION;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.CheckAnnotations;
import io.groupmembership.operator.injection.annotations.DurationAnnotation;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.annotations.StopAnnotations;
import io.groupmembership.protocol.lease.StopTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of a pod that runs its command only while it leads.
 *
 * @param containers the names of those that get the launcher
 * @param stopTime empty for the sidecar's default
 * @param settings the sidecar's environment variables
 * @param checkCa gives the sidecar the CAs for its check
 * @param entryPoints the commands of the containers that have none
 * @param annotations to set on the pod
 */
public record WhileLeaderOptions(
        List<String> containers,
        Optional<Duration> stopTime,
        SequencedMap<String, String> settings,
        Optional<VolumeMount> checkCa,
        Map<String, List<String>> entryPoints,
        ProbeRewrite probes,
        PreStopHookRewrite hooks,
        LauncherCommands commands,
        boolean hasStandbyCheck,
        Map<String, String> annotations,
        Optional<PodTrial> trial) {
    public static final String VALUE = "while-leader";

    /** The annotations that belong to it, except those of the check. */
    public static final List<String> KEYS = Stream.of(
                    StopAnnotations.KEYS, PodTrial.KEYS, List.of(MemberPod.COMMAND_ANNOTATION))
            .flatMap(List::stream)
            .toList();

    /** Reads and validates the options. Returns empty for a pod whose command always runs. */
    public static Optional<WhileLeaderOptions> read(Pod pod) throws AdmissionDeniedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        if (!annotations.containsKey(RUN_ANNOTATION)) {
            refuseOptions(annotations);
            return Optional.empty();
        }
        List<String> problems = new ArrayList<>();
        boolean isForwardPortFree = !WhileLeaderValidator.usesForwardPort(pod);
        ProbeRewrite probes = ProbeRewrite.of(pod, isForwardPortFree, problems::add);
        PreStopHookRewrite hooks = isForwardPortFree ? PreStopHookRewrite.of(pod) : PreStopHookRewrite.NONE;
        Map<String, List<String>> entryPoints = EntryPointAnnotation.of(pod, problems::add);
        LauncherCommands commands = LauncherCommands.read(pod, problems::add);
        WhileLeaderValidator.check(pod, !probes.declared().isEmpty() || commands.hasCheck(), problems);
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        settings.put(MemberPod.WHILE_LEADER_VARIABLE, "true");
        settings.put("GM_LAUNCHERS", Integer.toString(MemberPod.members(pod).size()));
        Optional<Duration> stopTime = DurationAnnotation.read(annotations, STOP_TIME_ANNOTATION);
        stopTime.ifPresent(time -> settings.put("GM_STOP_TIME", DurationAnnotation.text(time)));
        settings.putAll(StopAnnotations.settings(pod));
        CheckAnnotations check = CheckAnnotations.read(pod);
        settings.putAll(check.settings());
        settings.putAll(ProbeRewrite.settings(MemberPod.PROBES_VARIABLE, probes.declared()));
        settings.putAll(ProbeRewrite.settings(MemberPod.HOOKS_VARIABLE, hooks.declared()));
        if (commands.hasCheck()) {
            settings.put(ProbeRewrite.PORT_VARIABLE, Integer.toString(MemberPod.FORWARD_PORT));
        }
        PodTrial terms = PodTrial.read(
                pod, probes.maxInitialDelay(), probes.startTime().plus(CheckAnnotations.startTime(annotations)));
        Optional<PodTrial> trial = Optional.of(terms).filter(_ -> PodTrial.isEnabled(pod));
        trial.ifPresent(one -> settings.putAll(one.settings()));
        Map<String, String> added = new TreeMap<>();
        if (PodTrial.isPreviewByDefault(pod) || PodTrial.WAIT.equals(annotations.get(PodTrial.SWITCH_ANNOTATION))) {
            added.put(PodTrial.SWITCH_ANNOTATION, PodTrial.WAIT);
        }
        if (annotations.containsKey(MemberPod.LEAD_ANNOTATION)) {
            added.put(MemberPod.LEAD_ANNOTATION, MemberPod.LEAD_WHILE_READY);
        }
        boolean isMovedByOperator = trial.isPresent() || !added.isEmpty();
        if (isMovedByOperator) {
            added.put(PodTrial.LIMIT_ANNOTATION, DurationAnnotation.text(terms.timeout()));
        }
        if (isMovedByOperator || !hooks.declared().isEmpty()) {
            StopAnnotations.podGrace(pod)
                    .ifPresent(grace -> settings.putIfAbsent(StopAnnotations.GRACE_VARIABLE, grace));
        }
        return Optional.of(new WhileLeaderOptions(
                MemberPod.memberContainers(pod),
                stopTime,
                settings,
                check.ca(),
                entryPoints,
                probes,
                hooks,
                commands,
                annotations.containsKey(MemberPod.STANDBY_CHECK_ANNOTATION),
                added,
                trial));
    }

    private static void refuseOptions(Map<String, String> annotations) throws AdmissionDeniedException {
        String phrase = " requires the annotation " + RUN_ANNOTATION + ": " + VALUE;
        for (String key : KEYS) {
            if (annotations.containsKey(key)) {
                throw new AdmissionDeniedException(Reason.INVALID_ANNOTATION, "annotation " + key + phrase);
            }
        }
        for (String key : CheckAnnotations.KEYS) {
            if (annotations.containsKey(key)) {
                throw new AdmissionDeniedException(
                        Reason.INVALID_ANNOTATION,
                        "annotation " + key + phrase + ". For an application that runs in every pod, use a"
                                + " readinessProbe and " + MemberPod.LEAD_ANNOTATION + ": ready");
            }
        }
    }

    /** What may surprise the owner of an injected pod. */
    public static List<String> warnings(Pod pod) {
        return MemberPod.runsWhileLeader(pod) ? warnings(pod, MemberPod.hasHook(pod)) : List.of();
    }

    public static List<String> warnings(Pod pod, boolean forwardsHooks) {
        return Stream.of(
                        StopAnnotations.warning(pod),
                        pvcWarning(pod),
                        postStartWarning(pod),
                        preStopWarning(pod).filter(_ -> !forwardsHooks))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> postStartWarning(Pod pod) {
        return MemberPod.members(pod).stream()
                .filter(container -> container.getLifecycle() != null
                        && container.getLifecycle().getPostStart() != null)
                .findFirst()
                .map(
                        container -> "the postStart hook of container " + container.getName()
                                + " runs before the command, and in standbys too: if it waits for the command, the pod never starts");
    }

    private static Optional<String> preStopWarning(Pod pod) {
        return MemberPod.members(pod).stream()
                .filter(container -> PreStopHookRewrite.hookOf(container).isPresent())
                .findFirst()
                .map(container -> "the preStop hook of container " + container.getName()
                        + " does not run when the lead moves: that needs a valid hook, and a pod that does not use port "
                        + MemberPod.FORWARD_PORT);
    }

    /** Warns of any PVC that the member mounts. The PVC may not exist yet, so its access mode is unknown. */
    private static Optional<String> pvcWarning(Pod pod) {
        Set<String> mounted = MemberPod.members(pod).stream()
                .flatMap(container -> MemberPod.orEmpty(container.getVolumeMounts()).stream())
                .map(VolumeMount::getName)
                .collect(Collectors.toSet());
        return MemberPod.orEmpty(MemberPod.spec(pod).getVolumes()).stream()
                .filter(volume -> volume.getPersistentVolumeClaim() != null && mounted.contains(volume.getName()))
                .findFirst()
                .map(
                        volume -> "volume " + volume.getName()
                                + " uses a PVC: if that is ReadWriteOnce, a standby can start only on the leader's machine. If each pod has its own, the data does not follow the lead");
    }

    /**
     * Warns if the stop time does not fit the cluster's heartbeat. That is no error, because the group may get a policy
     * of its own.
     */
    public Optional<String> stopTimeWarning(Heartbeat ofCluster) {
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
