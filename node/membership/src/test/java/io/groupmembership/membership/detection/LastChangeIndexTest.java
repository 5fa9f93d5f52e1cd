package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LastChangeIndexTest {
    @Test
    void theMemberWhoseChangeIsOldestIsForgottenFirst() {
        LastChangeIndex concerns = new LastChangeIndex();
        concerns.add(1, 10);
        concerns.add(2, 11);
        LastChangeIndex later = new LastChangeIndex();
        later.add(1, 12);
        LongStream.range(3, 2 + LastChangeIndex.MAX_MEMBERS).forEach(incarnation -> later.add(incarnation, 13));

        later.drainTo(concerns);

        assertThat(LongStream.of(1, 2, 3).map(concerns::positionOf)).containsExactly(12L, LastChangeIndex.NONE, 13L);
        assertThat(later.positionOf(1)).isEqualTo(LastChangeIndex.NONE);
    }
}
