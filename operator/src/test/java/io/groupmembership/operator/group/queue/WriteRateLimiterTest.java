package io.groupmembership.operator.group.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WriteRateLimiterTest {
    private static final long SECOND = 1_000_000_000L;

    private final WriteRateLimiter whole = new WriteRateLimiter(5);
    private final WriteRateLimiter part = whole.child(3);

    @Test
    void writesWithinAnySecondAreLimited() {
        assertThat(begun(whole, 10, 7)).isEqualTo(5);
        assertThat(whole.nextPermitAt()).isEqualTo(10 + SECOND);
        assertThat(begun(whole, 9 + SECOND, 1)).isZero();
        assertThat(begun(whole, 10 + SECOND, 7)).isEqualTo(5);
    }

    @Test
    void aPartLeavesSomeForTheOthers() {
        assertThat(begun(part, 0, 7)).isEqualTo(3);
        assertThat(part.nextPermitAt()).isEqualTo(SECOND);
        assertThat(begun(whole, 1, 7)).isEqualTo(2);
        assertThat(whole.nextPermitAt()).isEqualTo(SECOND);
    }

    @Test
    void aPartHasOnlyWhatTheOthersHaveLeft() {
        assertThat(begun(whole, 0, 4)).isEqualTo(4);
        assertThat(begun(part, 1, 7)).isEqualTo(1);
        assertThat(part.nextPermitAt())
                .as("when the first of the others is a second old")
                .isEqualTo(SECOND);
        assertThat(begun(part, SECOND, 7)).isEqualTo(2);
        assertThat(part.nextPermitAt()).as("when its own first is a second old").isEqualTo(SECOND + 1);
    }

    private static int begun(WriteRateLimiter window, long now, int asked) {
        int begun = 0;
        for (int i = 0; i < asked; i++) {
            begun += window.tryAcquire(now) ? 1 : 0;
        }
        return begun;
    }
}
