package io.groupmembership.operator.evidence;

import io.groupmembership.operator.group.follow.MemberRun;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides what a pod's state proves about its member, and so whether to ask a node to check it.
 *
 * <p>A member's metadata identifies the run of the application that it belongs to. If other containers are running now,
 * or none, that run is over, even if the operator notices it late.
 *
 * <p>A member whose node could not read its pod has no run in its metadata. Then this relies on the containers that were seen
 * running while the member was in the view, and a kubelet must report that each of them has ended.
 *
 * <p>A pod that was deleted, is unreachable, or has lost its label proves nothing: its processes may still run. Neither
 * does a kubelet that does not know what happened to a container ({@value #UNKNOWN}).
 *
 * <p>A pod that is being deleted ends its containers on purpose. Its sidecar then ends the membership, so nothing is
 * reported until all containers have ended, including the sidecar: it may have been killed before it could leave.
 */
final class EvidenceDecision {
    static final String UNKNOWN = "ContainerStatusUnknown";

    /** A kubelet reports the end of a container within a second or two, if it can report at all. */
    static final Duration SETTLED_AFTER = Duration.ofSeconds(5);

    /** The waiting reasons of a container that is starting. */
    private static final Set<String> STARTING = Set.of("PodInitializing", "ContainerCreating");

    /** The longest text in the record of a removal. */
    private static final int MAX_DETAIL_LENGTH = 64;

    private EvidenceDecision() {}

    /**
     * The end of a member's process.
     *
     * @param failed whether a container failed or was killed
     * @param detail a human-readable description
     * @param lookup whether a node must check the pod
     */
    record Termination(String memberId, long incarnation, boolean failed, String detail, PodLookup lookup) {}

    /** Whether a node must read the pod from the API server before it acts on a report. */
    enum PodLookup {
        /** The pod has ended for good; its object may be gone. */
        NONE,
        /** The containers may run again by now. */
        PREFERRED,
        /**
         * Only nodes that check the pod may act on this. Others would end a membership at once, even if the
         * containers run again, and would readmit a pod that does not run.
         */
        REQUIRED
    }

    /**
     * Whether the end of the pod's containers is the end of its work. With a stop command, the work lives elsewhere, and
     * only the sidecar knows whether that command has succeeded.
     */
    static boolean endsWithContainers(PodInfo pod) {
        return !pod.lead().hasStopCommand();
    }

    /** The end of a member whose pod was deleted; empty until all containers have ended. */
    static Optional<Termination> deleted(PodInfo pod, MirroredMember member) {
        boolean over = pod.status().terminating()
                && member.podUid().equals(Optional.of(pod.uid()))
                && !pod.containers().all().isEmpty()
                && pod.containers().all().stream()
                        .allMatch(container -> container.state() instanceof ContainerState.Terminated end
                                && !end.reason().equals(UNKNOWN));
        return over
                ? Optional.of(new Termination(
                        pod.name(), member.incarnation(), false, "the pod was deleted, and has ended", PodLookup.NONE))
                : Optional.empty();
    }

    /**
     * Finds a member whose application has never run: a node that could not read its pod admitted it too early. Ignores
     * applications that are just starting.
     */
    static Optional<Termination> neverRan(PodInfo pod, MirroredMember member) {
        if (pod.status().terminating() || !member.podUid().equals(Optional.of(pod.uid())) || runsSomething(pod)) {
            return Optional.empty();
        }
        return pod.containers()
                .ofMember()
                .flatMap(container -> container.state() instanceof ContainerState.Waiting(String reason)
                                && !reason.isEmpty()
                                && !STARTING.contains(reason)
                        ? Stream.of(container.name() + " does not run: " + reason)
                        : Stream.of())
                .findFirst()
                .map(reason ->
                        new Termination(pod.name(), member.incarnation(), true, shortened(reason), PodLookup.REQUIRED));
    }

    private static String shortened(String detail) {
        return detail.substring(0, Math.min(detail.length(), MAX_DETAIL_LENGTH));
    }

    /** The end of the run that the member belongs to; empty if its metadata has no run. */
    static Optional<Termination> endedRun(PodInfo pod, MirroredMember member) {
        if (member.run() == 0
                || pod.status().terminating()
                || !member.podUid().equals(Optional.of(pod.uid()))
                || MemberRun.isCurrent(member, pod)) {
            return Optional.empty();
        }
        Optional<ContainerState.Terminated> end = pod.containers()
                .ofMember()
                .flatMap(EvidenceDecision::terminations)
                .findFirst();
        return Optional.of(new Termination(
                pod.name(),
                member.incarnation(),
                end.map(last -> last.exitCode() != 0).orElse(true),
                end.map(last -> "ended: " + last.reason() + ", exit code " + last.exitCode())
                        .orElse("its containers were replaced"),
                lookupFor(pod)));
    }

    private static PodLookup lookupFor(PodInfo pod) {
        return runsSomething(pod) ? PodLookup.REQUIRED : PodLookup.PREFERRED;
    }

    private static boolean runsSomething(PodInfo pod) {
        return pod.containers().ofMember().anyMatch(container -> container.state() instanceof ContainerState.Running);
    }

    /**
     * Updates what is known after another observation. An incarnation belongs to the containers that ran when it was in
     * the view and still ran {@link #SETTLED_AFTER} later: a report about running containers may be older than the
     * incarnation.
     *
     * @param nowNanos the time in nanoseconds, from any origin
     */
    static Optional<ObservedRun> observeRun(
            Optional<ObservedRun> before, PodInfo pod, Optional<MirroredMember> member, long nowNanos) {
        Optional<Map<String, String>> running = running(pod);
        Optional<MirroredMember> seen = member.filter(one -> one.podUid().equals(Optional.of(pod.uid())));
        if (running.isEmpty() || seen.isEmpty()) {
            return before;
        }
        long incarnation = seen.get().incarnation();
        ObservedRun first = new ObservedRun(incarnation, running.get(), nowNanos, false);
        if (before.isEmpty() || before.get().incarnation() < incarnation) {
            return Optional.of(first);
        }
        ObservedRun known = before.get();
        if (known.settled() || known.incarnation() > incarnation) {
            return before;
        }
        if (!known.containerIds().equals(running.get())) {
            return Optional.of(first);
        }
        boolean settled = nowNanos - known.sinceNanos() >= SETTLED_AFTER.toNanos();
        return Optional.of(new ObservedRun(incarnation, known.containerIds(), known.sinceNanos(), settled));
    }

    private static Optional<Map<String, String>> running(PodInfo pod) {
        Map<String, String> ids = new HashMap<>();
        for (ContainerInfo container : pod.containers().ofMember().toList()) {
            if (!(container.state() instanceof ContainerState.Running)
                    || container.containerId().isEmpty()) {
                return Optional.empty();
            }
            ids.put(container.name(), container.containerId());
        }
        return ids.isEmpty() ? Optional.empty() : Optional.of(ids);
    }

    /** Returns empty unless every container of the observed run is known to have ended. */
    static Optional<Termination> ended(ObservedRun observedRun, PodInfo pod) {
        if (pod.status().terminating() || !observedRun.settled()) {
            return Optional.empty();
        }
        boolean failed = false;
        String detail = "";
        for (Map.Entry<String, String> container : observedRun.containerIds().entrySet()) {
            Optional<ContainerState.Terminated> end = pod.containers()
                    .ofMember()
                    .filter(now -> now.name().equals(container.getKey()))
                    .flatMap(EvidenceDecision::terminations)
                    .filter(past -> past.containerId().equals(container.getValue())
                            && !past.reason().equals(UNKNOWN))
                    .findFirst();
            if (end.isEmpty()) {
                return Optional.empty();
            }
            boolean crashed = end.get().exitCode() != 0;
            if (detail.isEmpty() || (crashed && !failed)) {
                detail = container.getKey() + " ended: " + end.get().reason() + ", exit code "
                        + end.get().exitCode();
            }
            failed |= crashed;
        }
        return Optional.of(
                new Termination(pod.name(), observedRun.incarnation(), failed, shortened(detail), lookupFor(pod)));
    }

    private static Stream<ContainerState.Terminated> terminations(ContainerInfo container) {
        Stream<ContainerState.Terminated> now = container.state() instanceof ContainerState.Terminated terminated
                ? Stream.of(terminated)
                : Stream.empty();
        return Stream.concat(now, container.lastEnd().stream());
    }

    /**
     * Records that an incarnation was in the view while these containers ran. Without this, the end of the containers
     * could belong to an earlier incarnation: pods keep their name and UID when their containers are restarted.
     *
     * @param containerIds the id of every member container, by name
     * @param sinceNanos when this was first observed
     * @param settled whether it was observed again long enough afterwards, because a kubelet's last report may be old
     */
    record ObservedRun(long incarnation, Map<String, String> containerIds, long sinceNanos, boolean settled) {
        ObservedRun {
            containerIds = Map.copyOf(new TreeMap<>(containerIds));
        }
    }
}
