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
                .filter(revision -> before.stream()
                        .anyMatch(old -> old.id().equals(revision.id())
                                && (!old.phase().equals(revision.phase())
                                        || !Objects.equals(old.message(), revision.message()))))
                .flatMap(revision -> Stream.ofNullable(ofPhase(revision, hasEstablished)))
                .toList();
    }

    private static @Nullable TrialEvent ofPhase(RevisionStatus revision, boolean hasEstablished) {
        return switch (revision.phase()) {
            case RevisionStatus.WAITING ->
                new TrialEvent(
                        EventWriter.Type.NORMAL,
                        "TrialStarted",
                        podOf(revision) + " gets the lead to try revision " + revision.name()
                                + (revision.failures() > 0
                                        ? " again, because the previous revision does not serve either"
                                        : ""));
            case RevisionStatus.PASSED ->
                new TrialEvent(
                        EventWriter.Type.NORMAL,
                        "TrialPassed",
                        "revision " + revision.name() + " has passed, so all its pods may become ready and lead");
            case RevisionStatus.FAILED ->
                new TrialEvent(
                        EventWriter.Type.WARNING,
                        "TrialFailed",
                        podOf(revision) + " has failed its trial: " + revision.message() + ". The roll-out stops"
                                + (hasEstablished ? ", and the previous revision leads again" : "")
                                + ". Delete the pod to try again, or to let a StatefulSet go on");
            case RevisionStatus.UNTRIED ->
                revision.message() == null
                        ? null
                        : new TrialEvent(EventWriter.Type.WARNING, "TrialInterrupted", interruption(revision));
            default -> null;
        };
    }

    static TrialEvent ofHandover(PodInfo leader, PodInfo transferee) {
        return new TrialEvent(
                EventWriter.Type.WARNING,
                "LeaderNotReady",
                "the lead moves to " + transferee.name() + ", because " + leader.name() + " stays unready");
    }

    public static String interruption(RevisionStatus revision) {
        return "the trial of revision " + revision.name() + " will be repeated: " + revision.message();
    }

    public static String podOf(RevisionStatus revision) {
        return revision.pod() == null ? revision.name() : revision.pod().name();
    }
}
