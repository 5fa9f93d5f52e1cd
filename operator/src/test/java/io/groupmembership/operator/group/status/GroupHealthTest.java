package io.groupmembership.operator.group.status;

import static io.groupmembership.operator.group.status.GroupStatusDecisionTest.CLUSTER;
import static io.groupmembership.operator.group.status.GroupStatusDecisionTest.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import io.groupmembership.operator.group.status.GroupStatusDecision.Nothing;
import io.groupmembership.operator.group.traffic.ServiceBoundCondition;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state and the reason that a group gets from its pods and members. */
final class GroupHealthTest {
    private static final ContainerState RUNNING = new ContainerState.Running();

    private final GroupStatusDecisionTest.Facts facts = new GroupStatusDecisionTest.Facts();
    private List<GroupProblem> reported = List.of();

    private enum Pod {
        SERVING(true, RUNNING),
        WITHOUT_SIDECAR(true, RUNNING),
        DRAINED(true, RUNNING),
        SILENT(true, RUNNING),
        UNREADY(true, RUNNING),
        RESTARTED(true, RUNNING),
        STOPPING(true, RUNNING),
        STOPPING_DRAINED(true, RUNNING),
        STOPPED(true, new ContainerState.Terminated("c", "Completed", 0)),
        CREATING(false, new ContainerState.Waiting("PodInitializing")),
        JOINING(false, RUNNING),
        WITHOUT_IMAGE(false, new ContainerState.Waiting("ErrImagePull")),
        CRASHED(false, new ContainerState.Terminated("c", "Error", 1));

        private final boolean isMember;

        @SuppressWarnings("ImmutableEnumChecker") // all states are records
        private final ContainerState state;

        Pod(boolean isMember, ContainerState state) {
            this.isMember = isMember;
            this.state = state;
        }

        PodInfo info(int number) {
            boolean ready = this == SERVING || this == WITHOUT_SIDECAR;
            boolean deleted = this == STOPPING || this == STOPPING_DRAINED || this == STOPPED;
            int restarts = this == RESTARTED ? 1 : 0;
            var app = new ContainerInfo("app", "c", state, Optional.empty(), restarts, false, List.of());
            return new PodInfo(
                    "shop",
                    "p" + number,
                    new UUID(1, number),
                    "1",
                    "orders",
                    Map.of(),
                    Optional.of(CLUSTER),
                    this == WITHOUT_SIDECAR
                            ? new JoinMethod.Operator(80, Map.of(), Optional.empty())
                            : new JoinMethod.Sidecar("orders", true, true),
                    new PodInfo.Location(List.of(), "m1", "", "", ""),
                    new PodInfo.Status(
                            "Running", ready, deleted, this == DRAINED, Optional.empty(), NOW, Optional.empty()),
                    new PodInfo.Containers(List.of("app"), List.of(app), Optional.empty()),
                    false,
                    PodInfo.LeadInfo.NONE);
        }
    }

    /** Observes pods that were created at {@code NOW}. The first member that may lead is the leader. */
    private void observe(Pod... pods) {
        long run = MirroredMember.fingerprint(Pod.SERVING.info(0).run().orElseThrow());
        List<PodInfo> infos = new ArrayList<>();
        List<MirroredMember> members = new ArrayList<>();
        Optional<MirroredMember> leader = Optional.empty();
        for (int i = 0; i < pods.length; i++) {
            infos.add(pods[i].info(i));
            if (pods[i].isMember) {
                members.add(new MirroredMember("p" + i, i, Optional.of(new UUID(1, i)), run));
                if (leader.isEmpty()
                        && !List.of(Pod.DRAINED, Pod.STOPPING_DRAINED, Pod.WITHOUT_SIDECAR)
                                .contains(pods[i])) {
                    leader = Optional.of(members.getLast());
                }
            }
        }
        facts.problems = WorkloadProblem.of(reported, leader, infos, List.of(), List.of(), List.of());
        var roster = new MemberPodSummary.Builder(
                infos,
                leader,
                WorkloadProblem.makeLeaderUnavailable(facts.problems),
                Set.of((long) List.of(pods).indexOf(Pod.SILENT)),
                Optional.empty(),
                facts.now);
        members.forEach(roster::add);
        facts.roster = roster.build(pod -> NonMemberReason.of(pod, CLUSTER, false, Optional.empty()));
        facts.group = Optional.of(new GroupSummary(1, members.size(), List.of(), leader.map(MirroredMember::memberId)));
        facts.object = GroupStatusDecisionTest.of(CLUSTER, false);
    }

    private String row(Pod... pods) {
        observe(pods);
        return facts.patched().state() + " " + facts.patched().reason();
    }

    private void report(String work, String severity, String reason, String detail) {
        reported = List.of(new GroupProblem("shop", "orders", work, severity, reason, detail, 0L, NOW.toString()));
    }

    @Test
    void aGroupThatIsScaledToZeroNeedsNoCandidate() {
        reported = List.of(new GroupProblem(
                "shop", "orders", GroupProblem.LEAD, "critical", "NoCandidate", "", null, NOW.toString()));

        assertThat(row(Pod.STOPPING_DRAINED)).isEqualTo("NoLeader PodsStopping");
    }

    @ParameterizedTest
    @CsvSource({
        "SERVING SERVING, Healthy null, Healthy null",
        "SERVING CREATING, Healthy PodsChanging, Degraded NotStarted",
        "SERVING JOINING, Healthy PodsChanging, Degraded NotJoined",
        "SERVING UNREADY, Healthy PodsChanging, Degraded MemberNotReady",
        "STOPPING SERVING, Healthy PodsChanging, Healthy PodsChanging",
        "STOPPED SERVING, Healthy LeaderNotRunning, Healthy LeaderNotRunning",
        "SERVING WITHOUT_IMAGE, Degraded NotStarted, Degraded NotStarted",
        "SERVING CREATING CRASHED, Degraded Crashing, Degraded NotStarted",
        "SERVING RESTARTED, Degraded MemberNotReady, Degraded MemberNotReady",
        "SERVING DRAINED, Degraded MemberDrained, Degraded MemberDrained",
        "SERVING SILENT, Degraded MemberSilent, Degraded MemberSilent",
        "STOPPING UNREADY, Degraded NoMemberServes, Degraded NoMemberServes",
        "STOPPING, Degraded PodsStopping, Degraded PodsStopping",
        "JOINING, Down PodsStarting, Down NotJoined",
        "WITHOUT_SIDECAR, NoLeader NoSidecar, NoLeader NoSidecar",
        "WITHOUT_SIDECAR DRAINED, NoLeader NoCandidate, NoLeader NoCandidate"
    })
    void aRolloutIsHealthyUntilAPodFailsOrIsLate(String names, String inTime, String late) {
        Pod[] pods = Stream.of(names.split(" ", -1)).map(Pod::valueOf).toArray(Pod[]::new);
        facts.now = NOW.plusSeconds(119);
        assertThat(row(pods)).isEqualTo(inTime);
        facts.now = NOW.plusSeconds(120);
        assertThat(row(pods)).isEqualTo(late);
    }

    @Test
    void aStuckRolloutIsNoticedWithoutAnEvent() {
        observe(Pod.SERVING, Pod.CREATING);
        facts.settle();

        assertThat(facts.decide()).isEqualTo(new Nothing(Optional.of(NOW.plusSeconds(120))));
    }

    @Test
    void theHandoverOfADeletedLeaderIsHealthyUnlessNobodyWorks() {
        report("lead", "warning", "LeaderHandingOver", "");
        assertThat(row(Pod.SERVING, Pod.STOPPING)).isEqualTo("Degraded LeaderHandingOver");
        facts.leaderBinding = Optional.of(ServiceBoundCondition.refused("PodTerminating", ""));
        assertThat(row(Pod.STOPPING, Pod.SERVING)).isEqualTo("Healthy LeaderHandingOver");
        facts.leaderBinding = Optional.of(ServiceBoundCondition.refused("ServiceNotFound", ""));
        assertThat(row(Pod.STOPPING, Pod.SERVING)).isEqualTo("Degraded NoEndpoints");
        report("lead", "critical", "LeaderNotReady", "");
        assertThat(row(Pod.STOPPING, Pod.SERVING)).isEqualTo("Unavailable LeaderNotReady");
    }

    @Test
    void aWarningAboutTheLeaderDoesNotHideACriticalProblemOfTheShards() {
        report("shards", "critical", "RebalancingBlocked", "");
        GroupProblem ofShards = reported.getFirst();
        report("lead", "warning", "LeaderDisconnected", "");
        reported = List.of(reported.getFirst(), ofShards);

        assertThat(row(Pod.SERVING)).isEqualTo("Degraded RebalancingBlocked");
    }

    @Test
    void shardsMayBeOnTheirWayToANewPod() {
        report("shards", "critical", "ShardsUnowned", "nobody owns 1 of 2 shards: shards are being assigned");
        assertThat(row(Pod.SERVING)).startsWith("Healthy");
        facts.now = NOW.plusSeconds(120);
        assertThat(row(Pod.SERVING)).isEqualTo("Degraded ShardsUnowned");
    }

    @Test
    void everyStateButHealthyHasAReasonThatKeepsItsTime() {
        Random random = new Random(1);
        Set<String> states = new HashSet<>();
        for (int i = 0; i < 3_000; i++) {
            facts.now = NOW.plusMillis(random.nextInt(240_000));
            facts.reach = random.nextInt(8) == 0 ? Reachability.LOST : Reachability.CONNECTED;
            facts.namespace = random.nextInt(8) == 0 ? NamespaceVerdict.NOT_ALLOWED : NamespaceVerdict.ALLOWED;
            facts.binding =
                    Optional.of(ServiceBoundCondition.refused("NotReady", "")).filter(_ -> random.nextInt(4) == 0);
            reported = List.of();
            if (random.nextBoolean()) {
                String severity = List.of("critical", "warning", "info").get(random.nextInt(3));
                report(random.nextBoolean() ? "lead" : "shards", severity, "OfALaterRelease", "");
            }
            observe(random.ints(random.nextInt(5), 0, Pod.values().length)
                    .mapToObj(index -> Pod.values()[index])
                    .toArray(Pod[]::new));

            GroupStatus status = facts.patched();

            states.add(String.valueOf(status.state()));
            if (!"Healthy".equals(status.state())) {
                assertThat(status.reason()).as("case %d: %s", i, status).matches("[A-Z][A-Za-z]+");
                assertThat(status.since()).isBetween(NOW, facts.now);
            }
            facts.settle();
            facts.now = facts.now.plusSeconds(5);
            assertThat(facts.decide()).as("case %d", i).isInstanceOf(Nothing.class);
        }
        assertThat(states)
                .containsOnly(
                        "Healthy",
                        "Degraded",
                        "Unavailable",
                        "NoLeader",
                        "Down",
                        "Empty",
                        "Refused",
                        "NodesUnreachable");
    }
}
