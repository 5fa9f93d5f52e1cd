package io.groupmembership.node.http.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HandshakeGateTest {
    private static final int CAPACITY = 8;

    private final ServerSocketChannel listener =
            ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final HandshakeGate gate = new HandshakeGate(CAPACITY, () -> false);
    private final List<String> entered = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>(List.of(listener, gate));

    HandshakeGateTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    @Test
    void silentClientsMakeRoomForOnesThatSpeak() throws IOException {
        for (int round = 1; round <= 3 * CAPACITY; round++) {
            Channel silent = connect("", false);
            connect("hello", false);
            await().until(entered::size, Predicate.isEqual(round));
            assertThat(silent.isOpen()).isTrue();
        }
        assertThat(entered).containsOnly("hello");
    }

    @Test
    void aClientGetsNoTurnBeforeItsFirstRecordIsComplete() throws IOException {
        String record = "\026\003\001\000\005hello";
        connect(record.substring(0, 1), false);
        connect(record.substring(0, 9), false);
        connect(record, false);

        await().until(() -> entered.contains(record) && gate.waiting() == 0);
        assertThat(entered).containsExactly(record);
    }

    @Test
    void aClientThatHasGivenUpCostsNoHandshake() throws IOException {
        Channel abandoned = connect("hello", true);
        await().until(() -> !abandoned.isOpen());
        assertThat(entered).isEmpty();
    }

    private Channel connect(String hello, boolean givesUp) throws IOException {
        Socket client =
                new Socket(InetAddress.getLoopbackAddress(), listener.socket().getLocalPort());
        Channel accepted = new NioSocketChannel(listener.accept());
        open.add(client);
        open.add(accepted.unsafe()::closeForcibly);
        client.getOutputStream().write(hello.getBytes(StandardCharsets.US_ASCII));
        if (givesUp) {
            client.close();
        }
        gate.enqueue(
                accepted,
                bytes -> CompletableFuture.completedFuture(entered.add(new String(bytes, StandardCharsets.US_ASCII))));
        return accepted;
    }
}
