package io.groupmembership.node.raft;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/** Holds back a log's flushes, until it is closed. */
public final class HeldFlushes implements AutoCloseable {
    private final CompletableFuture<Boolean> released =
            new CompletableFuture<Boolean>().completeOnTimeout(true, 2, TimeUnit.MINUTES);
    private volatile boolean isHolding;

    public HeldFlushes(RaftServer.Division division) throws ReflectiveOperationException {
        LogWriterProbe.beforeFlush(division, _ -> {
            isHolding = true;
            released.join();
        });
    }

    public void awaitOne() {
        await("a flush").atMost(TestCluster.TIMEOUT).until(() -> isHolding);
    }

    public void release() {
        released.complete(true);
    }

    @Override
    public void close() {
        release();
    }
}
