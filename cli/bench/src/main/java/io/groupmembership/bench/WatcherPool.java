package io.groupmembership.bench;

import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.server.ServerOptions;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many watchers of one group, spread over all servers. Without TLS, one thread handles them with a selector; with TLS,
 * each has its own virtual thread. Records when each of them receives the next event.
 */
final class WatcherPool implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration NO_TIMEOUT = Duration.ZERO;

    private final Selector selector = Selector.open();
    private final Queue<Socket> encrypted = new ConcurrentLinkedQueue<>();
    private final ByteBuffer input = ByteBuffer.allocate(64 * 1024);
    private final AtomicInteger arrived = new AtomicInteger();

    /** Counts the watchers whose stream ended or was refused. */
    private final AtomicInteger broken = new AtomicInteger();

    private final long[] arrivalNanos;
    private volatile boolean closed;

    private WatcherPool(int watchers) throws IOException {
        arrivalNanos = new long[watchers];
    }

    /** Connects the watchers. Each first gets the group's current view, as one event. */
    static WatcherPool open(ServerOptions.Target target, BenchGroup group, int watchers) throws IOException {
        WatcherPool fan = new WatcherPool(watchers);
        List<URI> servers = target.servers();
        try {
            for (int i = 0; i < watchers; i++) {
                URI server = servers.get(i % servers.size());
                byte[] request = group.watch(server).bytes();
                if (Connector.isTls(server)) {
                    fan.connect(target.connector().socket(server, CONNECT_TIMEOUT, NO_TIMEOUT), request);
                } else {
                    fan.connect(server, request);
                }
            }
        } catch (IOException e) {
            fan.close();
            throw e;
        }
        Thread.ofPlatform().daemon().name("watchers").start(fan::follow);
        return fan;
    }

    private void connect(URI server, byte[] request) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(new InetSocketAddress(server.getHost(), server.getPort()), (int)
                    CONNECT_TIMEOUT.toMillis());
            channel.write(ByteBuffer.wrap(request));
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ, new ResponseParser(new EventIdParser(_ -> onEvent())));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void connect(Socket socket, byte[] request) throws IOException {
        encrypted.add(socket);
        socket.getOutputStream().write(request);
        ResponseParser parser = new ResponseParser(new EventIdParser(_ -> onEvent()));
        Thread.ofVirtual().start(() -> {
            byte[] bytes = new byte[8 * 1024];
            try (socket) {
                InputStream in = socket.getInputStream();
                int count = in.read(bytes);
                while (count >= 0 && !(parser.hasHead() && parser.status() != 200)) {
                    parser.feed(bytes, 0, count);
                    count = in.read(bytes);
                }
            } catch (IOException e) {
                // the watcher counts as broken
            }
            broken.incrementAndGet();
        });
    }

    private synchronized void onEvent() {
        int i = arrived.get();
        if (i < arrivalNanos.length) {
            arrivalNanos[i] = System.nanoTime();
            arrived.setRelease(i + 1);
        }
    }

    private void follow() {
        try {
            while (!closed) {
                selector.select(this::read);
            }
        } catch (IOException | java.nio.channels.ClosedSelectorException e) {
            // closing ends the thread
        }
    }

    private void read(SelectionKey key) {
        try {
            ResponseParser parser = (ResponseParser) key.attachment();
            SocketChannel channel = (SocketChannel) key.channel();
            input.clear();
            int count = channel.read(input);
            if (count > 0) {
                parser.feed(input.array(), 0, count);
            }
            if (count < 0 || (parser.hasHead() && parser.status() != 200)) {
                drop(key);
            }
        } catch (IOException e) {
            drop(key);
        }
    }

    private void drop(SelectionKey key) {
        broken.incrementAndGet();
        key.cancel();
        closeQuietly(key.channel());
    }

    int broken() {
        return broken.get();
    }

    /** Clears the recorded times before the next event. */
    void expectNext() {
        arrived.set(0);
    }

    /** When each watcher got the event, in order of arrival. Shorter than the number of watchers after a timeout. */
    long[] awaitAll(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (arrived.get() < arrivalNanos.length - broken.get() && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
        return Arrays.copyOf(arrivalNanos, arrived.get());
    }

    @Override
    public void close() {
        closed = true;
        for (Socket socket : encrypted) {
            closeQuietly(socket);
        }
        selector.wakeup();
        for (SelectionKey key : selector.keys().toArray(SelectionKey[]::new)) {
            closeQuietly(key.channel());
        }
        closeQuietly(selector);
    }

    private static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            // it is not used any more
        }
    }
}
