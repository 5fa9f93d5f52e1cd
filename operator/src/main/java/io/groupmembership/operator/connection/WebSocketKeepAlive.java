package io.groupmembership.operator.connection;

import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Pings a WebSocket every 5 s, and fails it if nothing arrives for two pings in a row: within 15 s. The API server
 * answers pings on its watches. Fabric8 sends none with the JDK's client, and keeps a dead watch for 6 to 11 minutes.
 */
final class WebSocketKeepAlive implements WebSocket.Listener {
    private static final Duration PING_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_UNANSWERED = 2;

    private final WebSocket.Listener listener;
    private final Runnable onSilence;

    /** Counts pings, not time, so that a pause of this process ends no connection. */
    private final AtomicInteger unanswered = new AtomicInteger();

    WebSocketKeepAlive(WebSocket.Listener listener, Runnable onSilence) {
        this.listener = listener;
        this.onSilence = onSilence;
    }

    @Override
    public void onOpen(WebSocket socket) {
        Thread.ofVirtual().name("gm-ping").start(() -> ping(socket));
        listener.onOpen(socket);
    }

    private void ping(WebSocket socket) {
        try {
            for (Thread.sleep(PING_INTERVAL); !socket.isInputClosed(); Thread.sleep(PING_INTERVAL)) {
                if (unanswered.getAndIncrement() >= MAX_UNANSWERED) {
                    socket.abort();
                    onSilence.run();
                    listener.onError(socket, new HttpTimeoutException("the server answers no pings"));
                    return;
                }
                // a ping that can't be sent stays unanswered
                var _ = socket.sendPing(ByteBuffer.allocate(1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
        unanswered.set(0);
        return listener.onText(socket, data, last);
    }

    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
        unanswered.set(0);
        return listener.onBinary(socket, data, last);
    }

    @Override
    public CompletionStage<?> onPing(WebSocket socket, ByteBuffer message) {
        unanswered.set(0);
        return listener.onPing(socket, message);
    }

    @Override
    public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
        unanswered.set(0);
        return listener.onPong(socket, message);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        return listener.onClose(socket, code, reason);
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        listener.onError(socket, error);
    }
}
