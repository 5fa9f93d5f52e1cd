package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the watches follow the state: by what is assigned, and by a snapshot as a whole. */
class ReconciliationTest {
    private final MonitorTranscript node = new MonitorTranscript();

    private static MonitoredMember member(int number, int epoch) {
        return MonitorTranscript.member(number, epoch, 0, MonitorTranscript.POLICY);
    }

    private static List<MonitoredMember> membersOf(int epoch) {
        return epoch == 0 ? List.of() : List.of(member(1, epoch));
    }

    private static List<Integer> epochs(List<MemberMonitor> watches) {
        return watches.stream().map(MemberMonitor::epoch).toList();
    }

    /** Epoch 0 is: not watched, or not in the snapshot as this node's. */
    @ParameterizedTest
    @CsvSource({"3, 3, false, false", "3, 0, false, true", "0, 3, true, false", "3, 4, true, true", "0, 0, false, false"
    })
    void aSnapshotKeepsStopsOrStartsTheMonitoringOfAMember(
            int watchedEpoch, int snapshotEpoch, boolean begins, boolean ends) {
        // given
        membersOf(watchedEpoch).forEach(node::startMonitoring);
        MemberMonitor before = node.monitor.find(1);

        // when
        node.monitor.reconcile(membersOf(snapshotEpoch), node.nowNanos());

        // then
        MemberMonitor now = node.monitor.find(1);
        assertThat(now != null && !now.equals(before)).isEqualTo(begins);
        assertThat(before != null && !before.equals(now)).isEqualTo(ends);
        assertThat(epochs(List.copyOf(node.monitor.monitors())))
                .isEqualTo(snapshotEpoch == 0 ? List.of() : List.of(snapshotEpoch));
    }

    /** Between the join and the snapshot, others may have had the member under this very epoch's predecessor. */
    @Test
    void aMemberLearnedFromASnapshotGetsTheTakeoverWaitEvenInItsFirstEpoch() {
        // when
        node.monitor.reconcile(List.of(member(1, 1)), node.nowNanos());
        node.runUntil(19_800);

        // then
        assertThat(node.times("suspect m-1 CRASHED")).containsExactly(19_800L);
    }

    @Test
    void aRetainedMemberGetsThePolicyAndTheRevocationOfTheSnapshot() {
        // given
        node.startMonitoring(member(1, 1));
        node.startMonitoring(member(2, 1));
        node.runUntil(0);
        GroupPolicy policy = new GroupPolicy(10_000, 2, 1_000);

        // when
        node.monitor.reconcile(
                List.of(MonitorTranscript.member(1, 1, 0, policy), MonitorTranscript.revoked(2, LeaveReason.EVICTED)),
                node.nowNanos());
        node.runUntil(15_000);

        // then
        assertThat(node.monitorOf(1).policy()).isEqualTo(policy);
        assertThat(node.times("suspect m-2 EVICTED")).containsExactly(15_000L);
        assertThat(node.all("suspect m-1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 3, false", "3, 3, 3, false", "3, 4, 4, true"})
    void onlyALaterEpochRestartsTheMonitoring(int watchedEpoch, int assignedEpoch, int epoch, boolean begins) {
        // given
        node.startMonitoring(member(1, watchedEpoch));

        // when
        boolean begun = node.monitor
                .onAssigned(member(1, assignedEpoch), node.nowNanos())
                .isPresent();

        // then
        assertThat(begun).isEqualTo(begins);
        assertThat(node.monitorOf(1).epoch()).isEqualTo(epoch);
        assertThat(node.monitor.monitors()).hasSize(1);
    }

    @Test
    void aRemovedMemberIsNeitherPingedNorCountedAsMissing() {
        // given
        node.startMonitoringSilent(member(1, 1));
        node.runUntil(6_000);
        assertThat(node.monitor.missingByGroup()).containsValue(1);
        node.forgetLines();

        // when
        node.monitor.stopMonitoring(1);
        node.runUntil(30_000);

        // then
        assertThat(node.all("")).isEmpty();
        assertThat(node.monitor.missingByGroup()).isEmpty();
        node.monitor.stopMonitoring(1);
        assertThat(node.monitor.monitors()).isEmpty();
    }
}
