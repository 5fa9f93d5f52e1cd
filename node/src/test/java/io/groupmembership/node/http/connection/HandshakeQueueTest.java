package io.groupmembership.node.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.HelloHint;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private static final long SECOND = 1_000_000_000;

    private final HandshakeQueue<String> queue = new HandshakeQueue<>(0);
    private boolean isRenewalLate;

    @Test
    void linesTakeTurnsAndTheNewestOfEachComesFirst() {
        queue.add("leader", new byte[1]);
        add("idle", 2, HelloHint.IDLE);
        add("new", 3, HelloHint.NEWCOMER);
        assertThat(queue.oldestOfLongestQueue()).isEqualTo("new 0");
        queue.remove("new 2");

        assertThat(Stream.generate(() -> queue.next(0, 0, 0, false).orElse("none"))
                        .limit(6))
                .containsExactly("leader", "idle 1", "new 1", "idle 0", "new 0", "none");
    }

    @Test
    void aStarvedNodeAdmitsACrowdByItsProcessorTimeAndALeaderAtOnce() {
        add("new", 1_000, HelloHint.NEWCOMER);
        queue.onCpuStarved(0);
        assertThat(admitted(0, 100 * SECOND)).hasSize(4);
        assertThat(admitted(0, 100 * SECOND)).isEmpty();

        queue.add("leader", new byte[1]);
        assertThat(admitted(0, 100 * SECOND)).containsExactly("leader");
        assertThat(admitted(0, 100 * SECOND + HandshakeQueue.CPU_NANOS_PER_HANDSHAKE))
                .hasSize(1);

        queue.onCpuStarved(SECOND);
        assertThat(admitted(SECOND, 100 * SECOND + HandshakeQueue.CPU_NANOS_PER_HANDSHAKE))
                .as("without any processor time")
                .hasSize(1);
    }

    @Test
    void crowdsYieldWhileAStarvedNodeIsLateWithItsLease() {
        add("new", 10, HelloHint.NEWCOMER);
        add("idle", 10, HelloHint.IDLE);
        queue.add("leader", new byte[1]);
        isRenewalLate = true;

        queue.onCpuStarved(2 * SECOND);
        assertThat(admitted(2 * SECOND, 100 * SECOND)).containsExactly("leader");
        queue.onCpuStarved(5 * SECOND);
        assertThat(admitted(5 * SECOND, 200 * SECOND)).containsExactly("idle 9", "new 9");
        assertThat(admitted(6 * SECOND, 200 * SECOND))
                .as("with processor time to spare")
                .hasSize(1);
    }

    @Test
    void theWindowGrowsWhileTheNodeKeepsUpAndBeginsAnewAfterwards() {
        add("new", 1_000, HelloHint.NEWCOMER);
        admitted(0, 0);
        for (int tick = 0; tick < 100; tick++) {
            queue.onCpuAvailable(0);
        }
        assertThat(admitted(0, 0)).hasSize(32);

        queue.onCpuStarved(0);
        assertThat(admitted(0, 0)).isEmpty();
        assertThat(admitted(SECOND, 0)).hasSize(1);
    }

    private void add(String name, int count, HelloHint hint) {
        byte[] hello =
                ("hello" + (char) hint.protocol().length() + hint.protocol()).getBytes(StandardCharsets.ISO_8859_1);
        IntStream.range(0, count).forEach(i -> queue.add(name + " " + i, hello));
    }

    /** The handshakes that begin before any has ended. */
    private List<String> admitted(long nowNanos, long cpuNanos) {
        return IntStream.range(0, 1_000)
                .mapToObj(running -> queue.next(running, nowNanos, cpuNanos, isRenewalLate))
                .takeWhile(Optional::isPresent)
                .map(Optional::get)
                .toList();
    }
}
