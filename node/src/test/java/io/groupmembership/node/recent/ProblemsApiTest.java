package io.groupmembership.node.recent;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.availability.GroupDiagnosis;
import io.groupmembership.membership.availability.UnavailableMembers.Report;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.heartbeat.Availability;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node says about groups whose work is not being done. */
@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class ProblemsApiTest {

    private final GroupKey group = new GroupKey("default", "p-" + UUID.randomUUID());

    @Inject
    InMemoryReplica replica;

    @Test
    void aLeaderIsNotReadyThenWorksThenHandsOverToNobody() {
        long a = join("a", MemberSpec::standingBy);
        assertThat(reasons()).containsExactly("critical LeaderNotReady");
        amend("a", new Amendment.Ready(true));
        assertThat(reasons()).isEmpty();
        amend("a", new Amendment.Drained(true));
        assertThat(reasons()).containsExactly("warning LeaderHandingOver");
        amend("a", new Amendment.GivesUp(a));
        assertThat(reasons()).containsExactly("critical NoCandidate");
    }

    @Test
    void aStandbyCheckIsNotBlamedAloneAfterALeaderHasGivenUp() {
        join("a", MemberSpec::withStandbyCheck);
        amend("a", new Amendment.Leads(true));
        amend("a", new Amendment.Leads(false));

        assertThat(problems())
                .map(GroupProblem::detail)
                .containsExactly("no member may lead, because no standby is fit, or those that are fit have given up"
                        + " the lead: the log of a says why");
    }

    @Test
    void aPendingMoveNamesTheHeir() {
        long a = join("a", MemberSpec::runningWhileLeader);
        join("b", MemberSpec::runningWhileLeader);
        submit(new Command.MoveLead(group, a, "c", join("c", MemberSpec::runningWhileLeader), true));

        assertThat(problems())
                .map(GroupProblem::detail)
                .containsExactly("the leader a was asked to stop, and c is next");
    }

    @Test
    void aRevokedLeaderKeepsTheTimeAtWhichItWasFirstSeen() {
        join("a", MemberSpec::runningWhileLeader);
        submit(new Command.Leave(group, "a", OptionalLong.empty()));

        GroupProblem first =
                await().until(() -> read("/v1/problems"), all -> !all.isEmpty()).getFirst();
        await().until(() -> Instant.now().isAfter(Instant.parse(first.since()).plusSeconds(1)));

        assertThat(first.reason()).isEqualTo("LeaderRevoked");
        assertThat(problems()).containsExactly(first);
    }

    @Test
    void aLeaderThatCannotBeReachedIsCriticalUnlessItsWorkGoesOn() {
        long a = join("a", MemberSpec::runningWhileLeader);

        assertThat(reasonsIf(a, Availability.SILENT)).containsExactly("critical LeaderSilent");
        assertThat(reasonsIf(a, Availability.WAITS_FOR_LEAD)).containsExactly("critical LeaderStalled");
        assertThat(reasonsIf(a, Availability.DISCONNECTED)).containsExactly("warning LeaderDisconnected");
    }

    @Test
    void aGroupThatOnlyHasShardsRaisesNoAlarmAboutItsLeader() {
        long a = join("a", UnaryOperator.identity());
        long b = join("b", UnaryOperator.identity());
        submit(new Command.PutShards(group, 2));
        assertThat(reasons()).containsExactly("critical ShardsUnowned");

        submit(new Command.ReportShards(group, "a", a, 2, List.of(), Optional.empty()));
        submit(new Command.ReportShards(group, "b", b, 2, List.of(), Optional.empty()));
        submit(new Command.MoveShards(group, List.of(new Command.ShardMove(a, List.of(0, 1)))));
        assertThat(reasons()).isEmpty();
        assertThat(reasonsIf(b, Availability.SILENT)).isEmpty();

        submit(new Command.MoveShards(group, List.of(new Command.ShardMove(b, List.of(1)))));
        assertThat(problems()).map(GroupProblem::reason).containsExactly("ShardsMoving");
        assertThat(reasonsIf(a, Availability.SILENT)).containsExactly("warning LeaderSilent", "critical OwnerSilent");
        assertThat(reasonsIf(a, Availability.DISCONNECTED))
                .containsExactly("warning LeaderDisconnected", "critical RebalancingBlocked");
        assertThat(reasonsIf(b, Availability.DISCONNECTED)).containsExactly("info ShardsMoving");

        amend("a", new Amendment.Drained(true));
        assertThat(reasonsIf(a, Availability.DISCONNECTED)).endsWith("warning OwnerDisconnected");
    }

    @Test
    void aStandbyBehindALeaderWithoutACommandIsReportedUntilItLeads() {
        long web = join("web", UnaryOperator.identity());
        join("web-2", UnaryOperator.identity());
        assertThat(reasons()).isEmpty();

        long worker = join("worker", MemberSpec::runningWhileLeader);
        assertThat(reasons()).containsExactly("critical LeaderHasNoCommand");
        // operators ignore a problem with the lead that names another member than the leader
        assertThat(problems().getFirst().incarnation()).isEqualTo(web);
        assertThat(problems().getFirst().detail()).contains("separate groups", "gm lead " + group.name() + " worker");
        assertThat(reasonsIf(web, Availability.DISCONNECTED)).containsExactly("critical LeaderHasNoCommand");
        assertThat(reasonsIf(web, Availability.SILENT)).containsExactly("critical LeaderSilent");

        submit(new Command.MoveLead(group, web, "worker", worker, true));
        assertThat(reasons()).containsExactly("warning LeaderHandingOver");
        amend("web", new Amendment.GivesUp(web));
        assertThat(reasons()).isEmpty();
    }

    @Test
    void aStandbyBehindALeaderWithoutALeaseIsReportedOnlyIfItCouldWork() {
        MemberSpec plain =
                MemberSpec.of("web", "127.0.0.1:9", HeartbeatMode.TCP, "127.0.0.1:9", Optional.empty(), Map.of());
        submit(new Command.Join(group, List.of(new Command.Joiner(plain, OptionalLong.empty()))));
        long worker = join("worker", MemberSpec::standingBy);

        assertThat(reasons()).containsExactly("critical LeaderHasNoCommand");
        assertThat(reasonsIf(worker, Availability.SILENT)).isEmpty();
        amend("worker", new Amendment.Drained(true));
        assertThat(reasons()).isEmpty();
    }

    private List<String> reasonsIf(long incarnation, Availability availability) {
        Report report = new Report(
                new PeerMessage.ProbeRequest(group, "", incarnation, 1),
                "node-2",
                1,
                GroupPolicy.DEFAULT,
                availability,
                0);
        return reasons(replica.read(state -> new GroupDiagnosis(
                        state,
                        group,
                        Map.of(incarnation, report),
                        0,
                        0,
                        seconds -> Instant.ofEpochSecond(seconds).toString())
                .problems()));
    }

    private List<String> reasons() {
        return reasons(problems());
    }

    private static List<String> reasons(List<GroupProblem> problems) {
        return problems.stream().map(one -> one.severity() + " " + one.reason()).toList();
    }

    private List<GroupProblem> problems() {
        return read("/v1/namespaces/default/groups/" + group.name() + "/problems");
    }

    private List<GroupProblem> read(String path) {
        return given().get(path).as(GroupProblems.class).problems().stream()
                .filter(one -> one.group().equals(group.name()))
                .toList();
    }

    private long join(String memberId, UnaryOperator<MemberSpec> kind) {
        MemberSpec spec = MemberSpec.of(
                memberId, "127.0.0.1:9", HeartbeatMode.UDP, "127.0.0.1:9", Optional.of(UUID.randomUUID()), Map.of());
        submit(new Command.Join(group, List.of(new Command.Joiner(kind.apply(spec), OptionalLong.empty()))));
        return replica.read(state -> state.member(group, memberId).orElseThrow())
                .incarnation();
    }

    private void amend(String memberId, Amendment amendment) {
        submit(new Command.Amend(group, memberId, OptionalLong.empty(), List.of(amendment)));
    }

    private void submit(Command command) {
        replica.submitTogether(List.of(command));
    }
}
