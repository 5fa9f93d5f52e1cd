package io.groupmembership.bench;

import io.groupmembership.cli.http.Connector;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/** A persistent connection for one request after the other. Not thread-safe. */
final class BenchConnection implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final Socket socket;
    private final byte[] input = new byte[16 * 1024];
    private final ResponseParser parser = new ResponseParser(this::append);
    private byte[] body = new byte[1024];
    private int bodyLength;

    BenchConnection(Connector connector, URI server) throws IOException {
        socket = connector.socket(server, CONNECT_TIMEOUT, READ_TIMEOUT);
    }

    /**
     * Sends a request and reads its response; returns the status. After a failure, only {@link #close} may be called.
     */
    int exchange(byte[] request) throws IOException {
        socket.getOutputStream().write(request);
        parser.reset();
        bodyLength = 0;
        InputStream in = socket.getInputStream();
        while (!parser.isComplete()) {
            int count = in.read(input);
            if (count < 0) {
                throw new IOException("the connection closed within a response");
            }
            parser.feed(input, 0, count);
        }
        return parser.status();
    }

    /** How often an ASCII text occurs in the body of the last response. */
    int count(byte[] text) {
        int found = 0;
        for (int i = 0; i + text.length <= bodyLength; i++) {
            if (body[i] == text[0] && Arrays.equals(body, i, i + text.length, text, 0, text.length)) {
                found++;
                i += text.length - 1;
            }
        }
        return found;
    }

    /** The number after the first occurrence of a text such as {@code "view":}; -1 if there is none. */
    long numberAfter(String text) {
        String json = new String(body, 0, bodyLength, StandardCharsets.UTF_8);
        int at = json.indexOf(text);
        if (at < 0) {
            return -1;
        }
        int from = at + text.length();
        int end = from;
        while (end < json.length() && Character.isDigit(json.charAt(end))) {
            end++;
        }
        return end == from ? -1 : Long.parseLong(json.substring(from, end));
    }

    /** Stores the keys of members in the body of the last response. */
    void extractKeys(MemberKeys keys) {
        keys.extractKeys(body, bodyLength);
    }

    /** The body of the last response as text. */
    String text() {
        return new String(body, 0, bodyLength, StandardCharsets.UTF_8);
    }

    private void append(byte[] bytes, int offset, int length) {
        if (bodyLength + length > body.length) {
            body = Arrays.copyOf(body, Math.max(body.length * 2, bodyLength + length));
        }
        System.arraycopy(bytes, offset, body, bodyLength, length);
        bodyLength += length;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // the connection is not used any more
        }
    }
}
