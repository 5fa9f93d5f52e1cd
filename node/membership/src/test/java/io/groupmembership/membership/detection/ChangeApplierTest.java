package io.groupmembership.membership.detection;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.protocol.lease.GrantedLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order in which changes that arrive together reach the monitor. */
class ChangeApplierTest implements NodeMonitor.LeaseFactory {
    private static final long NOW = Duration.ofHours(1).toNanos();
    private static final GroupPolicy LONG = new GroupPolicy(50_000, 3, 1_000);
    private static final GroupPolicy SHORT = new GroupPolicy(5_000, 3, 1_000);

    private final NodeMonitor monitor =
            new NodeMonitor("node-1", ClusterTiming.DEFAULT, this, new MonitorTranscript(), _ -> 0);
    private final ChangeApplier applier = new ChangeApplier(monitor, new PingViewNumbers(), new LastChangeIndex());
    private final PendingChanges pending = new PendingChanges();
    private Duration awaitedLease = Duration.ZERO;

    @Test
    void aTakeoverWaitsForTheLeaseOfAPolicyThatWasJustShortened() {
        monitor.reconcile(List.of(), 0);
        pending.onPolicyChanged(PAYMENTS, SHORT);
        pending.monitor(
                MonitorTranscript.member(1, 2, 0, Math.toIntExact(LONG.leaseMillis()), SHORT, Optional.empty()));

        applier.apply(pending, 10, () -> NOW);

        assertThat(awaitedLease).isEqualTo(Duration.ofSeconds(150));
    }

    @Test
    void aMemberThatWasAssignedJustBeforeANewPolicyGetsIt() {
        pending.monitor(MonitorTranscript.member(1, 1, 0, LONG));
        pending.onPolicyChanged(PAYMENTS, SHORT);

        applier.apply(pending, 10, () -> NOW);

        assertThat(monitor.monitors()).map(MemberMonitor::policy).containsExactly(SHORT);
    }

    @Test
    void theNodesLeaseStartsOnlyAfterAllEarlierChanges() {
        monitor.onBeatSent(7, NOW);
        pending.forget(1);
        pending.forget(2);
        pending.onBeatApplied(7);

        applier.apply(pending, 1, () -> NOW);
        assertThat(monitor.isLeaseHeld(NOW)).isFalse();

        applier.apply(pending, 1, () -> NOW);
        assertThat(monitor.isLeaseHeld(NOW)).isTrue();
    }

    @Test
    void aPolicyReachesALargeGroupInPortionsAndBeforeTheNodesLease() {
        IntStream.rangeClosed(1, 100).forEach(number -> pending.monitor(MonitorTranscript.member(number, 1, 0, LONG)));
        applier.apply(pending, 1_000, () -> NOW);
        pending.forget(1);
        pending.forget(50);
        pending.forget(100);
        monitor.onBeatSent(7, NOW);
        pending.onPolicyChanged(PAYMENTS, SHORT);
        pending.onBeatApplied(7);

        applier.apply(pending, 10, () -> NOW);

        assertThat(monitor.monitors())
                .filteredOn(one -> one.policy().equals(SHORT))
                .hasSizeBetween(1, 10);
        assertThat(monitor.isLeaseHeld(NOW)).isFalse();

        applier.apply(pending, 1_000, () -> NOW);

        assertThat(monitor.monitors()).map(MemberMonitor::policy).hasSize(97).containsOnly(SHORT);
        assertThat(monitor.isLeaseHeld(NOW)).isTrue();
    }

    @Test
    void thePolicyOfAnEmptyGroupTakesOneStepWhateverElseIsMonitored() {
        IntStream.rangeClosed(1, 100).forEach(number -> pending.monitor(MonitorTranscript.member(number, 1, 0, LONG)));
        applier.apply(pending, 1_000, () -> NOW);
        pending.onPolicyChanged(TestCluster.ORDERS, SHORT);

        assertThat(applier.apply(pending, 1, () -> NOW)).isFalse();
    }

    @Test
    void fingerprintsAndViewsComeInPortionsToo() {
        IntStream.rangeClosed(1, 6).forEach(number -> pending.onFingerprintChanged(number, 5));
        IntStream.rangeClosed(1, 6).forEach(number -> pending.onViewChanged(new GroupKey("b", "g" + number), 2));

        assertThat(applier.apply(pending, 10, () -> NOW)).isTrue();
        assertThat(applier.apply(pending, 10, () -> NOW)).isFalse();
    }

    @Override
    public GrantedLease takenOver(long nowNanos, long longestNanos, ClusterTiming timing) {
        awaitedLease = Duration.ofNanos(longestNanos);
        return NodeMonitor.LeaseFactory.super.takenOver(nowNanos, longestNanos, timing);
    }
}
