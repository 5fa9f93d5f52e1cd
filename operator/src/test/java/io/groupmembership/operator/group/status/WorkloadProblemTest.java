package io.groupmembership.operator.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.follow.MemberCases;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.whileleader.PodRevision;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkloadProblemTest {

    private static final PodInfo RUNNING = MemberPodSummaryTest.pod(1, true, false, new ContainerState.Running());
    private static final PodInfo UNREADY = MemberPodSummaryTest.pod(1, false, false, new ContainerState.Running());

    private List<RevisionStatus> revisions = List.of();
    private boolean runsWhileLeader = true;
    private List<GroupProblem> reported = List.of();

    private List<String> problems(PodInfo... pods) {
        MirroredMember leader = new MirroredMember(
                "p1",
                7,
                Optional.of(RUNNING.uid()),
                MirroredMember.fingerprint(RUNNING.run().orElseThrow()),
                "",
                new MirroredMember.LeadStatus(false, true, 7, runsWhileLeader));
        return WorkloadProblem.of(reported, Optional.of(leader), List.of(pods), revisions, List.of(), List.of())
                .stream()
                .map(one -> one.state() + " " + one.reason())
                .toList();
    }

    private void report(String reason, long incarnation) {
        reported = List.of(new GroupProblem(
                "shop", "orders", "lead", "critical", reason, "", incarnation, "2026-01-01T00:00:00Z"));
    }

    @Test
    void thePodShowsWhatTheNodesDoNotKnow() {
        assertThat(problems(RUNNING)).isEmpty();
        assertThat(problems()).containsExactly("Unavailable LeaderPodGone");
        assertThat(problems(UNREADY)).containsExactly("Unavailable LeaderNotReady");
        assertThat(problems(MemberPodSummaryTest.pod(1, false, false, new ContainerState.Waiting("CrashLoopBackOff"))))
                .containsExactly("Unavailable LeaderNotRunning");
    }

    @Test
    void aLeaderWithoutACommandIsAProblemUnlessItsPodHasOne() {
        runsWhileLeader = false;
        report("LeaderHasNoCommand", 7);

        assertThat(problems(RUNNING)).containsExactly("Unavailable LeaderHasNoCommand");
        assertThat(problems(MemberPodSummaryTest.pod(
                        1, true, false, new ContainerState.Running(), MemberCases.lead(true, false))))
                .isEmpty();
    }

    @Test
    void aLeaderThatWorksDuringItsTrialIsHealthy() {
        var trial = new PodInfo.TrialInfo(
                Optional.of(new PodTrial(Duration.ofSeconds(30), Duration.ofMinutes(5))),
                new PodRevision("v2", "web", "v2"),
                "",
                false,
                false);
        revisions = List.of(new RevisionStatus(
                "v2",
                "web",
                "v2",
                "Leading",
                Instant.EPOCH,
                1,
                0,
                0,
                new RevisionStatus.TrialPod(RUNNING.name(), "", 7, 0, 0),
                null,
                null));
        var lead = new PodInfo.LeadInfo(
                true,
                true,
                Optional.empty(),
                Optional.of(trial),
                "",
                false,
                0,
                List.of(),
                Duration.ZERO,
                false,
                false,
                false,
                false,
                "");

        assertThat(problems(MemberPodSummaryTest.pod(1, false, false, new ContainerState.Running(), lead)))
                .containsExactly("Healthy OnTrial");
    }

    @Test
    void aGroupThatMayNotUseItsLeaderIsNeverUnavailable() {
        runsWhileLeader = false;
        assertThat(problems()).containsExactly("Degraded LeaderPodGone");
        assertThat(problems(UNREADY)).isEmpty();
    }

    @Test
    void aNewAgentInTheSameRunIsARestartedSidecar() {
        report("LeaderReplaced", 7);
        assertThat(problems(RUNNING)).containsExactly("Unavailable SidecarRestarted", "Unavailable LeaderReplaced");
    }

    @Test
    void aReportAboutAnEarlierLeaderIsIgnored() {
        report("LeaderSilent", 6);
        assertThat(problems(RUNNING)).isEmpty();
    }
}
