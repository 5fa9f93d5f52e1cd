package io.groupmembership.sidecar.rules.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private static final long LEASE_END = 10_000_000_000L;

    private final Candidacy candidacy = new Candidacy(17, new Promises());

    /** Leads with this token, is drained, and returns the reader's receipt. */
    private long term(long token) {
        candidacy.listed(false, token);
        candidacy.saw(token, true);
        candidacy.promise("app", LEASE_END, 0);
        assertThat(candidacy.toAcknowledge("app", 0)).isEmpty();
        candidacy.listed(true, token);
        return candidacy.toAcknowledge("app", 0).orElseThrow();
    }

    @Test
    void aLateReceiptDoesNotEndALaterTermWithinTheSameLease() {
        long first = term(17);
        assertThat(candidacy.acknowledged("app", first, 0)).isTrue();
        assertThat(candidacy.next(0)).isEqualTo(new Step.GiveUp(17));
        long second = term(20);

        assertThat(candidacy.acknowledged("app", first, 0)).isFalse();
        assertThat(candidacy.next(0)).isInstanceOf(Step.Wait.class);

        assertThat(candidacy.acknowledged("app", second, 0)).isTrue();
        assertThat(candidacy.next(0)).isEqualTo(new Step.GiveUp(20));
    }

    @Test
    void aMemberAsksForATokenOnlyOnceItIsNoLongerHeldBack() {
        candidacy.listed(true, 0);
        assertThat(candidacy.next(0)).isEqualTo(new Step.Nothing());

        candidacy.listed(false, 0);

        assertThat(candidacy.next(0)).isEqualTo(new Step.AskForToken());
    }

    @Test
    void aMemberThatDoesNotLeadGivesNothingUpWhenItStepsDown() {
        candidacy.saw(3, false);

        candidacy.stepDown();

        assertThat(candidacy.next(0)).isEqualTo(new Step.Nothing());
    }
}
