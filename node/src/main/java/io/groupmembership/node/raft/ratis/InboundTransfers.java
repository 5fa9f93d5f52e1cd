package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;

/** Notices that a large entry, write or snapshot is arriving, before Ratis sees the whole message. */
final class InboundTransfers extends ServerStreamTracer.Factory {
    /** A large message arrives in HTTP/2 frames of up to 16 KiB. Heartbeats are much smaller than this. */
    private static final int LARGE_BYTES = 4_096;

    private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

    private volatile long activeUntilNanos = System.nanoTime();

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new ServerStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                if (bytes >= LARGE_BYTES) {
                    activeUntilNanos = System.nanoTime() + RECENT_NANOS;
                }
            }
        };
    }

    boolean isActive() {
        return activeUntilNanos - System.nanoTime() > 0;
    }
}
