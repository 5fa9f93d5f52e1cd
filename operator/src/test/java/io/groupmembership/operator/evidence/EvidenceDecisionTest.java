package io.groupmembership.operator.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.evidence.EvidenceDecision.ObservedRun;
import io.groupmembership.operator.evidence.EvidenceDecision.PodLookup;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodInfoReader;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceDecisionTest {
    private static final UUID UID = UUID.fromString("c0ffee00-0000-4000-8000-000000000000");
    private static final ContainerState RUNNING = new ContainerState.Running();
    private static final long SEEN = 1_000;
    private static final long SETTLED = SEEN + EvidenceDecision.SETTLED_AFTER.toNanos();
    private static final ObservedRun APP_1_SEEN = new ObservedRun(17, Map.of("app", "id-1"), SEEN, false);
    private static final ObservedRun APP_1 = new ObservedRun(17, Map.of("app", "id-1"), SEEN, true);

    private static ContainerInfo container(String name, String id, ContainerState state) {
        return new ContainerInfo(name, id, state, Optional.empty(), 0, false, List.of());
    }

    private static ContainerInfo restarted(
            String name, String id, ContainerState state, ContainerState.Terminated last) {
        return new ContainerInfo(name, id, state, Optional.of(last), 1, false, List.of());
    }

    private static ContainerInfo sidecar(ContainerState state) {
        return new ContainerInfo("groupmembership", "id-s", state, Optional.empty(), 0, true, List.of());
    }

    private static ContainerState.Terminated end(String id, int exitCode) {
        return new ContainerState.Terminated(id, exitCode == 0 ? "Completed" : "Error", exitCode);
    }

    private static PodInfo pod(boolean terminating, ContainerInfo... containers) {
        return new PodInfo(
                "default",
                "shop-1",
                UID,
                "1",
                "payments",
                Map.of(),
                Optional.empty(),
                new JoinMethod.Sidecar("payments", true, true),
                new PodInfo.Location(List.of("10.0.0.1"), "worker", "", "", ""),
                new PodInfo.Status(
                        "Running", true, terminating, false, Optional.empty(), Instant.EPOCH, Optional.empty()),
                new PodInfo.Containers(List.of("app", "helper"), List.of(containers), Optional.empty()),
                false,
                PodInfo.LeadInfo.NONE);
    }

    private static PodInfo pod(ContainerInfo... containers) {
        return pod(false, containers);
    }

    private static Optional<MirroredMember> member(long incarnation) {
        return Optional.of(new MirroredMember("shop-1", incarnation, Optional.of(UID)));
    }

    @ParameterizedTest
    @CsvSource({"'check,stop-command', false", "check, true"})
    void theWorkOfAPodWithAStopCommandDoesNotEndWithItsContainers(String commands, boolean ends) {
        Pod pod = Serialization.unmarshal("""
                metadata:
                  name: shop-1
                  uid: %s
                  labels: {groupmembership.io/group: payments}
                  annotations: {groupmembership.io/injected: sidecar}
                spec:
                  initContainers: [{name: groupmembership, restartPolicy: Always, args: ["--launcher-runs=%s"]}]
                  containers: [{name: app}]
                """.formatted(UID, commands), Pod.class);

        assertThat(EvidenceDecision.endsWithContainers(PodInfoReader.read(pod, _ -> "")))
                .isEqualTo(ends);
    }

    @Nested
    class WhatIsWitnessed {
        private static Optional<ObservedRun> look(
                Optional<ObservedRun> before, PodInfo pod, Optional<MirroredMember> member, long now) {
            return EvidenceDecision.observeRun(before, pod, member, now);
        }

        @Test
        void anIncarnationIsSeenWithTheContainersThatRun() {
            assertThat(look(
                            Optional.empty(),
                            pod(container("app", "id-1", RUNNING), sidecar(RUNNING)),
                            member(17),
                            SEEN))
                    .contains(APP_1_SEEN);
        }

        @Test
        void itCountsOnceItWasSeenAgainLater() {
            PodInfo pod = pod(container("app", "id-1", RUNNING));
            assertThat(look(Optional.of(APP_1_SEEN), pod, member(17), SETTLED - 1))
                    .contains(APP_1_SEEN);
            assertThat(look(Optional.of(APP_1_SEEN), pod, member(17), SETTLED)).contains(APP_1);
        }

        @Test
        void aReportThatWasOlderThanTheIncarnationIsCorrected() {
            assertThat(look(
                            Optional.of(APP_1_SEEN),
                            pod(restarted("app", "id-2", RUNNING, end("id-1", 1))),
                            member(17),
                            SETTLED))
                    .contains(new ObservedRun(17, Map.of("app", "id-2"), SETTLED, false));
        }

        @Test
        void notBeforeAllOfThemRun() {
            PodInfo half = pod(
                    container("app", "id-1", RUNNING),
                    container("helper", "", new ContainerState.Waiting("PodInitializing")));
            assertThat(look(Optional.empty(), half, member(17), SEEN)).isEmpty();
        }

        @Test
        void notAMemberOfAnotherPodUnderTheSameName() {
            Optional<MirroredMember> other =
                    Optional.of(new MirroredMember("shop-1", 17, Optional.of(UUID.randomUUID())));
            assertThat(look(Optional.empty(), pod(container("app", "id-1", RUNNING)), other, SEEN))
                    .isEmpty();
        }

        @Test
        void aContainerThatWasRestartedIsNotTheOneThatWasSeen() {
            assertThat(look(Optional.of(APP_1), pod(container("app", "id-2", RUNNING)), member(17), SETTLED))
                    .contains(APP_1);
        }

        @Test
        void aLaterIncarnationTakesTheContainersOfItsTime() {
            assertThat(look(Optional.of(APP_1), pod(container("app", "id-2", RUNNING)), member(18), SETTLED))
                    .contains(new ObservedRun(18, Map.of("app", "id-2"), SETTLED, false));
        }

        @Test
        void whatWasSeenStaysKnownWhenTheMemberIsGone() {
            assertThat(look(Optional.of(APP_1), pod(container("app", "id-1", RUNNING)), Optional.empty(), SETTLED))
                    .contains(APP_1);
        }
    }

    @Nested
    class WhatAnEndProves {
        @Test
        void anExitWithAnErrorIsACrash() {
            assertThat(EvidenceDecision.ended(APP_1, pod(container("app", "id-1", end("id-1", 137)), sidecar(RUNNING))))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, true, "app ended: Error, exit code 137", PodLookup.PREFERRED));
        }

        @Test
        void anExitWithoutAnErrorIsNotACrash() {
            assertThat(EvidenceDecision.ended(APP_1, pod(container("app", "id-1", end("id-1", 0)))))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, false, "app ended: Completed, exit code 0", PodLookup.PREFERRED));
        }

        @Test
        void theEndIsSeenThoughTheContainerRunsAgain() {
            assertThat(EvidenceDecision.ended(APP_1, pod(restarted("app", "id-2", RUNNING, end("id-1", 1)))))
                    .hasValueSatisfying(ended -> assertThat(ended.lookup()).isEqualTo(PodLookup.REQUIRED));
        }

        @Test
        void theEndOfAnEarlierContainerProvesNothing() {
            assertThat(EvidenceDecision.ended(APP_1, pod(restarted("app", "id-1", RUNNING, end("id-0", 1)))))
                    .isEmpty();
        }

        @Test
        void oneOfTwoContainersThatEndedProvesNothing() {
            ObservedRun both = new ObservedRun(17, Map.of("app", "id-1", "helper", "id-h"), SEEN, true);
            assertThat(EvidenceDecision.ended(
                            both, pod(container("app", "id-1", end("id-1", 1)), container("helper", "id-h", RUNNING))))
                    .isEmpty();
            assertThat(EvidenceDecision.ended(
                            both,
                            pod(container("app", "id-1", end("id-1", 0)), container("helper", "id-h", end("id-h", 2)))))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, true, "helper ended: Error, exit code 2", PodLookup.PREFERRED));
        }

        @Test
        void aPodThatIsBeingDeletedIsLeftToItsSidecar() {
            assertThat(EvidenceDecision.ended(APP_1, pod(true, container("app", "id-1", end("id-1", 143)))))
                    .isEmpty();
        }

        @Test
        void anUnknownContainerStatusProvesNothing() {
            ContainerState lost = new ContainerState.Terminated("id-1", EvidenceDecision.UNKNOWN, 137);
            assertThat(EvidenceDecision.ended(APP_1, pod(container("app", "id-1", lost))))
                    .isEmpty();
        }

        @Test
        void anUnsettledObservationProvesNothing() {
            assertThat(EvidenceDecision.ended(APP_1_SEEN, pod(container("app", "id-1", end("id-1", 137)))))
                    .isEmpty();
        }

        @Test
        void theEndOfASidecarProvesNothing() {
            assertThat(EvidenceDecision.ended(APP_1, pod(container("app", "id-1", RUNNING), sidecar(end("id-s", 1)))))
                    .isEmpty();
        }
    }

    @Nested
    class WhatADeletedPodProves {
        private static Optional<EvidenceDecision.Termination> deleted(PodInfo pod) {
            return EvidenceDecision.deleted(pod, member(17).orElseThrow());
        }

        @Test
        void nothingWhileItsSidecarMaySayGoodbye() {
            assertThat(deleted(pod(true, container("app", "id-1", end("id-1", 0)), sidecar(RUNNING))))
                    .isEmpty();
        }

        @Test
        void thatItsMemberLeftOnceNothingRunsHoweverItEnded() {
            assertThat(deleted(pod(true, container("app", "id-1", end("id-1", 143)), sidecar(end("id-s", 137)))))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, false, "the pod was deleted, and has ended", PodLookup.NONE));
        }

        @Test
        void nothingIfItsKubeletDoesNotKnowWhatBecameOfIt() {
            ContainerState lost = new ContainerState.Terminated("id-1", EvidenceDecision.UNKNOWN, 137);
            assertThat(deleted(pod(true, container("app", "id-1", lost), sidecar(end("id-s", 0)))))
                    .isEmpty();
            assertThat(deleted(pod(true))).isEmpty();
        }

        @Test
        void nothingOfAnotherPodWithItsName() {
            assertThat(EvidenceDecision.deleted(
                            pod(true, container("app", "id-1", end("id-1", 0))),
                            new MirroredMember("shop-1", 17, Optional.of(UUID.randomUUID()))))
                    .isEmpty();
        }

        @Test
        void nothingIfItIsNotBeingDeleted() {
            assertThat(deleted(pod(container("app", "id-1", end("id-1", 0)), sidecar(end("id-s", 0)))))
                    .isEmpty();
        }
    }

    @Nested
    class WhatMembersThatNameTheirRunNeed {
        private static final PodInfo FIRST_RUN =
                pod(container("app", "id-1", RUNNING), container("helper", "h", RUNNING));

        private static Optional<EvidenceDecision.Termination> endedRun(PodInfo pod) {
            long run = MirroredMember.fingerprint(FIRST_RUN.run().orElseThrow());
            return EvidenceDecision.endedRun(pod, new MirroredMember("shop-1", 17, Optional.of(UID), run));
        }

        @Test
        void nothingWhileTheirContainersRun() {
            assertThat(endedRun(FIRST_RUN)).isEmpty();
        }

        @Test
        void aLookOnceOneOfThemHasEndedHoweverLongAgo() {
            assertThat(endedRun(pod(
                            restarted("app", "", new ContainerState.Waiting("CrashLoopBackOff"), end("id-9", 1)),
                            container("helper", "h", end("h", 0)))))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, true, "ended: Error, exit code 1", PodLookup.PREFERRED));
        }

        @Test
        void toHaveTheirLeaseWaitedForIfSomethingRunsAgain() {
            assertThat(endedRun(pod(container("app", "id-2", RUNNING), container("helper", "h", RUNNING))))
                    .hasValueSatisfying(ended -> assertThat(ended.lookup()).isEqualTo(PodLookup.REQUIRED));
        }

        @Test
        void aLookIfTheyWereLetInBeforeTheirApplicationAndThatCannotRun() {
            MirroredMember letIn = member(17).orElseThrow();

            assertThat(EvidenceDecision.neverRan(
                            pod(container("app", "", new ContainerState.Waiting("ErrImagePull"))), letIn))
                    .contains(new EvidenceDecision.Termination(
                            "shop-1", 17, true, "app does not run: ErrImagePull", PodLookup.REQUIRED));
            assertThat(EvidenceDecision.neverRan(
                            pod(container("app", "", new ContainerState.Waiting("PodInitializing"))), letIn))
                    .isEmpty();
            assertThat(EvidenceDecision.neverRan(pod(container("app", "id-1", RUNNING)), letIn))
                    .isEmpty();
        }

        @Test
        void nothingIfThePodIsDeletedOrAnother() {
            assertThat(endedRun(pod(true, container("app", "id-1", end("id-1", 0)), container("helper", "h", RUNNING))))
                    .isEmpty();
            assertThat(EvidenceDecision.endedRun(
                            pod(container("app", "id-2", RUNNING)),
                            new MirroredMember("shop-1", 17, Optional.of(UUID.randomUUID()), 7)))
                    .isEmpty();
        }
    }
}
