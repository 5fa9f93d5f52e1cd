package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;

/** Writes an HTTP/1.1 response, as a whole or in chunks. Each write is one packet if possible. */
final class ResponseWriter {
    private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final OutputStream out;
    private final InputStream in;
    private final Consumer<Duration> timeoutSetter;
    private final StringBuilder headers = new StringBuilder();
    private boolean inChunks;
    private boolean withBody = true;
    private boolean knowsChunks = true;

    /** Creates a writer for a response that is complete at once. */
    ResponseWriter(OutputStream out) {
        this(out, InputStream.nullInputStream(), _ -> {});
    }

    /**
     * @param in the rest of the request's connection
     * @param timeoutSetter sets the time after which the connection is cut off
     */
    ResponseWriter(OutputStream out, InputStream in, Consumer<Duration> timeoutSetter) {
        this.timeoutSetter = timeoutSetter;
        this.out = out;
        this.in = in;
    }

    /** Replaces the timeout for the rest of this exchange. */
    void setTimeout(Duration time) {
        timeoutSetter.accept(time);
    }

    /** Reads the body of the request. */
    byte[] receive(int length, boolean isAskedToContinue) throws IOException {
        if (isAskedToContinue) {
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        byte[] body = new byte[length];
        if (in.readNBytes(body, 0, length) < length) {
            throw new EOFException("the request ended within its body");
        }
        return body;
    }

    /** Runs an action, on another thread, as soon as the connection is closed. A write would notice that much later. */
    void whenDisconnected(Runnable action) {
        Thread.ofPlatform().name("http-peer").daemon().stackSize(256 * 1024).start(() -> {
            try {
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // reset, or closed by this side
            }
            action.run();
        });
    }

    /** Adds a header to the response. The value must not come from a client. */
    ResponseWriter with(String name, String value) {
        headers.append(name).append(": ").append(value).append("\r\n");
        return this;
    }

    /** Leaves out the body, as HEAD requires. */
    void omitBody() {
        withBody = false;
    }

    /** Turns chunking off for HTTP/1.0, so that the body ends with the connection. */
    void omitChunks() {
        knowsChunks = false;
    }

    void send(int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        with("Cache-Control", "no-store").with("Content-Length", Integer.toString(body.length));
        out.write(joined(head(status, type), body, withBody ? body.length : 0, ""));
    }

    void refuse(int status, String code, String detail) throws IOException {
        send(status, "application/problem+json", ClusterJson.object(json -> {
            json.writeStringField("type", Problem.TYPE_PREFIX + code);
            json.writeStringField("title", code.replace('-', ' '));
            json.writeNumberField("status", status);
            json.writeStringField("detail", detail);
        }));
    }

    /** Forwards status and body as they arrive. If the node's body ends early, so does this one. */
    void forward(HttpCall call, String otherwiseType) throws IOException {
        String type = call.header("Content-Type").orElse(otherwiseType);
        if (call.status() == 204 || call.status() == 304 || !withBody) {
            out.write(head(call.status(), type));
            return;
        }
        begin(call.status(), type);
        byte[] buffer = new byte[8 * 1024];
        for (int count = call.body().read(buffer);
                count >= 0;
                count = call.body().read(buffer)) {
            if (count > 0) {
                chunk(buffer, count);
            }
        }
    }

    /** Starts a chunked response. */
    void begin(int status, String type) throws IOException {
        inChunks = knowsChunks;
        if (inChunks) {
            with("Transfer-Encoding", "chunked");
        }
        out.write(head(status, type));
    }

    /** Sends the first {@code count} bytes, at least one. */
    void chunk(byte[] bytes, int count) throws IOException {
        if (!inChunks) {
            out.write(bytes, 0, count);
            return;
        }
        byte[] size = (Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        out.write(joined(size, bytes, count, "\r\n"));
    }

    /** Sends the last chunk, which marks the end. */
    void end() throws IOException {
        if (inChunks) {
            out.write(LAST_CHUNK);
        }
    }

    private byte[] head(int status, String type) {
        String head =
                "HTTP/1.1 " + status + " \r\nContent-Type: " + type + "\r\nConnection: close\r\n" + headers + "\r\n";
        return head.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] joined(byte[] first, byte[] second, int secondLength, String last) {
        byte[] end = last.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer all = ByteBuffer.allocate(first.length + secondLength + end.length);
        return all.put(first).put(second, 0, secondLength).put(end).array();
    }
}
