package io.groupmembership.node.http.connection;

import com.sun.management.OperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Delays new TLS connections until the {@link HandshakeQueue} lets their handshakes start.
 *
 * <p>Its own thread reads each ClientHello first, without blocking, so a client that is silent, slow or gone costs no
 * handshake. The thread also detects that the node is short of CPU, because it then wakes up late.
 */
final class HandshakeGate implements AutoCloseable {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long TICK_MILLIS = 20;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
    private static final long LATE_NANOS = 3 * TICK_NANOS;

    /** Without connections, the thread stops ticking after this time. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The size of the buffer for a ClientHello. An agent's fits; the rest of a larger one stays in the socket. */
    private static final int HELLO_BYTES = 2 * 1024;

    /** The header of a record has its type, a version and its length. */
    private static final int RECORD_HEADER_BYTES = 5;

    private static final byte HANDSHAKE_RECORD = 22;

    /** Begins the handshake of a connection. */
    interface HandshakeStarter {
        /**
         * Starts the handshake without blocking. Completes when these bytes are processed, or the connection is closed.
         */
        CompletableFuture<?> start(byte[] hello);
    }

    private static final class PendingConnection {
        private final Channel channel;
        private final SocketChannel socket;
        private final HandshakeStarter starter;
        private final long sinceNanos = System.nanoTime();
        private final ByteBuffer hello = ByteBuffer.allocate(HELLO_BYTES);
        private boolean isQueued;

        PendingConnection(Channel channel, HandshakeStarter starter) {
            this.channel = channel;
            this.socket =
                    (SocketChannel) ((AbstractNioChannel) channel).unsafe().ch();
            this.starter = starter;
        }

        /** Whether the first TLS record has arrived, as far as it fits. Anything other than TLS is refused later. */
        boolean isComplete() {
            int received = hello.position();
            int expected = RECORD_HEADER_BYTES + Short.toUnsignedInt(hello.getShort(RECORD_HEADER_BYTES - Short.BYTES));
            return received > 0 && (hello.get(0) != HANDSHAKE_RECORD || received >= Math.min(expected, HELLO_BYTES));
        }

        byte[] received() {
            return Arrays.copyOf(hello.array(), hello.position());
        }
    }

    private final int capacity;
    private final BooleanSupplier isRenewalLate;
    private final BlockingQueue<PendingConnection> arrivals;
    private final Selector selector = Selector.open();
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final SequencedSet<PendingConnection> byAge = new LinkedHashSet<>();
    private final HandshakeQueue<PendingConnection> queue = new HandshakeQueue<>(System.nanoTime());
    private final AtomicInteger running = new AtomicInteger();
    private volatile int waiting;
    private volatile boolean closed;

    /**
     * Starts the gate's thread.
     *
     * @param capacity how many connections may wait; beyond that, an old one is closed
     * @param isRenewalLate whether the node is late in renewing its own lease; it must not block
     */
    HandshakeGate(int capacity, BooleanSupplier isRenewalLate) throws IOException {
        this.isRenewalLate = isRenewalLate;
        this.capacity = capacity;
        arrivals = new ArrayBlockingQueue<>(capacity);
        Thread.ofPlatform().name("handshake-gate").daemon().start(this::run);
    }

    /**
     * Makes a connection wait for its turn.
     *
     * @param channel an accepted channel that is not registered with an event loop yet
     */
    void enqueue(Channel channel, HandshakeStarter starter) {
        if (!arrivals.offer(new PendingConnection(channel, starter))) {
            channel.unsafe().closeForcibly();
        }
        selector.wakeup();
    }

    int waiting() {
        return waiting;
    }

    private void run() {
        long passNanos = System.nanoTime();
        long busyNanos = passNanos;
        try (selector) {
            while (!closed) {
                boolean ticks = passNanos - busyNanos < QUIET_NANOS;
                selector.select(this::read, ticks ? TICK_MILLIS : 0);
                long nowNanos = System.nanoTime();

                if (ticks && nowNanos - passNanos > LATE_NANOS) {
                    queue.onCpuStarved(nowNanos);
                } else if (nowNanos / TICK_NANOS != passNanos / TICK_NANOS) {
                    queue.onCpuAvailable(nowNanos);
                }
                passNanos = nowNanos;
                takeArrivals();
                while (!byAge.isEmpty() && nowNanos - byAge.getFirst().sinceNanos > MAX_WAIT_NANOS) {
                    drop(byAge.getFirst());
                }
                busyNanos = byAge.isEmpty() ? busyNanos : nowNanos;
                admit(nowNanos);
            }
            List.copyOf(byAge).forEach(this::drop);
        } catch (IOException e) {
            // this ends the node, which could no longer accept any client
            throw new UncheckedIOException(e);
        }
    }

    private void takeArrivals() throws IOException {
        List<PendingConnection> arrived = new ArrayList<>();
        arrivals.drainTo(arrived);
        for (PendingConnection one : arrived) {
            if (byAge.size() == capacity) {
                boolean mostAreSilent = queue.size() <= capacity / 2;
                drop(
                        mostAreSilent
                                ? byAge.stream()
                                        .filter(old -> !old.isQueued)
                                        .findFirst()
                                        .orElseThrow()
                                : queue.oldestOfLongestQueue());
            }
            byAge.add(one);
            read(one.socket.register(selector, SelectionKey.OP_READ, one));
        }
    }

    private void read(SelectionKey key) {
        PendingConnection one = (PendingConnection) key.attachment();
        int count;
        try {
            do {
                count = one.socket.read(one.hello);
            } while (count > 0);
        } catch (IOException _) {
            count = -1;
        }
        if (count < 0) {
            drop(one);
        } else if (one.isComplete() && !one.isQueued) {
            one.isQueued = true;
            queue.add(one, one.received());
        }
        if (!one.hello.hasRemaining()) {
            key.cancel();
        }
    }

    private void admit(long nowNanos) {
        while (queue.size() > 0) {
            Optional<PendingConnection> next =
                    queue.next(running.get(), nowNanos, system.getProcessCpuTime(), isRenewalLate.getAsBoolean());
            if (next.isEmpty()) {
                break;
            }
            PendingConnection one = next.get();
            byAge.remove(one);
            Optional.ofNullable(one.socket.keyFor(selector)).ifPresent(SelectionKey::cancel);
            running.incrementAndGet();
            var _ = one.starter.start(one.received()).whenComplete((_, _) -> {
                running.decrementAndGet();
                selector.wakeup();
            });
        }
        waiting = queue.size();
    }

    private void drop(PendingConnection one) {
        byAge.remove(one);
        queue.remove(one);
        one.channel.unsafe().closeForcibly();
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }
}
