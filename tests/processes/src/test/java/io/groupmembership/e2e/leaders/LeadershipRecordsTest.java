package io.groupmembership.e2e.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.leaders.LeadershipRecords.Belief;
import org.junit.jupiter.api.Test;

class LeadershipRecordsTest {
    private final LeadershipRecords beliefs = new LeadershipRecords();

    private Belief led(String memberId, long token, long fromNanos, long untilNanos) {
        Belief belief = new Belief(memberId, "lease", token, fromNanos, untilNanos);
        beliefs.add(belief);
        return belief;
    }

    @Test
    void leadersThatFollowEachOtherWithGrowingTokensAreAccepted() {
        led("a", 1, 0, 10);
        led("b", 2, 10, 20);
        led("a", 5, 30, 40);

        assertThat(beliefs.newViolations()).isEmpty();
        assertThat(beliefs.handovers()).isEqualTo(2);
    }

    @Test
    void aMemberMayHaveSeveralReadersAndLeadAgainAfterABreak() {
        led("a", 1, 0, 10);
        beliefs.add(new Belief("a", "plain reader", 1, 2, 15));
        led("a", 1, 20, 30);

        assertThat(beliefs.newViolations()).isEmpty();
        assertThat(beliefs.handovers()).isZero();
    }

    @Test
    void aBeliefThatLastsIntoTheNextLeadersTermIsReportedOnce() {
        Belief first = led("a", 1, 0, 10);
        led("b", 2, 12, 20);
        assertThat(beliefs.newViolations()).isEmpty();

        beliefs.add(first.until(13));

        assertThat(beliefs.newViolations()).singleElement().asString().startsWith("two leaders: a ");
        assertThat(beliefs.newViolations()).isEmpty();
    }

    @Test
    void aBeliefThatWasSeenOnceCountsOnlyIfItWasCertainlyWithinAnother() {
        led("a", 1, 0, 10);
        led("b", 2, 11, 9);
        assertThat(beliefs.newViolations()).isEmpty();

        led("b", 2, 6, 5);

        assertThat(beliefs.newViolations()).singleElement().asString().startsWith("two leaders");
    }

    @Test
    void aLaterLeaderWithASmallerTokenIsReported() {
        led("a", 7, 0, 10);
        led("b", 3, 20, 30);

        assertThat(beliefs.newViolations()).singleElement().asString().startsWith("a token was held after a larger");
    }

    @Test
    void aMemberThatReturnsToAnEarlierTokenIsReported() {
        led("a", 1, 0, 10);
        led("a", 2, 20, 30);
        led("a", 1, 40, 50);

        assertThat(beliefs.newViolations()).singleElement().asString().startsWith("a token was held after a larger");
    }

    @Test
    void twoMembersWithTheSameTokenAreReported() {
        led("a", 7, 0, 10);
        led("b", 7, 20, 30);

        assertThat(beliefs.newViolations()).singleElement().asString().startsWith("two members had the same token");
    }
}
