package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node that hears of none of many mistrusts itself. All last acked at 7 s, so their leases of 15 s are over at 22 s;
 * one interval later nobody's answer is waited for any more.
 */
class SelfMistrustTest {
    private final MonitorTranscript node = new MonitorTranscript();

    private void watchesManyWhichFall(int members) {
        IntStream.rangeClosed(1, members).forEach(number -> node.startMonitoring(MonitorTranscript.member(number)));
        node.runUntil(8_000);
        IntStream.rangeClosed(1, members).forEach(node::fallsSilent);
    }

    @ParameterizedTest
    @CsvSource({"7, true", "8, false", "20, false"})
    void aMonitorMistrustsItselfIfItHasManyMembersAndAllFallSilent(int members, boolean suspects) {
        // given
        watchesManyWhichFall(members);

        // when
        node.runUntil(22_000);

        // then
        assertThat(node.all("suspect")).hasSize(suspects ? members : 0);
        assertThat(node.all("assign")).isEmpty();
    }

    /** Two leases of 15 s behind the end of the first. */
    @Test
    void afterThreeLeasesItMistrustsItselfNoMore() {
        // given
        watchesManyWhichFall(8);

        // when
        node.runUntil(51_999);
        boolean early = !node.all("suspect").isEmpty();
        node.runUntil(52_000);

        // then
        assertThat(early).isFalse();
        assertThat(node.all("suspect")).hasSize(8).contains("52000 suspect m-1 CRASHED");
        assertThat(node.all("assign")).isEmpty();
    }

    @Test
    void oneThatAnswersShowsThatTheOthersAreGone() {
        // given
        watchesManyWhichFall(8);

        // when
        node.answersAgain(8);
        node.runUntil(22_000);

        // then
        assertThat(node.all("suspect")).hasSize(7);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 1", "true, false, 0", "false, false, 0"})
    void aMemberThatEveryOtherLiveNodeFailedToReachIsSuspected(boolean first, boolean third, int suspected) {
        // given
        watchesManyWhichFall(8);
        node.runUntil(20_000);

        // when
        if (first) {
            node.peerReports("node-1", 4, false);
        }
        if (third) {
            node.peerReports("node-3", 4, false);
        }
        node.runUntil(22_000);

        // then
        assertThat(node.times("suspect m-4 CRASHED")).hasSize(suspected);
        assertThat(node.all("suspect")).hasSize(suspected);
    }

    @Test
    void aNodeThatIsDownNeedNotHaveFailed() {
        // given
        watchesManyWhichFall(8);
        node.runUntil(20_000);
        node.peerReports("node-1", 4, false);

        // when
        node.monitor.setNodes(LiveNodes.named("node-1"));
        node.runUntil(22_000);

        // then
        assertThat(node.all("suspect")).containsExactly("22000 suspect m-4 CRASHED");
    }

    /** There is nobody to hand them to, and nobody who could know better. */
    @Test
    void theOnlyLiveNodeSuspects() {
        // given
        watchesManyWhichFall(8);

        // when
        node.monitor.setNodes(LiveNodes.named());
        node.runUntil(22_000);

        // then
        assertThat(node.all("suspect")).hasSize(8);
    }

    @Test
    void aMemberSuspectedWhileOthersWereHeardStaysSuspected() {
        // given
        watchesManyWhichFall(8);
        node.answersAgain(8);
        node.runUntil(24_500);
        assertThat(node.all("suspect m-1")).hasSize(3);
        node.forgetLines();

        // when
        node.fallsSilent(8);
        node.runUntil(32_000);

        // then
        assertThat(node.monitor
                        .evidence(node.monitorOf(1), node.nowNanos(), Map.of())
                        .monitorHealth())
                .containsEntry("membersSilent", 8L);
        assertThat(node.all("suspect m-1")).hasSize(8);
        assertThat(node.all("assign m-1")).isEmpty();
    }

    /** It is late for every round: what it missed is held against the member only if the others say so too, or for long. */
    @ParameterizedTest
    @CsvSource({"true, 22000", "false, 52000"})
    void aNodeThatIsAlwaysLateAsksTheOthersOrWaitsForThreeLeases(boolean othersFail, long suspectedMillis) {
        // given
        node.startMonitoring(MonitorTranscript.member(1));
        node.runUntil(8_000);
        node.fallsSilent(1);
        node.isLate();

        // when
        node.runUntil(20_000);
        if (othersFail) {
            node.peerReports("node-1", 1, false);
            node.peerReports("node-3", 1, false);
        }
        node.runUntil(suspectedMillis - 1);
        boolean early = !node.all("suspect").isEmpty();
        node.runUntil(suspectedMillis);

        // then
        assertThat(early).isFalse();
        assertThat(node.all("suspect")).hasSize(1);
    }

    /** It can't be fenced, so its removal would be a mistake if only this node does not reach it. */
    @ParameterizedTest
    @CsvSource({"true, 22000", "false, 52000"})
    void aMemberWithoutAnAgentIsSuspectedOnceTheOthersFailedToReachItToo(boolean othersFail, long suspectedMillis) {
        // given
        node.startMonitoring(MonitorTranscript.withoutAgent(1));
        node.runUntil(8_000);
        node.fallsSilent(1);

        // when
        node.runUntil(20_000);
        if (othersFail) {
            node.peerReports("node-1", 1, false);
            node.peerReports("node-3", 1, false);
        }
        node.runUntil(suspectedMillis - 1);
        boolean early = !node.all("suspect").isEmpty();
        node.runUntil(suspectedMillis);

        // then
        assertThat(early).isFalse();
        assertThat(node.all("suspect")).hasSize(1);
    }
}
