package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.sidecar.heartbeat.Caller.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The TCP side of the heartbeat port. Connections carry the same datagrams as UDP, one after the other, or requests if
 * a kubelet probes this port. The first bytes show which.
 *
 * <p>It never blocks: connections that don't accept an answer, send invalid or forged data, or exceed their limits are
 * closed. Only the heartbeat thread uses it, except for {@link #close}.
 */
final class TcpPort implements Closeable {
    private static final int BACKLOG = 64;
    private static final int ACCEPTED_PER_PASS = 16;
    private static final int DATAGRAMS_PER_PASS = 16;
    private static final long LOOK_AROUND_MILLIS = 500;

    private final Selector selector;
    private final ServerSocketChannel listening;
    private final MemberAnswers answers;
    private final HttpProbes probes;
    private final Set<Caller> callers = new HashSet<>();
    private final Datagram in = new Datagram();
    private final Datagram out = new Datagram();

    TcpPort(Selector selector, InetSocketAddress address, MemberAnswers answers, HttpProbes probes) throws IOException {
        this.selector = selector;
        this.answers = answers;
        this.probes = probes;
        this.listening = ServerSocketChannel.open();
        try {
            listening.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            listening.bind(address, BACKLOG);
            listening.configureBlocking(false);
            listening.register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            listening.close();
            throw e;
        }
    }

    /** The longest time that the selector may wait; 0 for no limit. */
    long waitMillis() {
        return callers.isEmpty() ? 0 : LOOK_AROUND_MILLIS;
    }

    /** Closes connections that have timed out, and accepts new ones. */
    void lookAround() throws IOException {
        long nowNanos = System.nanoTime();
        for (Caller caller : List.copyOf(callers)) {
            if (caller.isOver(nowNanos)) {
                end(caller);
            }
        }
        for (int accepted = 0; accepted < ACCEPTED_PER_PASS; accepted++) {
            SocketChannel channel = listening.accept();
            if (channel == null) {
                return;
            }
            begin(channel, nowNanos);
        }
    }

    private void begin(SocketChannel channel, long nowNanos) {
        Caller caller = new Caller(channel, nowNanos);
        makeRoom(Kind.UNKNOWN);
        callers.add(caller);
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.register(selector, SelectionKey.OP_READ, caller);
        } catch (IOException e) {
            end(caller);
        }
    }

    private void makeRoom(Kind kind) {
        Caller.whoMakesRoom(kind, callers).ifPresent(this::end);
    }

    /** Handles incoming data, if it arrived at this port. */
    void ready(SelectionKey key) {
        if (key.isValid() && key.attachment() instanceof Caller caller) {
            try {
                read(caller);
            } catch (IOException | RuntimeException e) {
                end(caller);
            }
        }
    }

    private void read(Caller caller) throws IOException {
        for (int read = 0; read < DATAGRAMS_PER_PASS && callers.contains(caller); read++) {
            int count = caller.channel.read(caller.in());
            if (count < 0) {
                end(caller);
            }
            if (count <= 0) {
                return;
            }
            recognize(caller);
            switch (caller.kind()) {
                case UNKNOWN -> {}
                case HEARTBEATS -> hear(caller);
                case REQUEST -> answer(caller);
                case ANSWERED -> caller.in().clear();
            }
        }
    }

    private void recognize(Caller caller) {
        if (caller.kind() == Kind.UNKNOWN && caller.recognized() != Kind.UNKNOWN) {
            makeRoom(caller.recognized());
            caller.become(caller.recognized(), System.nanoTime());
        }
    }

    private void hear(Caller caller) throws IOException {
        ByteBuffer bytes = caller.in();
        if (bytes.hasRemaining()) {
            return;
        }
        in.toReceive().put(bytes.flip());
        bytes.clear();
        switch (answers.receive(in, out, new MemberAnswers.ReturnPath.Tcp(caller))) {
            case ANSWERED -> {
                caller.prove(System.nanoTime());
                send(caller, out);
            }
            case CONFIRMED -> caller.prove(System.nanoTime());
            case MALFORMED, FORGED -> end(caller);
            // a node may know this member or its key before the member itself does
            case STRANGE, UNKNOWN_KEY, STALE -> {}
        }
    }

    private void send(Caller caller, Datagram datagram) throws IOException {
        if (caller.channel.write(datagram.toSend()) < Datagram.BYTES) {
            end(caller);
        }
    }

    /** Repeats an ack over the connection of its ping, if that still exists. */
    void repeat(Caller caller, Datagram ack) {
        if (callers.contains(caller)) {
            try {
                send(caller, ack);
            } catch (IOException e) {
                end(caller);
            }
        }
    }

    private void answer(Caller caller) throws IOException {
        ByteBuffer bytes = caller.in();
        Optional<byte[]> answer = probes.answer(
                StandardCharsets.ISO_8859_1.decode(bytes.duplicate().flip()).toString());
        if (answer.isEmpty()) {
            if (!bytes.hasRemaining()) {
                end(caller);
            }
            return;
        }
        ByteBuffer whole = ByteBuffer.wrap(answer.get());
        if (!whole.hasRemaining() || caller.channel.write(whole) < whole.capacity()) {
            end(caller);
            return;
        }
        // closing now would reset the connection if more data arrives, and the answer would be lost
        caller.channel.shutdownOutput();
        makeRoom(Kind.ANSWERED);
        caller.become(Kind.ANSWERED, System.nanoTime());
        bytes.clear();
    }

    private void end(Caller caller) {
        callers.remove(caller);
        try {
            caller.channel.close();
        } catch (IOException e) {
            // the connection is finished anyway
        }
    }

    /** Closes all connections. */
    void endAll() {
        List.copyOf(callers).forEach(this::end);
    }

    /** Stops listening. Can be called from any thread. */
    @Override
    public void close() throws IOException {
        listening.close();
    }
}
