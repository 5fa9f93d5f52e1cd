package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.junit.jupiter.api.Test;

class LogSyncTimerTest {
    private long nowNanos;
    private final LogSyncTimer timer = new LogSyncTimer(() -> nowNanos);

    private long afterSync(long tookNanos) {
        Timekeeper.Context sync = timer.time();
        nowNanos += tookNanos;
        sync.stop();
        return timer.syncNanos();
    }

    @Test
    void aDiskCountsAsSlowAfterThreeSlowSyncsAndAsFastAfterOneFastSync() {
        assertThat(afterSync(900)).isZero();
        assertThat(afterSync(300)).isZero();
        assertThat(afterSync(400)).isEqualTo(300);
        assertThat(afterSync(1)).isEqualTo(1);
    }

    @Test
    void ratisReportsItsSyncsToTheTimer() {
        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), RaftGroupId.randomId());

        assertThat(new SegmentedRaftLogMetrics(member).getSyncTimer()).isSameAs(LogSyncTimer.INSTANCE);
    }
}
