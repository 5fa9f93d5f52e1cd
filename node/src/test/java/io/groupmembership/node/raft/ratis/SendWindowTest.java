package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SendWindowTest {
    private static final long MILLI = 1_000_000;

    private long syncNanos;
    private final SendWindow window = new SendWindow(4, () -> syncNanos);

    @Test
    void aFastBatchAllowsFourTimesItsSize() {
        assertThat(window.bytes(0)).isEqualTo(SendWindow.MIN_BYTES);

        window.onBatchEnded(100_000, MILLI, 0);

        assertThat(window.bytes(0)).isEqualTo(400_000);
    }

    @Test
    void aSlowBatchShrinksItToWhatTakesHalfASecond() {
        window.onBatchEnded(500_000, MILLI, 0);

        window.onBatchEnded(500_000, 1_000 * MILLI, 0);
        assertThat(window.bytes(0)).isEqualTo(250_000);

        window.onBatchEnded(100, 1_000 * MILLI, 0);
        assertThat(window.bytes(0)).isEqualTo(SendWindow.MIN_BYTES);
    }

    @Test
    void smallBatchesNeitherShrinkItNorKeepItOpen() {
        window.onBatchEnded(500_000, MILLI, 0);

        window.onBatchEnded(100, MILLI, 1_500 * MILLI);

        assertThat(window.bytes(1_500 * MILLI)).isEqualTo(2_000_000);
        assertThat(window.bytes(2_500 * MILLI)).isEqualTo(SendWindow.MIN_BYTES);
    }

    @Test
    void itGrowsOnADiskThatIsSlowForBatchesOfAnySize() {
        for (int batch = 0; batch < 10; batch++) {
            window.onBatchEnded(window.bytes(0), 700 * MILLI, 0);
        }

        assertThat(window.bytes(0)).isGreaterThanOrEqualTo(1 << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void itGrowsOnASlowDiskWithoutAnySmallBatch(int syncsPerBatch) {
        syncNanos = 300 * MILLI;
        window.onBatchEnded(128 * 1024, syncsPerBatch * syncNanos, 0);

        for (int batch = 0; batch < 4; batch++) {
            window.onBatchEnded(window.bytes(0), syncsPerBatch * syncNanos, 0);
        }

        assertThat(window.bytes(0)).isGreaterThanOrEqualTo(1 << 20);
    }

    @ParameterizedTest
    @CsvSource({"0, 500", "300, 1100", "2000, 1500"})
    void aSlowDiskDoesNotHideASlowLink(long syncMillis, long maxTransferMillis) {
        long bytesPerMilli = 500;
        syncNanos = syncMillis * MILLI;
        long sent = 100_000;

        for (int batch = 0; batch < 10; batch++) {
            window.onBatchEnded(sent, syncNanos + sent * MILLI / bytesPerMilli, 0);
            sent = window.bytes(0);
            assertThat(sent).isLessThanOrEqualTo(maxTransferMillis * bytesPerMilli);
        }

        assertThat(sent).isEqualTo(maxTransferMillis * bytesPerMilli);
    }

    @Test
    void itStaysOpenForLongerOnASlowDisk() {
        syncNanos = 300 * MILLI;

        window.onBatchEnded(500_000, syncNanos, 0);

        assertThat(window.bytes(2_600 * MILLI)).isEqualTo(2_000_000);
        assertThat(window.bytes(2_601 * MILLI)).isEqualTo(SendWindow.MIN_BYTES);
    }

    @Test
    void smallBatchesThatWaitBehindLargeOnesDoNotHideASlowLink() {
        for (int batch = 0; batch < 20; batch++) {
            window.onBatchEnded(100, batch % 4 == 0 ? 0 : 1_000 * MILLI, 0);
        }

        window.onBatchEnded(500_000, 1_000 * MILLI, 0);

        assertThat(window.bytes(0)).isEqualTo(250_000);
    }
}
