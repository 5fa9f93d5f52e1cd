package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Beat;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.TestCluster;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader since 0 s, of three nodes: a tick is 0.5 s, the node timeout 2 s. */
class NodeLivenessTest {
    private static final long MILLI = 1_000_000;
    private static final long BOOT = 33;
    private static final Set<String> CONFIGURED = Set.of("node-1", "node-2", "node-3");

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final NodeFlapHistory earlier = new NodeFlapHistory();
    private final NodeLiveness roll = new NodeLiveness(ClusterTiming.DEFAULT, earlier, 0);
    private long leaseMillis = 15_000;
    private long nonces;

    private Beat beat(int node, long appliedIndex) {
        return new Beat("node-" + node, node, ++nonces, appliedIndex);
    }

    /** All of these beat as it should be, and the leader has its turn. */
    private List<Command> turn(long millis, int... nodes) {
        return turn(millis, cluster.state().nodes(), nodes);
    }

    private List<Command> turn(long millis, List<NodeRecord> records, int... nodes) {
        for (int node : nodes) {
            roll.onBeat(beat(node, millis), CONFIGURED, millis * MILLI);
        }
        return roll.tick(millis, records, () -> leaseMillis, millis * MILLI);
    }

    /** A turn every half second: the log has grown to as many entries as it is milliseconds. */
    private void turnsUntil(long millis, int... nodes) {
        for (long at = 0; at <= millis; at += 500) {
            turn(at, nodes);
        }
    }

    private static List<String> down(List<Command> proposals) {
        return proposals.stream()
                .filter(Command.NodeDown.class::isInstance)
                .map(proposal -> ((Command.NodeDown) proposal).nodeId())
                .toList();
    }

    private static List<Beat> ticked(List<Command> proposals) {
        return proposals.stream()
                .filter(Command.Tick.class::isInstance)
                .flatMap(proposal -> ((Command.Tick) proposal).beats().stream())
                .toList();
    }

    /** At 4 s what had been committed at 2 s is required. */
    @ParameterizedTest
    @CsvSource({"2, 1999, false", "2, 2000, true", "2, 4000, true", "2, 9000, true", "4, 4000, false"})
    void aBeatCountsOnlyIfItsNodeIsConfiguredAndLagsByAtMostTheNodeTimeout(
            int node, long appliedIndex, boolean counts) {
        // given
        turnsUntil(4_000);

        // when
        Beat beat = beat(node, appliedIndex);
        roll.onBeat(beat, CONFIGURED, 4_100 * MILLI);

        // then
        assertThat(roll.isValid(beat, CONFIGURED)).isEqualTo(counts);
        assertThat(ticked(turn(4_500)).contains(beat)).isEqualTo(counts);
    }

    /** It does not know yet what was committed. */
    @Test
    void aNewLeaderCountsABeatWhateverItsAppliedIndex() {
        // when
        turnsUntil(1_500);

        // then
        assertThat(roll.isValid(beat(2, 0), CONFIGURED)).isTrue();
    }

    @Test
    void aTickHasTheNewestBeatOfEachNodeOnce() {
        // given
        Beat older = beat(1, 0);
        Beat newer = beat(1, 0);
        Beat other = beat(2, 0);
        List.of(older, newer, other).forEach(beat -> roll.onBeat(beat, CONFIGURED, 0));

        // when
        List<Command> proposals = turn(0);

        // then
        assertThat(ticked(proposals)).containsExactlyInAnyOrder(newer, other);
        assertThat(turn(500)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"100, false", "499, false", "500, true", "700, true"})
    void ticksAreATickApart(long millis, boolean ticks) {
        // given
        assertThat(ticked(turn(0, 1))).hasSize(1);

        // when
        List<Command> proposals = turn(millis, 2);

        // then
        assertThat(ticked(proposals)).hasSize(ticks ? 1 : 0);
    }

    @Test
    void aBeatThatCameTooEarlyForATickWaitsForTheNext() {
        // given
        turn(0, 1);
        turn(100, 2);

        // when
        List<Command> proposals = turn(500);

        // then
        assertThat(ticked(proposals)).extracting(Beat::nodeId).containsExactly("node-2");
    }

    @ParameterizedTest
    @CsvSource({"6000, false", "6001, true"})
    void aLiveNodeIsDownAfterTheNodeTimeout(long millis, boolean isDown) {
        // given
        turnsUntil(4_000, 1, 2, 3);
        turn(5_000, 1, 2);

        // when
        List<Command> proposals = turn(millis, 1, 2);

        // then
        assertThat(down(proposals)).isEqualTo(isDown ? List.of("node-3") : List.of());
    }

    @Test
    void aNodeWhoseBeatsDoNotCountIsDownToo() {
        // given
        turnsUntil(4_000, 1, 2, 3);
        for (long at = 4_500; at <= 6_000; at += 500) {
            roll.onBeat(beat(3, 1_000), CONFIGURED, at * MILLI);
            turn(at, 1, 2);
        }

        // when
        List<Command> proposals = turn(6_500, 1, 2);

        // then
        assertThat(down(proposals)).containsExactly("node-3");
    }

    /** The liveness that it names is the one that this leader saw, so a node that came back is not meant. */
    @Test
    void itIsProposedAgainUntilItIsAppliedAndThenNoMore() {
        // given
        turnsUntil(4_000, 1, 2);
        List<Command> proposals = turn(4_500, 1, 2);
        assertThat(down(proposals)).containsExactly("node-3");
        assertThat(proposals).contains(cluster.nodeDown(3));

        // when
        List<Command> again = turn(5_000, 1, 2);
        cluster.apply(cluster.nodeDown(3));

        // then
        assertThat(down(again)).containsExactly("node-3");
        assertThat(down(turn(5_500, 1, 2))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2000, 0", "2001, 3"})
    void aNewLeaderCountsFromItsBeginning(long millis, int down) {
        // given
        turn(1_000);

        // when
        List<Command> proposals = turn(millis);

        // then
        assertThat(down(proposals)).hasSize(down);
    }

    /** More than four ticks without a turn are a pause, in which beats were not read. */
    @ParameterizedTest
    @CsvSource({"6000, 0", "6001, 0", "60000, 0"})
    void aLeaderThatWasPausedCountsFromThen(long backMillis, int down) {
        // given
        turnsUntil(4_000, 1, 2, 3);

        // when
        List<Command> atOnce = turn(backMillis);
        List<Command> later = turn(backMillis + 1_900);

        // then
        assertThat(down(atOnce)).hasSize(down);
        assertThat(down(later)).hasSize(backMillis == 6_000 ? 3 : 0);
    }

    @Test
    void aPauseOfFourTicksDoesNotRestartTheTimeout() {
        // given
        turnsUntil(4_000, 1, 2);

        // when
        List<Command> proposals = turn(6_000);

        // then
        assertThat(down(proposals)).containsExactly("node-3");
    }

    // ---- nodes that come back; a takeover and a removal take 4.8 s and twice 15 s

    private static NodeRecord record(int node, boolean live, long bootId) {
        String name = "node-" + node;
        return new NodeRecord(node - 1, name, name, name, "0000000000000000", live, 1, 0, bootId, -1);
    }

    /** Beats of this process of node-3 come every half second from one time to another; whether the last is ticked. */
    private boolean isLetIn(long bootId, boolean live, int liveOthers, long fromMillis, long toMillis) {
        List<NodeRecord> records =
                List.of(record(1, true, 1), record(2, liveOthers > 1, 2), record(3, live, live ? BOOT : bootId - 1));
        boolean in = false;
        for (long at = fromMillis; at <= toMillis; at += 500) {
            roll.onBeat(new Beat("node-3", bootId, ++nonces, at), CONFIGURED, at * MILLI);
            in = ticked(turn(at, records, 1)).stream()
                    .anyMatch(beat -> beat.nodeId().equals("node-3"));
        }
        return in;
    }

    @Test
    void aNodeThatComesBackIsReadmittedAtOnce() {
        assertThat(isLetIn(BOOT, false, 2, 1_000, 1_000)).isTrue();
    }

    /** Whether it was declared down meanwhile, or started again so soon that nobody noticed. */
    @ParameterizedTest
    @CsvSource({"false, 54500, false", "false, 55000, true", "true, 54500, false", "true, 55000, true"})
    void aNodeThatRestartsAgainSoonIsReadmittedOnlyOnceItIsStable(boolean live, long toMillis, boolean letIn) {
        // given
        assertThat(isLetIn(BOOT, false, 2, 1_000, 15_000)).isTrue();

        // when
        boolean in = isLetIn(BOOT + 1, live, 2, 20_000, toMillis);

        // then
        assertThat(in).isEqualTo(letIn);
    }

    @ParameterizedTest
    @CsvSource({"84500, false", "85000, true"})
    void aLeaseOfTenMinutesKeepsItOutForAMinute(long toMillis, boolean letIn) {
        // given
        leaseMillis = 600_000;
        assertThat(isLetIn(BOOT, false, 2, 1_000, 15_000)).isTrue();

        // when
        boolean in = isLetIn(BOOT + 1, false, 2, 20_000, toMillis);

        // then
        assertThat(in).isEqualTo(letIn);
    }

    /** Under earlier leaders, node-3 came back this many times, ten seconds apart, the last time at 0 s. */
    private void cameBackEarlier(int times, boolean restarted) {
        for (int life = 0; life <= times; life++) {
            int liveness = restarted ? 1 : 1 + life;
            long bootId = restarted ? 1 + life : 1;
            NodeRecord node = new NodeRecord(2, "node-3", "a", "a", "0000000000000000", true, liveness, 0, bootId, -1);
            for (long millis : new long[] {-500, 0}) {
                earlier.observe(List.of(node), ((life - times) * 10_000L + millis) * MILLI);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, true, 1000, 1000, true",
        "2, true, 1000, 1000, false",
        "2, false, 1000, 1000, false",
        "2, true, 1000, 35500, false",
        "2, true, 1000, 36000, true",
        "2, true, 128000, 128000, false",
        "2, true, 129000, 129000, true"
    })
    void aNodeThatCameBackTwiceUnderEarlierLeadersWaitsToo(
            int times, boolean restarted, long fromMillis, long toMillis, boolean letIn) {
        // given
        cameBackEarlier(times, restarted);

        // when
        boolean in = isLetIn(BOOT, false, 2, fromMillis, toMillis);

        // then
        assertThat(in).isEqualTo(letIn);
    }

    @Test
    void aGapInItsBeatsRestartsANodesWaitForReadmission() {
        // given
        assertThat(isLetIn(BOOT, false, 2, 1_000, 15_000)).isTrue();
        assertThat(isLetIn(BOOT + 1, false, 2, 20_000, 40_000)).isFalse();

        // when
        boolean in = isLetIn(BOOT + 1, false, 2, 43_000, 60_000);

        // then
        assertThat(in).isFalse();
    }

    @Test
    void aNodeThatIsNeededForAMajorityIsReadmittedAtOnce() {
        // given
        assertThat(isLetIn(BOOT, false, 2, 1_000, 15_000)).isTrue();

        // when
        boolean in = isLetIn(BOOT + 1, false, 1, 20_000, 20_000);

        // then
        assertThat(in).isTrue();
    }

    @Test
    void aNodeThatComesBackAfterALongTimeIsReadmittedAtOnce() {
        // given
        assertThat(isLetIn(BOOT, false, 2, 1_000, 1_000)).isTrue();
        turnsUntil(70_000, 1, 2);

        // when
        boolean in = isLetIn(BOOT + 1, false, 2, 71_000, 71_000);

        // then
        assertThat(in).isTrue();
    }

    @Test
    void theLastLiveNodeIsNotDeclaredDown() {
        List<NodeRecord> only = cluster.state().nodes().subList(0, 1);

        for (long millis = 0; millis <= 5_000; millis += 500) {
            assertThat(down(turn(millis, only))).isEmpty();
        }
    }
}
