package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.Evidence.Probe;
import io.groupmembership.membership.LeaveReason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the record of a removal says of its cause. */
class MonitorEvidenceTest {
    private final MonitorTranscript node = new MonitorTranscript();

    private Evidence evidence(int number) {
        return node.monitor.evidence(node.monitorOf(number), node.nowNanos(), Map.of("lateMillis", 3L));
    }

    @Test
    void aCrashIsShownByUnansweredRoundsAndByWhatTheOthersFound() {
        // given
        node.startMonitoring(MonitorTranscript.member(1));
        node.startMonitoring(MonitorTranscript.member(2));
        node.runUntil(8_000);
        node.fallsSilent(1);
        node.runUntil(20_000);
        node.peerReports("node-3", 1, false);
        node.runUntil(20_500);
        node.peerReports("node-1", 1, true);

        // when
        node.runUntil(22_100);

        // then
        assertThat(evidence(1))
                .isEqualTo(new Evidence(
                        15_100,
                        List.of(
                                new Probe("node-2", "udp", "no answer to 4 pings in each of 2 rounds"),
                                new Probe("node-3", "udp, tcp", "no answer to 3 pings, 2100 ms ago"),
                                new Probe("node-1", "udp, tcp", "reached it 1600 ms ago")),
                        Map.of(
                                "lateMillis",
                                3L,
                                "membersMonitored",
                                2L,
                                "membersSilent",
                                1L,
                                "leaseOverMillis",
                                100L)));
    }

    @Test
    void aMemberWithoutAnAgentIsProbedOnlyByConnections() {
        // given
        node.startMonitoring(MonitorTranscript.withoutAgent(1));
        node.runUntil(8_000);
        node.fallsSilent(1);
        node.runUntil(20_000);

        // when
        node.peerReports("node-3", 1, false);
        node.runUntil(20_500);

        // then
        assertThat(evidence(1).probes()).extracting(Probe::path).containsExactly("tcp", "tcp");
    }

    @Test
    void aMemberThatNeverAnsweredHasNoLastAckTime() {
        // given
        node.startMonitoringSilent(MonitorTranscript.member(1));

        // when
        node.runUntil(15_000);

        // then
        assertThat(evidence(1).lastAckMillisAgo()).isEqualTo(-1);
        assertThat(evidence(1).probes()).hasSize(1);
    }

    @Test
    void aRevokedMembersLeaseWasWaitedFor() {
        // given
        node.startMonitoring(MonitorTranscript.member(1));
        node.runUntil(8_000);
        node.revoke(1, LeaveReason.EVICTED);

        // when
        node.runUntil(22_000);

        // then
        assertThat(evidence(1))
                .isEqualTo(new Evidence(
                        0,
                        List.of(new Probe("node-2", "lease", "waited for the revoked lease to expire")),
                        Map.of("lateMillis", 3L, "membersMonitored", 1L, "membersSilent", 0L, "leaseOverMillis", 0L)));
    }
}
