package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the other nodes find counts. The member's last ack is at 7 s; it misses the rounds of 12 s and of 17 s. */
class PeersTest {
    private final MonitorTranscript node = new MonitorTranscript();

    @BeforeEach
    void itFallsAtEightSeconds() {
        node.startMonitoring(MonitorTranscript.member(1));
        node.runUntil(8_000);
        node.fallsSilent(1);
    }

    @Test
    void theyAreAskedWhenARoundWasMissed() {
        // when
        node.runUntil(15_999);
        boolean early = !node.all("ask").isEmpty();
        node.runUntil(21_000);

        // then
        assertThat(early).isFalse();
        assertThat(node.times("ask m-1")).containsExactly(16_000L, 21_000L);
        assertThat(node.monitor.missingByGroup()).containsValue(1);
    }

    /** The first ping of a round says nothing yet; that it is repeated does. */
    @Test
    void aPeerThatReachedTheMemberBecomesItsMonitorIfTheNextPingIsUnanswered() {
        // given
        node.runUntil(16_500);

        // when
        node.peerReports("node-3", 1, true);
        node.runUntil(17_999);
        boolean early = !node.all("assign").isEmpty();
        node.runUntil(18_000);

        // then
        assertThat(early).isFalse();
        assertThat(node.times("assign m-1 to node-3")).containsExactly(18_000L);
    }

    @Test
    void ifTheNextPingIsAnsweredNothingChanges() {
        // given
        node.runUntil(16_500);
        node.peerReports("node-3", 1, true);

        // when
        node.answersAgain(1);
        node.runUntil(40_000);

        // then
        assertThat(node.all("assign")).isEmpty();
        assertThat(node.all("suspect")).isEmpty();
        assertThat(node.monitorOf(1).peerResults().all()).isEmpty();
    }

    @Test
    void theFirstPeerThatReachedTheMemberIsChosen() {
        // given
        node.runUntil(16_500);

        // when
        node.peerReports("node-1", 1, false);
        node.peerReports("node-3", 1, true);
        node.peerReports("node-1", 1, true);
        node.runUntil(18_000);

        // then
        assertThat(node.all("assign")).containsExactly("18000 assign m-1 to node-1");
    }

    /** Who is down can't monitor it; another that reached it can. */
    @Test
    void aPeerThatHasGoneDownSinceIsSkipped() {
        // given
        node.runUntil(16_500);
        node.peerReports("node-1", 1, true);
        node.peerReports("node-3", 1, true);

        // when
        node.monitor.setNodes(LiveNodes.named("node-2", "node-3"));
        node.runUntil(18_000);

        // then
        assertThat(node.all("assign")).containsExactly("18000 assign m-1 to node-3");
    }

    @ParameterizedTest
    @CsvSource({
        "16500, 1, node-3, true, assign",
        "16500, 1, node-3, false, suspect",
        "16500, 2, node-3, true, suspect",
        "16500, 0, node-3, true, suspect",
        "16500, 1, node-9, true, suspect",
        "11500, 1, node-3, true, suspect"
    })
    void onlyAFindingOfALiveNodeUnderThisEpochAfterAMissCounts(
            long foundMillis, int epoch, String by, boolean reached, String outcome) {
        // given
        node.runUntil(foundMillis);

        // when
        node.monitor.onProbeResult(1, epoch, by, reached, node.nowNanos());
        node.runUntil(22_000);

        // then
        assertThat(node.all(outcome)).isNotEmpty();
        assertThat(node.all(outcome.equals("assign") ? "suspect" : "assign")).isEmpty();
    }

    @Test
    void aFindingAboutAnUnmonitoredMemberIsIgnored() {
        // when
        node.monitor.onProbeResult(2, 1, "node-3", true, node.nowNanos());

        // then
        assertThat(node.monitor.find(2)).isNull();
    }
}
