package io.groupmembership.node.watch;

import static io.groupmembership.node.watch.MajorityContact.Step.END_STREAMS;
import static io.groupmembership.node.watch.MajorityContact.Step.NOTHING;
import static io.groupmembership.node.watch.MajorityContact.Step.REQUEST_BARRIER;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.watch.MajorityContact.Step;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MajorityContactTest {
    private final MajorityContact contact = new MajorityContact(Duration.ofMillis(500));

    private static List<Step> checksFor(int seconds, MajorityContact contact) {
        return Stream.generate(contact::check)
                .limit(Duration.ofSeconds(seconds).dividedBy(MajorityContact.CHECK_INTERVAL))
                .toList();
    }

    @Test
    void aNodeThatAppliesTicksAsksForNoBarrier() {
        for (int tick = 0; tick < 20; tick++) {
            assertThat(checksFor(1, contact)).containsOnly(NOTHING);
            contact.onApplied();
        }
    }

    @Test
    void streamsEndOnceAfterThreeSecondsWithoutProof() {
        assertThat(checksFor(3, contact))
                .startsWith(NOTHING)
                .endsWith(REQUEST_BARRIER)
                .doesNotContain(END_STREAMS);
        assertThat(contact.isLost()).isFalse();

        assertThat(contact.check()).isEqualTo(END_STREAMS);

        assertThat(checksFor(60, contact)).containsOnly(REQUEST_BARRIER);
        assertThat(contact.isLost()).isTrue();
    }

    @Test
    void barriersKeepStreamsOpenWhileThereAreNoTicks() {
        for (int barrier = 0; barrier < 20; barrier++) {
            assertThat(checksFor(2, contact)).endsWith(REQUEST_BARRIER).doesNotContain(END_STREAMS);
            contact.onBarrierPassed();
        }
    }

    @Test
    void anElectionKeepsTheContactButDoesNotRestoreIt() {
        for (int round = 0; round < 5; round++) {
            assertThat(checksFor(2, contact)).doesNotContain(END_STREAMS);
            contact.onMajorityElecting();
        }
        assertThat(checksFor(4, contact)).containsOnlyOnce(END_STREAMS);
        contact.onMajorityElecting();
        assertThat(contact.isLost()).isTrue();
    }

    @Test
    void contactReturnsWithTheNextEntryAndCanBeLostAgain() {
        checksFor(10, contact);

        contact.onApplied();

        assertThat(contact.isLost()).isFalse();
        assertThat(checksFor(4, contact)).containsOnlyOnce(END_STREAMS);
    }

    @Test
    void aSlowSnapshotEndsNoStreamsButOneThatHangsDoes() {
        contact.onSnapshotStarted();

        assertThat(checksFor(13, contact)).doesNotContain(END_STREAMS);
        assertThat(contact.check()).isEqualTo(END_STREAMS);
    }

    @Test
    void theUsualLimitAppliesAgainAfterASnapshot() {
        contact.onSnapshotStarted();
        contact.onApplied();

        assertThat(checksFor(4, contact)).contains(END_STREAMS);
    }

    @Test
    void aLongerElectionTimeoutRaisesTheLimitAndAShorterOneDoesNotLowerIt() {
        MajorityContact slow = new MajorityContact(Duration.ofSeconds(2));
        assertThat(checksFor(12, slow)).doesNotContain(END_STREAMS);
        assertThat(slow.check()).isEqualTo(END_STREAMS);

        assertThat(checksFor(3, new MajorityContact(Duration.ofMillis(100)))).doesNotContain(END_STREAMS);
    }
}
