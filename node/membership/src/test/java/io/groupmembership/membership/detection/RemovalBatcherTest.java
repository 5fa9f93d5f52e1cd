package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command.Removal;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.state.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes, with groups whose interval is 5 s; beats come every 0.5 s, and count for 2 s. */
class RemovalBatcherTest {
    private static final long MILLI = 1_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final RemovalBatcher cut = new RemovalBatcher(ClusterTiming.DEFAULT);

    RemovalBatcherTest() {
        IntStream.rangeClosed(1, 4)
                .forEach(number -> cluster.in(TestCluster.PAYMENTS, TestCluster.agent("m-" + number, number)));
        cluster.in(TestCluster.ORDERS, TestCluster.agent("o-1", 11));
    }

    private void says(int node, int missingPayments, long millis) {
        Map<GroupKey, Integer> missing =
                missingPayments == 0 ? Map.of() : Map.of(TestCluster.PAYMENTS, missingPayments);
        cut.onMissingReport("node-" + node, missing, millis * MILLI);
    }

    private void allSayNoneMisses(long millis) {
        IntStream.rangeClosed(1, 3).forEach(node -> says(node, 0, millis));
    }

    private Removal suspected(GroupKey group, String memberId, long millis) {
        Removal target = TestCluster.target(group, cluster.member(group, memberId));
        cut.onSuspicion(target, millis * MILLI);
        return target;
    }

    private List<String> dueAt(long millis) {
        return cut.takeDue(cluster.state(), millis * MILLI).stream()
                .map(Removal::memberId)
                .toList();
    }

    @Test
    void aMemberThatDiesAloneIsRemovedAtOnce() {
        // given
        allSayNoneMisses(0);

        // when
        suspected(TestCluster.PAYMENTS, "m-1", 100);

        // then
        assertThat(dueAt(100)).containsExactly("m-1");
    }

    @Test
    void aMemberThatDiesWithOthersWaitsForThem() {
        // given
        allSayNoneMisses(0);
        says(2, 1, 100);

        // when
        suspected(TestCluster.PAYMENTS, "m-1", 200);
        List<String> whileOneMisses = dueAt(1_000);
        suspected(TestCluster.PAYMENTS, "m-2", 1_100);
        allSayNoneMisses(1_200);

        // then
        assertThat(whileOneMisses).isEmpty();
        assertThat(dueAt(1_200)).containsExactlyInAnyOrder("m-1", "m-2");
    }

    @Test
    void anotherGroupDoesNotWait() {
        // given
        allSayNoneMisses(0);
        says(2, 1, 100);

        // when
        suspected(TestCluster.PAYMENTS, "m-1", 200);
        suspected(TestCluster.ORDERS, "o-1", 200);

        // then
        assertThat(dueAt(300)).containsExactly("o-1");
    }

    /** The rounds of members that died at one instant end within an interval; the last is told with the next beat. */
    @ParameterizedTest
    @CsvSource({"5100, 0", "5599, 0", "5600, 1"})
    void nobodyWaitsForLongerThanAnIntervalAndATick(long atMillis, int due) {
        // given
        suspected(TestCluster.PAYMENTS, "m-1", 100);
        allSayNoneMisses(5_000);
        says(2, 1, 5_000);

        // then
        assertThat(dueAt(atMillis)).hasSize(due);
    }

    private void manySuspected(long millis) {
        for (int number = 0; number < 100; number++) {
            String memberId = "many-" + millis + "-" + number;
            cluster.in(TestCluster.PAYMENTS, TestCluster.agent(memberId, (int) millis + 100 + number));
            suspected(TestCluster.PAYMENTS, memberId, millis);
        }
    }

    private void reportsCount101AndOneSuspicionIsLate() {
        says(1, 50, 0);
        says(2, 51, 0);
        assertThat(dueAt(0)).isEmpty();
        manySuspected(100);
    }

    @Test
    void manyWaitForAllThatWereReportedMissing() {
        // given
        reportsCount101AndOneSuspicionIsLate();
        allSayNoneMisses(6_000);
        assertThat(dueAt(6_000)).isEmpty();

        // when
        suspected(TestCluster.PAYMENTS, "m-1", 7_000);

        // then
        assertThat(dueAt(8_500)).hasSize(101);
    }

    /** The last one may have answered again. */
    @Test
    void manyWaitForTwoIntervalsAndATickAtMostAndTheNextCutCountsAnew() {
        reportsCount101AndOneSuspicionIsLate();
        assertThat(dueAt(10_599)).isEmpty();
        assertThat(dueAt(10_600)).hasSize(100);

        manySuspected(11_000);
        allSayNoneMisses(12_500);
        assertThat(dueAt(12_500)).hasSize(100);
    }

    @Test
    void membersThatAnsweredAgainBeforeAnySuspicionAreNotWaitedFor() {
        // given
        says(1, 500, 0);
        assertThat(dueAt(0)).isEmpty();
        allSayNoneMisses(500);
        assertThat(dueAt(500)).isEmpty();

        // when
        manySuspected(1_000);
        allSayNoneMisses(2_500);

        // then
        assertThat(dueAt(2_500)).hasSize(100);
    }

    /** Its reports count nobody: the members were suspected under the former leader. */
    @Test
    void aNewLeaderWaitsUntilManySuspicionsHaveAllBeenRepeated() {
        // given
        manySuspected(0);
        allSayNoneMisses(400);
        assertThat(dueAt(400)).isEmpty();

        // when
        manySuspected(1_000);
        allSayNoneMisses(2_000);

        // then
        assertThat(dueAt(2_499)).isEmpty();
        assertThat(dueAt(2_500)).hasSize(200);
    }

    @Test
    void aProposalIsRepeatedForTheWholeGroup() {
        // given
        allSayNoneMisses(0);
        suspected(TestCluster.PAYMENTS, "m-1", 0);
        suspected(TestCluster.PAYMENTS, "m-2", 0);
        suspected(TestCluster.ORDERS, "o-1", 0);
        assertThat(dueAt(0)).hasSize(3);

        // when
        suspected(TestCluster.PAYMENTS, "m-2", 1_000);

        // then
        assertThat(dueAt(1_000)).containsExactly("m-1", "m-2");
    }

    @Test
    void aNewLeaderHearsEveryLiveNodeFirst() {
        // given
        suspected(TestCluster.PAYMENTS, "m-1", 0);
        says(1, 0, 100);
        says(2, 0, 100);
        List<String> beforeTheThird = dueAt(200);

        // when
        says(3, 0, 300);

        // then
        assertThat(beforeTheThird).isEmpty();
        assertThat(dueAt(300)).containsExactly("m-1");
    }

    @Test
    void aStaleReportDoesNotCountAndANodeThatIsDownIsNotWaitedFor() {
        // given
        allSayNoneMisses(0);
        says(1, 0, 1_900);
        says(2, 0, 1_900);

        // when
        suspected(TestCluster.PAYMENTS, "m-1", 2_000);
        List<String> whileTheThirdIsSilent = dueAt(2_000);
        cluster.apply(cluster.nodeDown(3));
        suspected(TestCluster.PAYMENTS, "m-1", 2_100);

        // then
        assertThat(whileTheThirdIsSilent).isEmpty();
        assertThat(dueAt(2_100)).containsExactly("m-1");
    }

    @Test
    void aRevokedMemberIsRemovedAtOnceEvenIfOthersAreMissing() {
        // given
        says(2, 3, 0);
        cluster.apply(TestCluster.revoke(TestCluster.PAYMENTS, "m-1"));

        // when
        Removal ended = cluster.ended(TestCluster.PAYMENTS, "m-1").targets().getFirst();
        cut.onSuspicion(ended, 0);

        // then
        assertThat(ended.reason()).isNotEqualTo(LeaveReason.CRASHED);
        assertThat(dueAt(0)).containsExactly("m-1");
    }

    /** Proposals are lost with a leader, and with a queue that was full. */
    @Test
    void aRemovalIsProposedAgainIfTheMonitorRepeatsItsSuspicionASecondLater() {
        // given
        allSayNoneMisses(0);
        suspected(TestCluster.PAYMENTS, "m-1", 0);
        assertThat(dueAt(0)).hasSize(1);

        // when
        List<String> notTold = dueAt(1_500);
        suspected(TestCluster.PAYMENTS, "m-1", 1_600);

        // then
        assertThat(notTold).isEmpty();
        assertThat(dueAt(1_600)).containsExactly("m-1");
        assertThat(dueAt(1_700)).isEmpty();
    }

    @Test
    void aMemberThatIsGoneOrHasAnotherMonitorIsForgotten() {
        // given
        allSayNoneMisses(0);
        says(1, 1, 0);
        Removal out = suspected(TestCluster.PAYMENTS, "m-1", 0);
        suspected(TestCluster.PAYMENTS, "m-2", 0);
        cluster.apply(TestCluster.remove(out));
        Removal moved = TestCluster.target(TestCluster.PAYMENTS, cluster.member(TestCluster.PAYMENTS, "m-2"));

        // when
        cut.onSuspicion(
                new Removal(
                        moved.group(),
                        moved.memberId(),
                        moved.incarnation(),
                        moved.assignmentEpoch() - 1,
                        moved.reason(),
                        moved.evidence()),
                0);
        allSayNoneMisses(100);

        // then
        assertThat(dueAt(100)).containsExactly("m-2");
    }
}
