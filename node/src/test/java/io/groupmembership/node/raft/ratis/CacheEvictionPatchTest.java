package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.raft.TestCluster;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Raft server, whose threads the test orders with the fair lock of the log. */
class CacheEvictionPatchTest {
    private static final String NODE = "node-1";

    /** Each term has a segment. A node that starts caches only the last two. */
    private static final int TERMS = 6;

    @TempDir
    private Path directory;

    @Test
    void aNodeStopsEvenIfItsCacheOverflowsJustThen() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            for (int term = 1; term < TERMS; term++) {
                cluster.stop(cluster.leader());
                cluster.start(NODE);
            }
            var division = cluster.node(cluster.leader()).division().orElseThrow();
            SegmentedRaftLog log = (SegmentedRaftLog) division.getRaftLog();
            Thread evictor = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(division.getMemberId() + "-cacheEviction"))
                    .findFirst()
                    .orElseThrow();

            CompletableFuture<Void> stopped;
            try (var _ = log.readLock()) {
                stopped = CompletableFuture.runAsync(
                        () -> cluster.stop(NODE), Thread.ofPlatform().daemon()::start);
                await("the log waits to close")
                        .atMost(TestCluster.TIMEOUT)
                        .until(() -> Thread.getAllStackTraces().keySet().stream()
                                .anyMatch(thread -> waitsIn(thread, "close")));
                for (long index = 0; index < log.getNextIndex(); index++) {
                    assertThat(log.get(index)).isNotNull();
                }
                await("the eviction has ended, or waits behind the close")
                        .atMost(TestCluster.TIMEOUT)
                        .until(() -> !evictor.isAlive() || waitsIn(evictor, "checkAndEvictCache"));
            }

            assertThat(stopped).succeedsWithin(TestCluster.TIMEOUT);
        }
    }

    private static boolean waitsIn(Thread thread, String method) {
        Stream<StackTraceElement> frames = Arrays.stream(thread.getStackTrace());
        return thread.getState() == Thread.State.WAITING
                && frames.anyMatch(frame -> frame.getClassName().equals(SegmentedRaftLog.class.getName())
                        && frame.getMethodName().equals(method));
    }
}
