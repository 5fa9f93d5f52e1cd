package io.groupmembership.sidecar.rules.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class PromisesTest {
    private static final long SECOND = 1_000_000_000;

    private final Promises promises = new Promises();

    @Test
    void aPromiseOutlastsItsTimeByTheErrorOfAClock() {
        promises.make("a", 17, 5 * SECOND, 0);

        assertThat(promises.to("a", 5 * SECOND)).isPresent();
        assertThat(promises.leftNanos(5 * SECOND)).isEqualTo(10_000_000);
        assertThat(promises.leftNanos(6 * SECOND)).isZero();
        assertThat(promises.to("a", 6 * SECOND)).isEmpty();
    }

    @Test
    void eachNamedReaderGivesBackOnlyItsOwn() {
        promises.make("a", 17, 5 * SECOND, 0);
        promises.make("b", 17, 5 * SECOND, 0);

        promises.giveBack("a");
        assertThat(promises.leftNanos(0)).isPositive();
        promises.giveBack("b");
        assertThat(promises.leftNanos(0)).isZero();
    }

    @Test
    void anUnnamedPromiseCannotBeGivenBack() {
        promises.make(Promises.UNNAMED, 17, 5 * SECOND, 0);

        promises.giveBack(Promises.UNNAMED);

        assertThat(promises.leftNanos(0)).isPositive();
        assertThat(promises.areAllHeldBy(Set.of("a"), 0)).isFalse();
    }

    @Test
    void thePromisesOfTooManyReadersRunOut() {
        for (int i = 0; i < 10 * Promises.MAX_READERS; i++) {
            promises.make("r" + i, 17, 5 * SECOND, 0);
        }
        for (int i = 0; i < 10 * Promises.MAX_READERS; i++) {
            promises.giveBack("r" + i);
        }

        assertThat(promises.to(Promises.UNNAMED, 0)).isPresent();
    }
}
