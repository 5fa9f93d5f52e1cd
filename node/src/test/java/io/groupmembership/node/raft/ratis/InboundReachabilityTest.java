package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class InboundReachabilityTest {
    private final AtomicLong nanos = new AtomicLong();
    private final InboundReachability reachability = new InboundReachability(false, nanos::get);

    @Test
    void everyNodeThatAnswersMustHaveReachedThisOneOnce() {
        reachability.onStreamOpened();
        assertThat(reachability.isReachable()).as("before the first round").isFalse();
        reachability.setRespondingPeers(2);
        reachability.onStreamClosed();
        reachability.onStreamOpened();
        assertThat(reachability.isReachable()).as("the same node again").isFalse();

        reachability.onStreamOpened();

        assertThat(reachability.isReachable()).isTrue();
        reachability.onStreamClosed();
        assertThat(reachability.isReachable()).isTrue();
    }

    @Test
    void aNodeThatNeverReachesThisOneDoesNotBlockIt() {
        reachability.setRespondingPeers(1);
        nanos.set(Duration.ofSeconds(46).toNanos());

        assertThat(reachability.isReachable()).isTrue();
    }

    @Test
    void aNodeWithAFixedAddressWaitsForNobody() {
        assertThat(new InboundReachability(true, nanos::get).isReachable()).isTrue();
    }
}
