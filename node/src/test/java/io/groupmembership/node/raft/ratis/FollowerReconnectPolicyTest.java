package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FollowerReconnectPolicyTest {
    /** The seconds at which the connections are replaced. The operators give a value for each second. */
    private static List<Long> replacements(
            long seconds, LongUnaryOperator silence, LongUnaryOperator done, boolean behind) {
        FollowerReconnectPolicy follower = new FollowerReconnectPolicy(0);
        return LongStream.rangeClosed(1, seconds)
                .filter(now -> follower.checkReconnect(
                        Duration.ofSeconds(silence.applyAsLong(now)),
                        done.applyAsLong(now),
                        behind,
                        now * 1_000_000_000))
                .boxed()
                .toList();
    }

    @Test
    void aSilentFollowerGetsNewConnectionsAgainAndAgain() {
        assertThat(replacements(30, now -> Math.max(0, now - 10), _ -> 0, false))
                .containsExactly(13L, 19L, 25L);
    }

    @Test
    void aFollowerThatAnswersOnlyHeartbeatsGetsMoreTimeWithEachAttempt() {
        assertThat(replacements(240, _ -> 0, _ -> 0, true)).containsExactly(11L, 32L, 73L, 154L, 235L);
    }

    @Test
    void aFollowerThatIsIdleOrCatchesUpKeepsItsConnections() {
        assertThat(replacements(240, _ -> 0, _ -> 0, false)).isEmpty();
        assertThat(replacements(240, _ -> 0, now -> now / 8, true)).isEmpty();
    }
}
