package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClientReconnectPolicyTest {
    private static final long SECOND = 1_000_000_000;

    private final ClientReconnectPolicy connection = new ClientReconnectPolicy(0);

    @Test
    void aConnectionThatFallsSilentIsReplacedAtOnceAndEachNewOneAfterFourSeconds() {
        connection.onReply(10 * SECOND);

        assertThat(LongStream.rangeClosed(12, 22)
                        .filter(now -> connection.onTimeout((now - 1) * SECOND, 0, now * SECOND)))
                .containsExactly(12L, 16L, 20L);
    }

    @Test
    void aStartingNodeGivesEachNewConnectionMoreTimeUpToTenSeconds() {
        assertThat(LongStream.rangeClosed(1, 40)
                        .filter(now -> connection.onTimeout((now - 1) * SECOND, now * SECOND, now * SECOND)))
                .containsExactly(4L, 8L, 16L, 26L, 31L, 35L, 39L);
    }

    @Test
    void aSlowConnectionStaysWhileItAnswers() {
        for (long now = 1; now < 60; now++) {
            connection.onReply(now * SECOND);

            assertThat(connection.onTimeout((now - 1) * SECOND, 0, now * SECOND))
                    .isFalse();
        }
    }

    @Test
    void aConnectionIsNotSilentWhileALargeBatchMayStillBeOnItsWay() {
        connection.onReply(10 * SECOND);
        connection.onBatchSent(1_000_000, 11 * SECOND);
        connection.onBatchSent(100, 12 * SECOND);

        assertThat(LongStream.rangeClosed(12, 16)
                        .filter(now -> connection.onTimeout((now - 1) * SECOND, 0, now * SECOND)))
                .containsExactly(15L);
    }

    @Test
    void anErrorReplacesTheConnectionUnlessItComesFromTheOldOne() {
        assertThat(connection.onError(0, 1)).isTrue();
        assertThat(connection.onError(0, SECOND)).isFalse();
        assertThat(connection.onError(SECOND, SECOND + 1)).isTrue();
    }
}
