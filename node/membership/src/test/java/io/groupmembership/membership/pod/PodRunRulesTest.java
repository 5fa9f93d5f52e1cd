package io.groupmembership.membership.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.pod.ObservedPod.Container;
import io.groupmembership.membership.pod.ObservedPod.RestartPolicy;
import io.groupmembership.membership.pod.ObservedPod.Termination;
import io.groupmembership.membership.pod.PodRunRules.Admission;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PodRunRulesTest {
    private static final long CREATED = 1_000_000;
    private static final long ASKED = CREATED + 10;
    private static final long ENDED = CREATED + 60;
    private static final Container APP_1 = running("app", "id-1");
    private static final Termination CRASH_1 = new Termination("containerd://id-1", "Error", 1, ENDED);

    private static Container running(String name, String id, Termination... ends) {
        return new Container(name, Optional.of("containerd://" + id), "", List.of(ends));
    }

    private static Container waiting(String why, Termination... ends) {
        return new Container("app", Optional.empty(), why, List.of(ends));
    }

    private static ObservedPod pod(Container... containers) {
        return pod(RestartPolicy.ALWAYS, containers);
    }

    private static ObservedPod pod(RestartPolicy restart, Container... containers) {
        return new ObservedPod(
                "uid",
                Optional.of("payments"),
                true,
                OptionalLong.empty(),
                restart,
                List.of(containers),
                false,
                CREATED,
                List.of());
    }

    private static RunStatus fate(ObservedPod pod, String run) {
        return PodRunRules.status(pod, run, ASKED);
    }

    private static Admission standing(ObservedPod pod) {
        return PodRunRules.admission(pod, "payments", CREATED);
    }

    private static int retryAfter(long ageSeconds) {
        return ((Admission.NotYet)
                        PodRunRules.admission(pod(waiting("ErrImagePull")), "payments", CREATED + ageSeconds))
                .retryAfterSeconds();
    }

    @Test
    void aPodMayJoinOnceItsApplicationRuns() {
        assertThat(standing(pod(waiting("ErrImagePull"))))
                .isEqualTo(new Admission.NotYet("container app does not run: ErrImagePull", 1));
        assertThat(standing(pod(APP_1))).isEqualTo(new Admission.Runs("app=id-1"));
    }

    @Test
    void aPodThatIsBeingDeletedDoesNotJoin() {
        ObservedPod deleted = new ObservedPod(
                "uid",
                Optional.of("payments"),
                true,
                OptionalLong.of(30),
                RestartPolicy.ALWAYS,
                List.of(APP_1),
                false,
                CREATED,
                List.of());

        assertThat(standing(deleted)).isEqualTo(new Admission.NotYet("the pod is being deleted", 30));
    }

    @Test
    void ofSeveralContainersAllMustRun() {
        assertThat(standing(pod(running("log", "id-9"), waiting("PodInitializing"))))
                .isInstanceOf(Admission.NotYet.class);
        assertThat(standing(pod(running("log", "id-9"), APP_1))).isEqualTo(new Admission.Runs("log=id-9,app=id-1"));
    }

    @Test
    void aPodThatHasWaitedLongIsToldToRetryLessOften() {
        assertThat(retryAfter(-5)).isEqualTo(1);
        assertThat(retryAfter(9)).isEqualTo(1);
        assertThat(retryAfter(65)).isEqualTo(6);
        assertThat(retryAfter(3_600)).isEqualTo(30);
    }

    @Test
    void aCopyWithoutTheLabelIsNotAMemberEvenIfItRuns() {
        ObservedPod copy = new ObservedPod(
                "uid",
                Optional.empty(),
                true,
                OptionalLong.empty(),
                RestartPolicy.ALWAYS,
                List.of(APP_1),
                false,
                CREATED,
                List.of());

        assertThat(standing(copy))
                .isInstanceOfSatisfying(
                        Admission.NotYet.class,
                        no -> assertThat(no.reason()).contains("groupmembership.io/group: payments"));
    }

    @Test
    void anAgentInAContainerOfItsOwnJoinsAsAnyProcess() {
        ObservedPod plain = new ObservedPod(
                "uid",
                Optional.empty(),
                false,
                OptionalLong.empty(),
                RestartPolicy.ALWAYS,
                List.of(),
                false,
                CREATED,
                List.of());

        assertThat(standing(plain)).isEqualTo(new Admission.Unbound());
    }

    @Test
    void aMemberThatAnOlderNodeBoundToAProxyStaysWhileItsApplicationRuns() {
        String run = "linkerd-proxy=id-9";

        assertThat(fate(pod(APP_1), run)).isEqualTo(new RunStatus.Running());
        assertThat(fate(pod(running("app", "id-2", CRASH_1)), run)).isEqualTo(new RunStatus.Running());
        assertThat(fate(pod(waiting("")), run)).isEqualTo(new RunStatus.Running());
        assertThat(fate(pod(waiting("CrashLoopBackOff", CRASH_1)), run))
                .isEqualTo(new RunStatus.Superseded("app does not run"));
    }

    @Test
    void aRunLivesAsLongAsItsContainersDo() {
        assertThat(fate(pod(APP_1), "app=id-1")).isEqualTo(new RunStatus.Running());
        assertThat(fate(pod(running("app", "id-1", new Termination("id-0", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new RunStatus.Running());
    }

    @Test
    void ifNothingRunsTheMembershipIsOverAtOnce() {
        assertThat(fate(pod(waiting("CrashLoopBackOff", CRASH_1)), "app=id-1"))
                .isEqualTo(new RunStatus.Ended(true, "app ended: Error, exit code 1"));
    }

    @Test
    void ifTheNextRunHasBegunTheLeaseIsWaitedFor() {
        assertThat(fate(pod(running("app", "id-2", CRASH_1)), "app=id-1"))
                .isEqualTo(new RunStatus.Superseded("app ended: Error, exit code 1"));
        assertThat(fate(pod(running("app", "id-3", new Termination("id-2", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new RunStatus.Superseded("app was restarted"));
    }

    @Test
    void ifOnlyALaterRunIsRememberedTheLeaseIsWaitedFor() {
        assertThat(fate(pod(waiting("CrashLoopBackOff", new Termination("id-2", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new RunStatus.Superseded("app was restarted"));
    }

    @Test
    void theEndOfOneContainerEndsTheRunAndWhatIsLeftOfItHasItsLease() {
        assertThat(fate(pod(waiting("Error", CRASH_1), running("log", "id-9")), "app=id-1,log=id-9"))
                .isInstanceOf(RunStatus.Superseded.class);
    }

    /** A kubelet reports this without the container's id. */
    @ParameterizedTest
    @ValueSource(strings = {"", "id-1"})
    void ifTheKubeletHasLostAContainerTheLeaseIsWaitedFor(String id) {
        Termination lost = new Termination(id, "ContainerStatusUnknown", 137, ENDED);

        assertThat(fate(pod(RestartPolicy.NEVER, waiting("ContainerStatusUnknown", lost)), "app=id-1"))
                .isEqualTo(new RunStatus.Superseded("app was lost"));
    }

    @Test
    void aJobThatHasDoneItsWorkHasLeftAndAContainerThatIsRestartedHasNot() {
        Container done = waiting("Completed", new Termination("id-1", "Completed", 0, ENDED));

        assertThat(fate(pod(RestartPolicy.NEVER, done), "app=id-1"))
                .isEqualTo(new RunStatus.Ended(false, "app ended: Completed, exit code 0"));
        assertThat(fate(pod(done), "app=id-1"))
                .isInstanceOfSatisfying(
                        RunStatus.Ended.class, end -> assertThat(end.failed()).isTrue());
    }

    @ParameterizedTest
    @CsvSource({
        "NEVER, 0, true",
        "NEVER, 1, true",
        "ON_FAILURE, 0, true",
        "ON_FAILURE, 1, false",
        "BY_RULES, 0, false",
        "ALWAYS, 0, false"
    })
    void anExitInTheSecondOfTheJoinCountsOnlyIfNoRunCanFollow(RestartPolicy restart, int exitCode, boolean counts) {
        ObservedPod pod = pod(restart, waiting("Completed", new Termination("id-1", "Completed", exitCode, ASKED)));

        assertThat(fate(pod, "app=id-1")).isInstanceOf(counts ? RunStatus.Ended.class : RunStatus.Superseded.class);
    }

    @Test
    void anExitFromBeforeTheJoinDoesNotProveThatTheJoinedRunEnded() {
        ObservedPod pod = pod(waiting("CrashLoopBackOff", CRASH_1));

        assertThat(PodRunRules.status(pod, "app=id-1", ENDED)).isInstanceOf(RunStatus.Superseded.class);
        assertThat(PodRunRules.status(pod, "app=id-1", ENDED - 1)).isInstanceOf(RunStatus.Ended.class);
    }
}
