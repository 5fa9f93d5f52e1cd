package io.groupmembership.node.http.connection;

import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.http.memory.SlowClients;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import java.util.OptionalLong;

/**
 * Holds what was written to one connection, and passes it on in slices, each when the socket has taken the last one.
 * Netty and TLS copy all that they get, so a thousand slow readers of one large answer would cost a thousand copies.
 * Between slices, other connections get their turn. Used only on the connection's event loop.
 */
final class OutboundQueue extends ChannelDuplexHandler {
    /** A slice is one TLS record. */
    private static final int SLICE_BYTES = 16 * 1024;

    /** The estimated overhead of the objects around each queued buffer. */
    private static final int WRITE_BYTES = 256;

    /** The kernel's buffer of a connection that has had much to send. A distant client gets this much per round trip. */
    private static final int LARGE_SOCKET_BYTES = 512 * 1024;

    private final Channel channel;
    private final Quota sockets;
    private final SlowClients slowClients;
    private final boolean encrypted;
    private final CoalescingBufferQueue queue;

    private long ownBytes;
    private int sharedWrites;
    private boolean sending;
    private boolean flushScheduled;
    private boolean progressed;
    private boolean reported;
    private boolean hasLargeSocket;

    /** When the socket last took bytes, if more are waiting. */
    private volatile OptionalLong stalledSinceNanos = OptionalLong.empty();

    OutboundQueue(Channel channel, SlowClients slowClients, Quota sockets, boolean encrypted) {
        this.sockets = sockets;
        this.channel = channel;
        this.slowClients = slowClients;
        this.encrypted = encrypted;
        // streams learn from the channel's writability that their client is slow
        this.queue = new CoalescingBufferQueue(channel, 4, true);
        setSocketBytes(HttpMemory.SOCKET_BYTES);
    }

    /** Without a limit, the kernel keeps megabytes for each client that has stopped reading. */
    private void setSocketBytes(int bytes) {
        try {
            // Linux doubles the value
            channel.config().setOption(ChannelOption.SO_SNDBUF, bytes / 2);
        } catch (ChannelException e) {
            SlowClients.abort(channel);
        }
    }

    private void enlargeSocketIfNeeded() {
        if (!hasLargeSocket
                && queue.readableBytes() > 2 * HttpMemory.SOCKET_BYTES
                && sockets.tryAcquire(LARGE_SOCKET_BYTES)) {
            hasLargeSocket = true;
            var _ = channel.closeFuture().addListener(_ -> sockets.release(LARGE_SOCKET_BYTES));
            setSocketBytes(LARGE_SOCKET_BYTES);
        }
    }

    /** Returns for how long the client has read nothing although bytes wait for it, or 0. Any thread may ask. */
    long stalledNanos(long nowNanos) {
        return nowNanos - stalledSinceNanos.orElse(nowNanos);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        int shared = SharedBuffers.owns(bytes) ? 1 : 0;
        long own = WRITE_BYTES + (shared == 1 ? 0L : bytes.readableBytes());
        ownBytes += own;
        sharedWrites += shared;
        queue.add(direct(bytes), promise.unvoid().addListener(_ -> {
            ownBytes -= own;
            sharedWrites -= shared;
        }));
        enlargeSocketIfNeeded();
    }

    /** Copies heap bytes to direct memory. The socket needs that copy anyway, and making it now frees the heap. */
    private ByteBuf direct(ByteBuf bytes) {
        if (bytes.isDirect()) {
            return bytes;
        }
        try {
            return channel.alloc().directBuffer(bytes.readableBytes()).writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!sending && !queue.isEmpty()) {
            // set first: taking a slice may wake a stream, which then writes
            sending = true;
            ChannelPromise taken = context.newPromise();
            ByteBuf slice = queue.remove(SLICE_BYTES, taken);
            var _ = context.writeAndFlush(slice, taken.addListener(_ -> onSliceSent(context, taken)));
        }
        report();
    }

    private void onSliceSent(ChannelHandlerContext context, ChannelPromise taken) {
        if (!taken.isSuccess()) {
            queue.releaseAndFailAll(taken.cause());
            var _ = context.close();
        }
        sending = false;
        progressed = true;
        report();
        if (!queue.isEmpty() && !flushScheduled) {
            flushScheduled = true;
            context.executor().execute(() -> {
                flushScheduled = false;
                flush(context);
            });
        }
    }

    private void report() {
        boolean waits = sending || !queue.isEmpty();
        if (waits) {
            slowClients.recordBacklog(
                    channel, ownBytes + (sending && encrypted ? SLICE_BYTES : 0), sharedWrites > 0, progressed);
        } else if (reported) {
            slowClients.forget(channel);
        }
        if (progressed || waits != reported) {
            stalledSinceNanos = waits ? OptionalLong.of(System.nanoTime()) : OptionalLong.empty();
        }
        reported = waits;
        progressed = false;
    }

    /** Fails the writes that were never flushed. All others fail together with the slice in flight. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        context.fireChannelInactive();
        flush(context);
    }
}
