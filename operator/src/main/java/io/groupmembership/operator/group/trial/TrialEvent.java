package io.groupmembership.operator.group.trial;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.pod.PodInfo;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An event about a trial or a handover. */
public record TrialEvent(EventWriter.Type type, String reason, String message) {
    /** @param hasEstablished whether a pod of a good revision can lead */
    static List<TrialEvent> of(List<RevisionStatus> before, List<RevisionStatus> after, boolean hasEstablished) {
        return after.stream()
                .filter(one -> before.stream()
                        .anyMatch(old -> old.id().equals(one.id())
                                && (!old.phase().equals(one.phase()) || !Objects.equals(old.message(), one.message()))))
                .flatMap(one -> Stream.ofNullable(ofPhase(one, hasEstablished)))
                .toList();
    }

    private static @Nullable TrialEvent ofPhase(RevisionStatus one, boolean hasEstablished) {
        return switch (one.phase()) {
            case RevisionStatus.WAITING ->
                new TrialEvent(
                        EventWriter.Type.NORMAL,
                        "TrialStarted",
                        podOf(one) + " gets the lead to try revision " + one.name()
                                + (one.failures() > 0
                                        ? " again, because the previous revision does not serve either"
                                        : ""));
            case RevisionStatus.PASSED ->
                new TrialEvent(
                        EventWriter.Type.NORMAL,
                        "TrialPassed",
                        "revision " + one.name() + " has passed, so all its pods may become ready and lead");
            case RevisionStatus.FAILED ->
                new TrialEvent(
                        EventWriter.Type.WARNING,
                        "TrialFailed",
                        podOf(one) + " has failed its trial: " + one.message() + ". The roll-out stops"
                                + (hasEstablished ? ", and the previous revision leads again" : "")
                                + ". Delete the pod to try again, or to let a StatefulSet go on");
            case RevisionStatus.UNTRIED ->
                one.message() == null
                        ? null
                        : new TrialEvent(EventWriter.Type.WARNING, "TrialInterrupted", interruption(one));
            default -> null;
        };
    }

    static TrialEvent ofHandover(PodInfo leader, PodInfo transferee) {
        return new TrialEvent(
                EventWriter.Type.WARNING,
                "LeaderNotReady",
                "the lead moves to " + transferee.name() + ", because " + leader.name() + " stays unready");
    }

    public static String interruption(RevisionStatus one) {
        return "the trial of revision " + one.name() + " will be repeated: " + one.message();
    }

    public static String podOf(RevisionStatus one) {
        return one.pod() == null ? one.name() : one.pod().name();
    }
}
