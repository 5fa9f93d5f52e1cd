package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.Limits;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RestoreLeaseWaitTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Command TWO_MINUTES = new Command.PutPolicy(PAYMENTS, new GroupPolicy(20_000, 6, 10));
    private static final Command SHORT = new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT);
    private static final Command LONGEST = new Command.PutPolicy(PAYMENTS, new GroupPolicy(60_000, 10, 10));

    private final TestCluster old = TestCluster.withNodes(3);

    private static TestCluster restore(TestCluster from) {
        MembershipState backup = from.state();
        long epoch = backup.recoveryEpoch() + 1;
        return new TestCluster(BackupRestore.of(backup, epoch % 2 == 0 ? TestCluster.ID : new UUID(7, 7), epoch, 0));
    }

    /** On a node that has just started. */
    private static long secondsLeft(TestCluster cluster) {
        return new RestoreLeaseWait(0).remainingNanos(cluster.state(), 0) / SECOND;
    }

    private static void finishWait(TestCluster cluster) {
        assertThat(cluster.apply(new RestoreLeaseWait(0)
                        .endCommand(cluster.state(), secondsLeft(cluster) * SECOND)
                        .orElseThrow()))
                .isNotInstanceOf(Result.Refused.class);
    }

    @Test
    void laterPoliciesMakeItNeitherShorterNorLonger() {
        old.apply(TWO_MINUTES);
        TestCluster restored = restore(old);

        restored.apply(SHORT);
        assertThat(secondsLeft(restored)).isEqualTo(120);
        restored.apply(LONGEST);
        assertThat(secondsLeft(restored)).isEqualTo(120);
        restored.apply(new Command.DeleteGroup(PAYMENTS));
        assertThat(secondsLeft(restored)).isEqualTo(120);
    }

    @Test
    void itCoversALeaseThatAMemberOfTheBackupHasFromAnEarlierPolicy() {
        old.apply(TWO_MINUTES);
        old.in(PAYMENTS, agent("a", 1));
        old.apply(SHORT);

        assertThat(secondsLeft(restore(old))).isEqualTo(120);
    }

    @Test
    void itsEndIsRecordedOnceItIsOverAndNeedsNoFormatLevel() {
        TestCluster restored = restore(old);
        assertThat(new RestoreLeaseWait(0).endCommand(restored.state(), 15 * SECOND - 1))
                .isEmpty();

        finishWait(restored);
        restored.apply(LONGEST);

        assertThat(secondsLeft(restored)).isZero();
        assertThat(new RestoreLeaseWait(0).endCommand(restored.state(), 0)).isEmpty();
        assertThat(restored.state().level()).isEqualTo(FormatLevel.LEVEL_1);
        assertThat(restored.state().keyCount()).isZero();
    }

    @Test
    void itEndsInAFullStoreToo() {
        byte[] value = new byte[Limits.VALUE_BYTES - 64 - "default/000".length()];
        for (int key = 0; key < 256; key++) {
            old.apply(new Command.KvPut("default/%03d".formatted(key), value, new KvCondition.Always()));
        }
        assertThat(old.state().store().bytes()).isEqualTo(Limits.STORE_BYTES);
        TestCluster restored = restore(old);

        finishWait(restored);

        assertThat(RestoreLeaseWait.hasEnded(restored.state())).isTrue();
    }

    @Test
    void aBackupDuringTheWaitPassesItOnAndALaterOneDoesNot() {
        old.apply(TWO_MINUTES);
        TestCluster restored = restore(old);
        restored.apply(SHORT);

        TestCluster again = restore(restored);
        again.restart();
        assertThat(secondsLeft(again)).isEqualTo(120);

        finishWait(again);
        assertThat(secondsLeft(restore(again))).isEqualTo(15);
    }

    @Test
    void aClusterThatAnOlderReleaseRestoredWaitsOnceMoreUnlessAMemberHasALease() {
        old.apply(TWO_MINUTES);
        TestCluster restored = restore(old);
        restored.apply(new Command.KvDelete("_restore/wait", new KvCondition.Always()));
        restored.apply(new Command.KvDelete("_restore/end", new KvCondition.Always()));
        RestoreLeaseWait running = new RestoreLeaseWait(0);
        assertThat(running.remainingNanos(restored.state(), 0)).isEqualTo(120 * SECOND);
        restored.apply(SHORT);
        assertThat(running.remainingNanos(restored.state(), 0)).isEqualTo(120 * SECOND);

        restored.in(PAYMENTS, agent("a", 1));
        assertThat(secondsLeft(restored)).isZero();
        finishWait(restored);
        restored.apply(restored.leaving(PAYMENTS, "a"));
        assertThat(secondsLeft(restored)).isZero();
    }
}
