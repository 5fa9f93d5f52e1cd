package io.groupmembership.membership.detection;

import static io.groupmembership.membership.peers.PeerMessage.SeatState.EXPIRED;
import static io.groupmembership.membership.peers.PeerMessage.SeatState.MISSING;
import static io.groupmembership.membership.peers.PeerMessage.SeatState.SILENT;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.peers.PeerMessage.SeatReport;
import io.groupmembership.membership.peers.PeerMessage.SeatState;
import io.groupmembership.membership.state.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Members a and b at 100 ms x 4, in milliseconds of virtual time. */
class SeatVoteCounterTest {
    private static final long MILLI = 1_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final SeatVoteCounter votes = new SeatVoteCounter(-50 * MILLI);

    SeatVoteCounterTest() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, new GroupPolicy(100, 4, 10, GroupPolicy.Seats.THREE)));
        cluster.in(PAYMENTS, TestCluster.current("a", 1));
        cluster.in(PAYMENTS, TestCluster.current("b", 2));
    }

    private void report(long millis, String memberId, SeatState state, int... seats) {
        Member member = cluster.member(PAYMENTS, memberId);
        for (int seat : seats) {
            Evidence evidence =
                    new Evidence(400, List.of(new Evidence.Probe("seat " + seat, "udp", state.name())), Map.of());
            Command.Removal target = new Command.Removal(
                    PAYMENTS, memberId, member.incarnation(), member.seat(seat).epoch(), LeaveReason.CRASHED, evidence);
            votes.onReport(new SeatReport(seat, state, target), millis * MILLI);
        }
    }

    /** Applies the commands that are due, and describes them. */
    private List<String> commitAt(long millis) {
        List<String> done = new ArrayList<>();
        for (Command command : votes.takeDue(cluster.state(), millis * MILLI)) {
            cluster.apply(command);
            done.add(
                    command instanceof Command.RevokeSuspected(List<Command.SuspectedMember> members)
                            ? "condemn "
                                    + members.stream()
                                            .map(Command.SuspectedMember::memberId)
                                            .toList()
                            : "remove "
                                    + ((Command.Remove) command)
                                            .targets().stream()
                                                    .map(Command.Removal::memberId)
                                                    .toList());
        }
        return done;
    }

    @Test
    void twoSilentSeatsCondemnAndTwoExpiredOnesRemove() {
        report(0, "a", SILENT, 1, 1);
        assertThat(commitAt(0)).isEmpty();
        report(10, "a", SILENT, 3);
        assertThat(commitAt(10)).containsExactly("condemn [a]");

        report(20, "a", EXPIRED, 1, 1);
        assertThat(commitAt(20)).isEmpty();
        report(30, "a", EXPIRED, 3);
        assertThat(commitAt(30)).containsExactly("remove [a]");

        assertThat(cluster.state()
                        .removal(PAYMENTS, "a")
                        .orElseThrow()
                        .evidence()
                        .probes())
                .extracting(probe -> probe.by() + " " + probe.result())
                .containsExactly("seat 1 SILENT", "seat 3 SILENT");
    }

    @Test
    void membersThatDieTogetherTakeEachStepTogether() {
        report(0, "a", SILENT, 1, 2);
        report(0, "b", MISSING, 2, 3);
        assertThat(commitAt(0)).isEmpty();
        report(60, "b", SILENT, 2, 3);
        assertThat(commitAt(60)).containsExactly("condemn [a, b]");

        report(70, "a", EXPIRED, 1, 2);
        assertThat(commitAt(70)).isEmpty();
        report(80, "b", EXPIRED, 2, 3);
        assertThat(commitAt(80)).containsExactly("remove [a, b]");
    }

    @Test
    void nobodyWaitsForMoreThanTwoIntervals() {
        for (long millis = 0; millis <= 200; millis += 50) {
            report(millis, "a", SILENT, 1, 2);
            report(millis, "b", MISSING, 1, 2);

            assertThat(commitAt(millis)).isEqualTo(millis < 200 ? List.of() : List.of("condemn [a]"));
        }
    }

    @Test
    void hintsThatPiledUpDuringAPauseOfTheLeaderDoNotCount() {
        report(5_000, "a", SILENT, 1, 2);
        assertThat(commitAt(5_000)).isEmpty();

        report(5_100, "a", SILENT, 1, 2);
        assertThat(commitAt(5_100)).isEmpty();
        assertThat(commitAt(5_150)).containsExactly("condemn [a]");
    }

    @Test
    void aHintOfASeatThatHasMovedDoesNotCount() {
        report(0, "a", SILENT, 1, 2);

        cluster.apply(cluster.nodeDown(1 + cluster.member(PAYMENTS, "a").seat(1).slot()));

        assertThat(commitAt(10)).isEmpty();
    }

    @Test
    void aLostProposalIsRepeatedAfterAnInterval() {
        report(0, "a", EXPIRED, 1, 2);
        assertThat(votes.takeDue(cluster.state(), 0)).hasSize(1);

        assertThat(commitAt(99)).isEmpty();
        assertThat(commitAt(100)).containsExactly("remove [a]");
    }
}
