package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossyQueueTest {
    private final LossyQueue<Integer> feed = new LossyQueue<>(3, 100);
    private final List<Integer> received = new ArrayList<>();

    @Test
    void itemsAreDeliveredInTheOrderTheyWereOffered() {
        feed.offer(1, 1);
        feed.offer(2, 1);

        assertThat(feed.drainTo(received)).isFalse();
        assertThat(received).containsExactly(1, 2);
    }

    @Test
    void afterALossNothingComesUntilTheReceiverKnowsOfIt() {
        for (int i = 1; i <= 5; i++) {
            feed.offer(i, 1);
        }

        assertThat(feed.drainTo(received)).isTrue();
        assertThat(received).containsExactly(1, 2, 3);
        feed.offer(6, 1);
        assertThat(feed.drainTo(received)).isFalse();
        assertThat(received).containsExactly(1, 2, 3, 6);
    }

    @Test
    void oneItemOfAnySizeFitsAndFillsTheFeedUntilItIsTaken() {
        feed.offer(1, 1_000);
        feed.offer(2, 1);

        assertThat(feed.drainTo(received)).isTrue();
        feed.offer(3, 1);
        assertThat(feed.drainTo(received)).isFalse();
        assertThat(received).containsExactly(1, 3);
    }

    @Test
    void aLossThatIsDeclaredIsReportedOnce() {
        feed.offer(1, 1);
        feed.markLoss();
        feed.offer(2, 1);

        assertThat(feed.drainTo(received)).isTrue();
        assertThat(received).containsExactly(1);
        assertThat(feed.drainTo(received)).isFalse();
    }
}
