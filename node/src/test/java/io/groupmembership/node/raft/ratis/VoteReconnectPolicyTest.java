package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class VoteReconnectPolicyTest {
    private static final RaftPeerId NODE = RaftPeerId.valueOf("node-1");

    private final VoteReconnectPolicy unanswered = new VoteReconnectPolicy(Duration.ofSeconds(1));

    private int factor = 1;

    private boolean requestAt(long millis) {
        return unanswered.checkReconnect(
                NODE, factor, 0, Duration.ofMillis(millis).toNanos());
    }

    @Test
    void eachNewConnectionToASilentPeerGetsMoreTimeUpToFourSeconds() {
        assertThat(LongStream.rangeClosed(0, 15).filter(second -> requestAt(1_000 * second)))
                .containsExactly(1L, 3L, 7L, 11L, 15L);

        unanswered.onReply(NODE);

        assertThat(requestAt(20_000)).isFalse();
        assertThat(requestAt(20_900)).isFalse();
        assertThat(requestAt(21_100)).isTrue();
    }

    @Test
    void aStarvedNodeGivesEachConnectionMoreTime() {
        factor = 4;

        assertThat(requestAt(0)).isFalse();
        assertThat(requestAt(3_900)).isFalse();
        assertThat(requestAt(4_100)).isTrue();
    }

    @Test
    void aStartingNodeWaitsLongerEachTimeButOnlyForHalfAMinute() {
        assertThat(LongStream.rangeClosed(0, 39).filter(second -> {
                    long nanos = Duration.ofSeconds(second).toNanos();
                    return unanswered.checkReconnect(NODE, 1, nanos, nanos);
                }))
                .containsExactly(1L, 3L, 7L, 14L, 24L, 31L, 35L, 39L);
    }

    @Test
    void aPeerThatAnswersKeepsItsConnection() {
        assertThat(requestAt(0)).isFalse();
        unanswered.onReply(NODE);
        assertThat(requestAt(60_000)).isFalse();
        assertThat(requestAt(60_500)).isFalse();
    }
}
