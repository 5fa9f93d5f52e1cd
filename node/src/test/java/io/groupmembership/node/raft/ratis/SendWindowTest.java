package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendWindowTest {
    private static final long MILLI = 1_000_000;

    private final SendWindow window = new SendWindow(4);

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

    @Test
    void smallBatchesThatWaitBehindLargeOnesDoNotHideASlowLink() {
        for (int batch = 0; batch < 20; batch++) {
            window.onBatchEnded(100, batch % 4 == 0 ? 0 : 1_000 * MILLI, 0);
        }

        window.onBatchEnded(500_000, 1_000 * MILLI, 0);

        assertThat(window.bytes(0)).isEqualTo(250_000);
    }
}
