package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** With 100 ms x 4, a member counts on 333 ms, and keeps its lease with round trips of up to 293 ms. */
class SlowAnswerTest {
    private static final long MILLI = 1_000_000;

    private final MemberMonitor memberMonitor =
            new MemberMonitor(MonitorTranscript.member(1, 1, 0, new GroupPolicy(100, 4, 10)), new GrantedLease(), 0, 0);
    private final long ping = memberMonitor.pingSequence(0);
    private long acks;

    private void turnsUntil(long millis) {
        while (memberMonitor.dueNanos() <= millis * MILLI) {
            int _ = memberMonitor.tick(memberMonitor.dueNanos(), false);
        }
    }

    private boolean counts(long answered, long millis) {
        return memberMonitor.acceptAck(1, ++acks, answered, millis * MILLI);
    }

    @Test
    void anAnswerThatCannotKeepTheLeaseAliveIsAMissAndTheEvidenceSaysSo() {
        turnsUntil(300);

        assertThat(counts(ping, 300)).isFalse();
        assertThat(memberMonitor.missedRounds()).isEqualTo(3);
        assertThat(new MonitorEvidence("node-1", 1, 1)
                        .of(memberMonitor, 300 * MILLI, Map.of())
                        .probes())
                .singleElement()
                .asString()
                .contains("answers take 299 ms");
    }

    @Test
    void anAnswerJustInTimeCountsAndSoDoesItsRepetition() {
        turnsUntil(290);
        assertThat(counts(ping, 290)).isTrue();

        turnsUntil(350);
        assertThat(counts(ping, 350)).isTrue();
    }

    @Test
    void aMonitorThatWasPausedDoesNotBlameTheMemberBeforeOrAfterItsNextTurn() {
        long second = memberMonitor.pingSequence(0);
        turnsUntil(0);

        assertThat(counts(ping, 1_000)).isTrue();
        while (memberMonitor.dueNanos() <= 1_000 * MILLI) {
            int _ = memberMonitor.tick(1_000 * MILLI, false);
        }
        assertThat(counts(second, 1_000)).isTrue();
    }

    @Test
    void anAckThatNamesNoPingCounts() {
        turnsUntil(1_000);

        assertThat(counts(0, 1_000)).isTrue();
    }
}
