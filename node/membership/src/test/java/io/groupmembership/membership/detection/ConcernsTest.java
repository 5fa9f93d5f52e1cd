package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ConcernsTest {
    @Test
    void theMemberWhoseChangeIsOldestIsForgottenFirst() {
        Concerns concerns = new Concerns();
        concerns.add(1, 10);
        concerns.add(2, 11);
        Concerns later = new Concerns();
        later.add(1, 12);
        LongStream.range(3, 2 + Concerns.MAX_MEMBERS).forEach(incarnation -> later.add(incarnation, 13));

        later.moveTo(concerns);

        assertThat(LongStream.of(1, 2, 3).map(concerns::positionOf)).containsExactly(12L, Concerns.NONE, 13L);
        assertThat(later.positionOf(1)).isEqualTo(Concerns.NONE);
    }
}
