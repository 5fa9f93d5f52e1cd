package io.groupmembership.membership.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.pod.PodSeen.Container;
import io.groupmembership.membership.pod.PodSeen.End;
import io.groupmembership.membership.pod.PodSeen.Restart;
import io.groupmembership.membership.pod.RunRule.Admission;
import io.groupmembership.membership.pod.RunRule.Fate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RunRuleTest {
    private static final long CREATED = 1_000_000;
    private static final long ASKED = CREATED + 10;
    private static final long ENDED = CREATED + 60;
    private static final Container APP_1 = running("app", "id-1");
    private static final End CRASH_1 = new End("containerd://id-1", "Error", 1, ENDED);

    private static Container running(String name, String id, End... ends) {
        return new Container(name, Optional.of("containerd://" + id), "", List.of(ends));
    }

    private static Container waiting(String why, End... ends) {
        return new Container("app", Optional.empty(), why, List.of(ends));
    }

    private static PodSeen pod(Container... containers) {
        return pod(Restart.ALWAYS, containers);
    }

    private static PodSeen pod(Restart restart, Container... containers) {
        return new PodSeen(
                "uid",
                Optional.of("payments"),
                true,
                false,
                OptionalLong.empty(),
                restart,
                List.of(containers),
                false,
                CREATED,
                List.of());
    }

    private static Fate fate(PodSeen pod, String run) {
        return RunRule.fate(pod, run, ASKED);
    }

    private static Admission standing(PodSeen pod) {
        return RunRule.standing(pod, "payments", CREATED);
    }

    private static int retryAfter(long ageSeconds) {
        return ((Admission.NotYet) RunRule.standing(pod(waiting("ErrImagePull")), "payments", CREATED + ageSeconds))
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
        PodSeen deleted = new PodSeen(
                "uid",
                Optional.of("payments"),
                true,
                false,
                OptionalLong.of(30),
                Restart.ALWAYS,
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
        PodSeen copy = new PodSeen(
                "uid",
                Optional.empty(),
                true,
                false,
                OptionalLong.empty(),
                Restart.ALWAYS,
                List.of(APP_1),
                false,
                CREATED,
                List.of());

        assertThat(standing(copy))
                .isInstanceOfSatisfying(
                        Admission.NotYet.class,
                        no -> assertThat(no.why()).contains("groupmembership.io/group: payments"));
    }

    @Test
    void anApplicationThatWaitsForItsMembershipIsAdmittedBeforeItRuns() {
        PodSeen older = new PodSeen(
                "uid",
                Optional.of("payments"),
                true,
                true,
                OptionalLong.empty(),
                Restart.ALWAYS,
                List.of(waiting("PodInitializing")),
                false,
                CREATED,
                List.of());

        assertThat(standing(older)).isEqualTo(new Admission.Unbound());
    }

    @Test
    void anAgentInAContainerOfItsOwnJoinsAsAnyProcess() {
        PodSeen plain = new PodSeen(
                "uid",
                Optional.empty(),
                false,
                false,
                OptionalLong.empty(),
                Restart.ALWAYS,
                List.of(),
                false,
                CREATED,
                List.of());

        assertThat(standing(plain)).isEqualTo(new Admission.Unbound());
    }

    @Test
    void aRunLivesAsLongAsItsContainersDo() {
        assertThat(fate(pod(APP_1), "app=id-1")).isEqualTo(new Fate.Lives());
        assertThat(fate(pod(running("app", "id-1", new End("id-0", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new Fate.Lives());
    }

    @Test
    void ifNothingRunsTheMembershipIsOverAtOnce() {
        assertThat(fate(pod(waiting("CrashLoopBackOff", CRASH_1)), "app=id-1"))
                .isEqualTo(new Fate.Ended(true, "app ended: Error, exit code 1"));
    }

    @Test
    void ifTheNextRunHasBegunTheLeaseIsWaitedFor() {
        assertThat(fate(pod(running("app", "id-2", CRASH_1)), "app=id-1"))
                .isEqualTo(new Fate.Overtaken("app ended: Error, exit code 1"));
        assertThat(fate(pod(running("app", "id-3", new End("id-2", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new Fate.Overtaken("app was restarted"));
    }

    @Test
    void ifOnlyALaterRunIsRememberedTheLeaseIsWaitedFor() {
        assertThat(fate(pod(waiting("CrashLoopBackOff", new End("id-2", "Error", 1, ENDED))), "app=id-1"))
                .isEqualTo(new Fate.Overtaken("app was restarted"));
    }

    @Test
    void theEndOfOneContainerEndsTheRunAndWhatIsLeftOfItHasItsLease() {
        assertThat(fate(pod(waiting("Error", CRASH_1), running("log", "id-9")), "app=id-1,log=id-9"))
                .isInstanceOf(Fate.Overtaken.class);
    }

    /** A kubelet reports this without the container's id. */
    @ParameterizedTest
    @ValueSource(strings = {"", "id-1"})
    void ifTheKubeletHasLostAContainerTheLeaseIsWaitedFor(String id) {
        End lost = new End(id, "ContainerStatusUnknown", 137, ENDED);

        assertThat(fate(pod(Restart.NEVER, waiting("ContainerStatusUnknown", lost)), "app=id-1"))
                .isEqualTo(new Fate.Overtaken("app was lost"));
    }

    @Test
    void aJobThatHasDoneItsWorkHasLeftAndAContainerThatIsRestartedHasNot() {
        Container done = waiting("Completed", new End("id-1", "Completed", 0, ENDED));

        assertThat(fate(pod(Restart.NEVER, done), "app=id-1"))
                .isEqualTo(new Fate.Ended(false, "app ended: Completed, exit code 0"));
        assertThat(fate(pod(done), "app=id-1"))
                .isInstanceOfSatisfying(
                        Fate.Ended.class, end -> assertThat(end.failed()).isTrue());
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
    void anExitInTheSecondOfTheJoinCountsOnlyIfNoRunCanFollow(Restart restart, int exitCode, boolean counts) {
        PodSeen pod = pod(restart, waiting("Completed", new End("id-1", "Completed", exitCode, ASKED)));

        assertThat(fate(pod, "app=id-1")).isInstanceOf(counts ? Fate.Ended.class : Fate.Overtaken.class);
    }

    @Test
    void anExitFromBeforeTheJoinDoesNotProveThatTheJoinedRunEnded() {
        PodSeen pod = pod(waiting("CrashLoopBackOff", CRASH_1));

        assertThat(RunRule.fate(pod, "app=id-1", ENDED)).isInstanceOf(Fate.Overtaken.class);
        assertThat(RunRule.fate(pod, "app=id-1", ENDED - 1)).isInstanceOf(Fate.Ended.class);
    }
}
