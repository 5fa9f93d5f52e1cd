package io.groupmembership.operator.group.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.status.WorkloadProblem;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialDecisionTest extends TrialSimulation {
    private void b1IsOnTrial() {
        passed("a1");
        add("b2");
        add("b1");
        assertThat(at(0)).isEqualTo("b1");
        lead("b1");
        assertThat(at(1)).isEmpty();
    }

    @Test
    void aTrialWaitsUntilATerminatingLeaderHasEnded() {
        passed("a1").terminating = true;
        passed("a2");
        add("b1");
        assertThat(at(0)).isEmpty();

        leader = "a2";
        assertThat(at(20)).isEqualTo("b1");
    }

    @Test
    void theGroupShowsATrialAndWhyItHasFailed() {
        b1IsOnTrial();
        assertThat(problems()).singleElement().extracting("reason", "state").containsExactly("OnTrial", "Healthy");

        add("b1").restarts = 1;
        at(22);
        assertThat(problems())
                .map(WorkloadProblem::message)
                .singleElement()
                .asString()
                .contains(
                        "revision b has failed",
                        "container app exited with code 1 (Error)",
                        "--previous",
                        "delete pod b1");
    }

    @Test
    void theGroupShowsThatATrialWaitsForAFitPod() {
        passed("a1");
        passed("a2").isFit = false;
        at(0);
        assertThat(problems()).isEmpty();

        add("b1").isFit = false;
        at(1);
        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.reason()).isEqualTo("AwaitingFitPod");
            assertThat(problem.message()).contains("revision b", "standby check", "kubectl logs -n shop b1");
        });

        add("b2");
        at(2);
        assertThat(problems()).map(WorkloadProblem::reason).containsExactly("OnTrial");
    }

    private List<WorkloadProblem> problems() {
        return WorkloadProblem.of(
                List.of(),
                Optional.empty(),
                pods.values().stream().map(one -> contender(one).pod()).toList(),
                stored,
                pods.values().stream()
                        .filter(one -> !one.isFit)
                        .map(one -> contender(one).pod())
                        .toList(),
                List.of());
    }

    @Test
    void aFirstInstallTriesItsLeaderAndMovesNothing() {
        add("a1");
        add("a2");
        assertThat(at(0)).isEmpty();
        assertThat(add("a2").state()).isEmpty();

        add("a1").ready = true;

        assertThat(at(11)).isEmpty();
        assertThat(add("a2").state()).isEqualTo("passed");
        assertThat(reports).hasSize(2);
    }

    @Test
    void aLateCrashDrainsTheWholeRevisionUntilNoOtherCanLead() {
        b1IsOnTrial();

        add("b1").restarts = 1;

        assertThat(at(22)).isEmpty();
        assertThat(reports.getLast()).contains("TrialFailed", "exited with code 1", "leads again", "--previous");
        assertThat(held()).containsExactly("b2", "b1");
        pods.remove("a1");
        assertThat(at(23)).isEmpty();
        assertThat(held()).isEmpty();
    }

    @Test
    void aLeaderThatIsNeverReadyFailsAtItsLimit() {
        b1IsOnTrial();
        at(70);
        assertThat(held()).isEmpty();

        at(71);

        assertThat(reports.getLast()).contains("trial-limit of 70s");
        assertThat(held()).contains("b1");
    }

    @Test
    void aLostLeadFailsOnceItsCauseHadTimeToArrive() {
        b1IsOnTrial();
        lead("a1");
        assertThat(at(22)).isEmpty();
        assertThat(held()).isEmpty();
        at(25);
        assertThat(reports.getLast()).contains("TrialFailed", "lost the lead");

        // a busy kubelet reports the crash only now
        add("b1").restarts = 1;
        at(30);
        assertThat(reports.getLast()).contains("TrialFailed", "exited with code 1");
    }

    @Test
    void aRepairedReleaseOrADeletedPodGetsAnotherTrial() {
        b1IsOnTrial();
        add("b1").restarts = 1;
        leader = "a1";
        assertThat(at(22)).isEmpty();

        delete("b1");
        assertThat(at(23)).as("a rollback would delete the other pod next").isEmpty();
        assertThat(at(28)).isEqualTo("b2");
        add("b2").restarts = 1;
        add("c1");
        assertThat(at(29)).isEqualTo("c1");
    }

    @Test
    void leadersThatDoNotYieldAreDrainedUntilTheNewPodLeads() {
        add("a1").hasTrial = false;
        add("a2").hasTrial = false;
        add("b1");
        at(0);
        at(2);
        assertThat(held()).isEmpty();

        at(3);
        leader = "a2";
        at(4);
        assertThat(held()).containsExactly("a1", "a2");

        leader = "b1";
        at(5);
        assertThat(held()).isEmpty();
    }

    @Test
    void aRevisionThatLeadsWithoutATrialHasPassed() {
        add("a1").hasTrial = false;
        add("a2");

        assertThat(at(0)).isEmpty();
        assertThat(at(10)).isEmpty();
        assertThat(add("a2").state()).isEqualTo("passed");
        assertThat(held()).isEmpty();

        pods.remove("a1");
        lead("a2");
        add("a3");
        assertThat(at(20)).isEmpty();
        assertThat(add("a3").state()).isEqualTo("passed");
    }

    @Test
    void aStandbyWithoutATrialProvesNothingAboutItsRevision() {
        add("a1").hasTrial = false;
        add("b1").hasTrial = false;
        add("b2");

        assertThat(at(0)).isEqualTo("b2");
        assertThat(add("b2").state()).isEmpty();
    }

    @Test
    void aHigherPriorityDoesNotPreemptALongTrial() {
        add("a1").priority = 5;
        b1IsOnTrial();
        at(25);
        assertThat(held()).isEmpty();

        preempts = true;
        at(25);
        assertThat(held()).containsExactly("a1");

        add("b1").ready = true;
        at(40);
        assertThat(held()).isEmpty();
    }

    @Test
    void aPodThatMissesHeartbeatsIsNotGivenTheLead() {
        passed("a1");
        add("b1").answers = false;
        assertThat(at(0)).isEmpty();

        add("b1").answers = true;
        assertThat(at(1)).isEqualTo("b1");
        add("b1").answers = false;

        assertThat(at(10)).isEmpty();
        assertThat(held()).isEmpty();
        at(31);
        assertThat(phase("b")).isEqualTo("Untried");
    }

    @Test
    void aQuickCrashHasThreeAttemptsAndARestartedSidecarCostsNone() {
        passed("a1");
        add("b1");
        for (int attempt = 0; attempt < 5; attempt++) {
            assertThat(at(100 * attempt)).isEqualTo("b1");
            lead("b1");
            at(100 * attempt + 1);
            add("b1").restarts++;
            add("b1").sidecarRestarts += attempt < 2 ? 1 : 0;
            lead("a1");
            assertThat(at(100 * attempt + 2)).isEmpty();
        }

        assertThat(at(9_000)).isEmpty();
        assertThat(held()).containsExactly("b1");
    }

    @Test
    void anOutageOfTheNodesFailsNoTrial() {
        b1IsOnTrial();
        history = LeaderReadinessHistory.from(START.plusSeconds(500));
        lead("a1");
        at(500);
        at(503);

        assertThat(at(508)).isEqualTo("b1");
    }

    @Test
    void verdictsOutliveEvictions() {
        passed("z1");
        b1IsOnTrial();
        at(71);
        lead("a1");

        pods.keySet().retainAll(Set.of("a1"));
        at(72);
        add("b3");
        add("z2");

        assertThat(at(900)).isEmpty();
        assertThat(held()).containsExactly("b3");
        assertThat(add("z2").state()).isEqualTo("passed");
    }

    @Test
    void aFailedRevisionGetsTwiceTheTimeIfTheOldOneDoesNotServeEither() {
        add("b1").works = false;
        passed("a1");
        at(0);
        lead("b1");
        at(1);
        at(71);
        add("a1").works = false;
        lead("a1");

        assertThat(at(140)).isEmpty();
        assertThat(at(141)).isEqualTo("b1");
        lead("b1");
        at(142);
        at(281);
        assertThat(held()).isEmpty();
        at(282);
        assertThat(held()).containsExactly("b1");
    }

    @ParameterizedTest
    @CsvSource({"false, 77", "true, 130"})
    void anOldRevisionThatHasServedSinceTheFailureGetsMoreTime(boolean hasServed, int retry) {
        add("a1");
        at(0);
        add("a1").ready = true;
        at(11);
        add("b1").works = false;
        at(20);
        lead("b1");
        at(21);
        add("b1").restarts = 1;
        add("a1").works = hasServed;
        lead("a1");
        at(50);
        add("a1").works = false;
        at(60);

        assertThat(at(retry - 1)).isEmpty();
        assertThat(at(retry)).isEqualTo("b1");
    }

    @Test
    void anIdlePodOfTheOldRevisionIsReplacedWithoutATrial() {
        b1IsOnTrial();
        add("b1").ready = true;
        at(12);

        pods.remove("a1");
        at(900);
        add("a2");

        assertThat(at(901)).isEmpty();
    }

    @Test
    void aPodThatHasCrashedBetweenTwoTurnsDoesNotGetTheLeadAgain() {
        passed("a1");
        add("b1");
        assertThat(at(0)).isEqualTo("b1");

        lead("a1");

        assertThat(at(1)).isEmpty();
        assertThat(at(3)).isEmpty();
        assertThat(held()).isEmpty();
    }

    @Test
    void oldLeadersThatTakeTurnsDoNotPreventARetryWhoseInterruptionChangesNoVerdict() {
        b1IsOnTrial();
        at(71);
        lead("a1");
        at(72);
        add("a1").works = false;
        for (int second = 100; second < 240; second += 20) {
            lead("a1");
            assertThat(at(second)).isEmpty();
        }
        assertThat(at(240)).isEqualTo("b1");

        pods.remove("b1");
        add("a1").works = true;
        at(241);

        assertThat(at(900)).isEmpty();
        assertThat(held()).containsExactly("b2");
    }

    @Test
    void aRollOutOfAnEarlierOperatorGoesOn() {
        passed("a1");
        add("b1").annotations.put(PodTrial.STATE_ANNOTATION, "failed");
        add("c1").annotations.put(PodTrial.STATE_ANNOTATION, "leading 2026-01-01T00:00:00Z 0");
        add("c2");
        lead("c1");

        assertThat(at(5)).isEmpty();
        assertThat(stored).map(RevisionStatus::phase).containsExactly("Passed", "Failed", "Leading");
        assertThat(held()).containsExactly("b1");
    }

    @Test
    void aLeaderKeepsItsTrafficDuringItsHook() {
        passed("a1").hasHook = true;
        add("b1");
        at(0);

        assertThat(at(20)).isEqualTo("b1");
        assertThat(held()).isEmpty();
    }

    @Test
    void aPreviewLeadsOnlyWhileProductionIsGone() {
        add("a1").isPreview = true;
        at(0);
        add("b1").isPreview = true;
        assertThat(at(1)).isEmpty();
        assertThat(held()).containsExactly("b1");

        pods.remove("a1");
        lead("b1");
        at(2);
        assertThat(held()).isEmpty();
        add("a2").isPreview = true;
        at(5);
        assertThat(held()).containsExactly("b1");

        pods.remove("a2");
        at(6);
        at(36);
        add("a3").isPreview = true;
        at(37);
        assertThat(held()).containsExactly("a3");
    }

    @Test
    void anUnreadyLeaderHandsOverOnRequestAndEverMoreSlowly() {
        passed("a1");
        passed("a2").works = false;
        lead("a1");
        at(0);
        add("a1").works = false;
        at(1);
        assertThat(at(11)).isEmpty();

        pods.values().forEach(one -> one.handsOver = true);
        add("a2").answers = false;
        assertThat(at(11)).isEmpty();
        add("a2").answers = true;
        assertThat(at(11)).isEqualTo("a2");
        lead("a2");
        at(12);
        assertThat(at(151)).isEmpty();
        assertThat(at(152)).isEqualTo("a1");
        lead("a1");
        at(153);
        assertThat(at(432)).isEmpty();
        assertThat(at(433)).isEqualTo("a2");
    }
}
