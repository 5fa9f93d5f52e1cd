package io.groupmembership.e2e.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A connection to Redis that connects again after a failure. Not thread-safe. */
final class RedisConnection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 250;

    private final InetSocketAddress address;
    private final Duration timeout;
    private @Nullable Socket socket;

    RedisConnection(InetSocketAddress address, Duration timeout) {
        this.address = address;
        this.timeout = timeout;
    }

    /** Returns the values of the reply, or empty if Redis refuses the command or does not answer. */
    Optional<List<String>> send(String command) {
        try {
            if (socket == null) {
                socket = new Socket();
                socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
                socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            }
            socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
            return Optional.of(read(new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))));
        } catch (IOException e) {
            close();
            return Optional.empty();
        }
    }

    private static List<String> read(BufferedReader reply) throws IOException {
        String line = reply.readLine();
        if (line == null || line.startsWith("-")) {
            throw new IOException(line);
        }
        if (line.startsWith("*")) {
            List<String> values = new ArrayList<>();
            for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
                values.addAll(read(reply));
            }
            return values;
        }
        return List.of(line.startsWith("$") ? String.valueOf(reply.readLine()) : line.substring(1));
    }

    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            socket = null;
        }
    }
}
