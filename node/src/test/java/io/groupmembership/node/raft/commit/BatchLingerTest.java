package io.groupmembership.node.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchLingerTest {
    private static final long MILLI = 1_000_000;

    @Test
    void oneOrTwoCallersNeverWait() {
        assertThat(BatchLinger.after(1, 0, 0, MILLI).remainingNanos(1, MILLI)).isZero();
        assertThat(BatchLinger.after(1, 1, 0, MILLI).remainingNanos(1, MILLI)).isZero();
        assertThat(BatchLinger.NONE.remainingNanos(1, -MILLI)).isZero();
    }

    @Test
    void theWaitEndsWhenAllCallersAreBack() {
        BatchLinger gathering = BatchLinger.after(5, 3, 0, 4 * MILLI);

        assertThat(gathering.remainingNanos(7, 4 * MILLI)).isPositive();
        assertThat(gathering.remainingNanos(8, 4 * MILLI)).isZero();
    }

    @Test
    void callersThatStayAwayCostHalfOfTheLastBatchsTime() {
        BatchLinger gathering = BatchLinger.after(5, 3, 0, 4 * MILLI).afterWriting(4 * MILLI);

        assertThat(gathering.remainingNanos(3, 4 * MILLI)).isEqualTo(2 * MILLI);
        assertThat(gathering.remainingNanos(3, 7 * MILLI)).isZero();
    }

    @Test
    void aBatchThatWaitedForAnElectionDelaysTheNextByTenMillisecondsAtMost() {
        assertThat(BatchLinger.after(5, 3, -2_000 * MILLI, 0).afterWriting(0).remainingNanos(3, 0))
                .isEqualTo(10 * MILLI);
    }

    @Test
    void aBusyNodeAlsoWaitsUntilItHasWrittenTheAnswersAndAsLongAgain() {
        BatchLinger gathering = BatchLinger.after(5, 3, -4 * MILLI, 0).afterWriting(6 * MILLI);

        assertThat(gathering.remainingNanos(3, 6 * MILLI)).isEqualTo((6 + 2) * MILLI);
    }

    @Test
    void slowAnswersDelayABatchByFiftyMillisecondsAtMost() {
        BatchLinger writing = BatchLinger.after(5, 3, -4 * MILLI, 0);

        assertThat(writing.remainingNanos(3, 0)).isEqualTo(50 * MILLI);
        assertThat(writing.afterWriting(40 * MILLI).remainingNanos(3, 40 * MILLI))
                .isEqualTo(10 * MILLI);
    }

    @Test
    void aFullBatchDoesNotWait() {
        assertThat(BatchLinger.after(900, 900, 0, MILLI).remainingNanos(GroupCommit.MAX_REQUESTS, MILLI))
                .isZero();
    }
}
