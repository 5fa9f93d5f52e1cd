package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FirstContactTest {
    private final AtomicLong nanos = new AtomicLong();
    private final FirstContact contact = new FirstContact(false, nanos::get);

    @Test
    void everyNodeThatAnswersMustHaveReachedThisOneOnce() {
        contact.streamBegan();
        assertThat(contact.isMade()).as("before the first round").isFalse();
        contact.answered(2);
        contact.streamEnded();
        contact.streamBegan();
        assertThat(contact.isMade()).as("the same node again").isFalse();

        contact.streamBegan();

        assertThat(contact.isMade()).isTrue();
        contact.streamEnded();
        assertThat(contact.isMade()).isTrue();
    }

    @Test
    void aNodeThatNeverReachesThisOneDoesNotBlockIt() {
        contact.answered(1);
        nanos.set(Duration.ofSeconds(46).toNanos());

        assertThat(contact.isMade()).isTrue();
    }

    @Test
    void aNodeWithAFixedAddressWaitsForNobody() {
        assertThat(new FirstContact(true, nanos::get).isMade()).isTrue();
    }
}
