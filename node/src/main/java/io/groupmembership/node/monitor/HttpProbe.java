package io.groupmembership.node.monitor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * Performs one GET over a connected, non-blocking channel. Only the status is read ("HTTP/1.1 200" is twelve bytes), so
 * a server can't make an exchange use more memory.
 */
final class HttpProbe {
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();
    private static final int STATUS_AT = "HTTP/1.1 ".length();

    /** The next step of the exchange, or its result. */
    sealed interface Step {
        /** The channel must become writable, for the rest of the request. */
        record Write() implements Step {}

        /** The channel must become readable, for the rest of the status. */
        record Read() implements Step {}

        /** A status from 200 to 399. */
        record Healthy() implements Step {}

        record Failed(String result) implements Step {}
    }

    private final ByteBuffer request;
    private final ByteBuffer status = ByteBuffer.allocate(STATUS_BYTES);

    HttpProbe(ProbeAddress address) {
        String text = "GET " + address.path() + " HTTP/1.1\r\nHost: " + address.authority()
                + "\r\nUser-Agent: groupmembership\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        request = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Writes and reads as much as possible without blocking. */
    Step advance(SocketChannel channel) throws IOException {
        while (request.hasRemaining()) {
            if (channel.write(request) == 0) {
                return new Step.Write();
            }
        }
        while (status.hasRemaining()) {
            int bytes = channel.read(status);
            if (bytes == 0) {
                return new Step.Read();
            }
            if (bytes < 0) {
                return new Step.Failed("closed without an answer");
            }
        }
        return parseStatus(new String(status.array(), StandardCharsets.US_ASCII));
    }

    /** Interprets the first twelve characters of an answer. */
    static Step parseStatus(String start) {
        if (!start.matches("HTTP/1\\.[01] [1-9][0-9]{2}")) {
            return new Step.Failed("not an HTTP answer");
        }
        int code = Integer.parseInt(start.substring(STATUS_AT));
        return code >= 200 && code <= 399 ? new Step.Healthy() : new Step.Failed("status " + code);
    }
}
