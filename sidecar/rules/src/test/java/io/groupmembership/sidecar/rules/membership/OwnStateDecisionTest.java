package io.groupmembership.sidecar.rules.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OwnStateDecisionTest {
    private static final long OWN = 17;
    private static final long KNOWN = 5;

    private static OwnStateDecision present(long view) {
        return OwnStateDecision.of(
                new OwnState(
                        view,
                        OWN,
                        null,
                        false,
                        false,
                        true,
                        OWN,
                        false,
                        false,
                        false,
                        false,
                        null,
                        ShardList.NONE,
                        false,
                        false),
                OWN,
                KNOWN);
    }

    private static OwnStateDecision absent(long view, long successor, @Nullable String reason) {
        return OwnStateDecision.of(OwnState.absent(view, successor, reason, null), OWN, KNOWN);
    }

    @Test
    void theOwnIncarnationIsGoneWheneverAnEventGivesAReason() {
        assertThat(absent(6, 0, "crashed")).isEqualTo(new OwnStateDecision.Gone("crashed"));
        assertThat(absent(9, 0, "replaced")).isEqualTo(new OwnStateDecision.Gone("replaced"));
        assertThat(absent(2, 0, "evicted")).isEqualTo(new OwnStateDecision.Gone("evicted"));
    }

    @Test
    void aStateOfTheKnownOrALaterViewIsApplied() {
        assertThat(List.of(present(5), present(90))).containsOnly(new OwnStateDecision.Present(ShardList.NONE));
    }

    @Test
    void aNewerViewWithoutTheMemberRemovesIt() {
        assertThat(List.of(absent(6, 0, null), absent(6, 3, null)))
                .containsOnly(new OwnStateDecision.Gone(OwnStateDecision.MISSING));
    }

    @Test
    void aNodeThatLagsBehindProvesNothing() {
        assertThat(List.of(absent(5, 0, null), present(4), absent(4, 3, null)))
                .containsOnly(new OwnStateDecision.Outdated());
    }

    @Test
    void aGreaterIncarnationUnderTheSameNameHasReplacedTheMember() {
        assertThat(absent(6, 18, null)).isEqualTo(new OwnStateDecision.Gone("replaced"));
    }
}
