package io.groupmembership.sidecar.rules.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The simulator checks that no shard has two owners. These tests check that shards move as soon as they may. */
class OwnershipTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LEASE = 12 * SECOND;
    private static final Grant ONE = new Grant(1, 7);
    private static final Grant TWO = new Grant(2, 7);

    private final Ownership ownership = new Ownership(0);
    private long position;

    private Ownership.Answer ask(String reader, long done, long now) {
        ownership.asks(reader, 9, done, now);
        return ownership.answer(reader, now + LEASE, now);
    }

    private void list(List<Grant> kept, List<Grant> recalled) {
        ownership.listed(new ShardList(++position, 4, 9, kept, recalled, null));
    }

    private List<Grant> released(long now) {
        return ownership.report(now).map(Ownership.Report::released).orElse(List.of());
    }

    @BeforeEach
    void aReaderHasTwoShards() {
        ask("a", 0, 0);
        list(List.of(ONE, TWO), List.of());
        assertThat(ask("a", 0, 0).shards()).containsExactly(ONE, TWO);
    }

    @Test
    void aRecalledShardIsReleasedOnceTheReaderIsDone() {
        long before = ask("a", 0, 0).version();
        list(List.of(ONE), List.of(TWO));
        ask("a", before + 1, 0);
        assertThat(released(0)).as("after a version that it was not told yet").isEmpty();

        Ownership.Answer without = ask("a", before, 0);
        assertThat(without.shards()).containsExactly(ONE);
        assertThat(released(0)).isEmpty();

        ask("a", without.version(), 0);
        assertThat(released(0)).containsExactly(TWO);
    }

    @Test
    void aSlowShardDoesNotHoldTheOthers() {
        long before = ask("a", 0, 0).version();
        list(List.of(), List.of(ONE, TWO));
        long without = ask("a", before, 0).version();

        ownership.confirmsAllBut("a", before, Set.of());
        ownership.confirmsAllBut("b", without, Set.of());
        assertThat(released(0)).as("after an older answer, and another reader").isEmpty();

        ownership.confirmsAllBut("a", without, Set.of(TWO.shard()));
        assertThat(released(0)).containsExactly(ONE);
    }

    @Test
    void aClosingReaderKeepsWhatItStopsItselfForAsLongAsItAsks() {
        list(List.of(ONE), List.of(TWO));
        for (long now = 0; now <= 3 * LEASE; now += SECOND) {
            ownership.closes("a", now);
            ownership.asks("a", 0, 0, now);
            ownership.prolong("a", now + LEASE, 0, now);
            assertThat(ownership.answer("a", now + LEASE, now).shards()).isEmpty();
        }

        assertThat(ownership.report(3 * LEASE)).contains(new Ownership.Report(0, List.of(TWO)));
        assertThat(released(4 * LEASE + SECOND)).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void withoutAnAcknowledgementItIsReleasedWhenItsLastPromiseEnds() {
        list(List.of(ONE), List.of(TWO));
        ask("a", 0, 5 * SECOND);

        assertThat(released(LEASE)).isEmpty();
        assertThat(released(LEASE + ownership.nanosUntilDue(LEASE))).containsExactly(TWO);
    }

    @Test
    void aRecallThatIsTakenBackStillEndsTheGrant() {
        list(List.of(), List.of(ONE, TWO));
        list(List.of(ONE, TWO), List.of());

        assertThat(ask("a", 0, 0).shards()).isEmpty();
    }

    @Test
    void theNextReaderWaitsUntilTheFirstHasFallenSilent() {
        assertThat(ask("b", 0, SECOND).shards()).isEmpty();
        assertThat(ownership.hasNews("b", 0, 2 * LEASE, LEASE)).isFalse();
        assertThat(ownership.hasNews("b", 0, 2 * LEASE, LEASE + SECOND)).isTrue();

        assertThat(ask("b", 0, LEASE + SECOND).shards()).isEmpty();
        assertThat(released(LEASE + SECOND)).containsExactly(ONE, TWO);
    }

    @Test
    void aLateRequestDoesNotBringBackAReaderThatHasLeft() {
        ownership.leaves("a", 0);
        ask("a", 0, 0);

        assertThat(ownership.report(0)).contains(new Ownership.Report(0, List.of(ONE, TWO)));
    }

    @Test
    void onlyARenewalThatMattersIsNews() {
        long version = ask("a", 0, 0).version();

        assertThat(ownership.hasNews("a", version, LEASE + SECOND, SECOND)).isFalse();
        assertThat(ownership.hasNews("a", version, LEASE + 5 * SECOND, 5 * SECOND))
                .isTrue();
    }
}
