package io.groupmembership.protocol.events;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events (WHATWG HTML, section 9.2) read as a stream: the data of an event is passed on while it arrives,
 * and never buffered, because one event may list a million members. The fields of an event may come in any order, and
 * its data on several lines. An event ends with a blank line; an interrupted event is dropped.
 */
public final class EventStream {
    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_VALUE_LENGTH = 512;

    /** Reads the data of one event. Unread data is skipped. */
    @FunctionalInterface
    public interface DataReader<T> {
        /** @param type empty if the stream has not named it before the data */
        T read(String type, InputStream data) throws IOException;
    }

    /**
     * An event.
     *
     * @param type "message" if the stream gives none
     * @param id the event's own id; empty if it has none
     * @param data null if the event has only an id, from which the stream can resume
     */
    public record Event<T>(String type, String id, @Nullable T data) {}

    private final InputStream in;
    private final Runnable heard;
    private final byte[] buffer = new byte[16 * 1024];
    private int next;
    private int end;
    private String type = "";
    private String id = "";
    private boolean cutOff;

    public EventStream(InputStream in) {
        this(in, () -> {});
    }

    /** @param heard called whenever anything arrives, even a comment */
    public EventStream(InputStream in, Runnable heard) {
        this.in = in;
        this.heard = heard;
    }

    /** Waits for the next event; empty at the end of the stream. */
    public <T> Optional<Event<T>> next(DataReader<T> reader) throws IOException {
        while (true) {
            type = "";
            id = "";
            if (advanceToData()) {
                DataInput data = new DataInput();
                T result = reader.read(type, data);
                data.skipRest();
                return cutOff
                        ? Optional.empty()
                        : Optional.of(new Event<>(type.isEmpty() ? "message" : type, id, result));
            }
            if (cutOff) {
                return Optional.empty();
            }
            if (!id.isEmpty()) {
                return Optional.of(new Event<>(type.isEmpty() ? "message" : type, id, null));
            }
        }
    }

    /** Reads fields up to the first byte of a data field; false at the blank line after the event, or at the end. */
    private boolean advanceToData() throws IOException {
        while (true) {
            int b = peek();
            if (b < 0) {
                cutOff = true;
                return false;
            }
            if (endOfLine(b)) {
                consumeEndOfLine();
                return false;
            }
            switch (fieldName()) {
                case "data" -> {
                    return true;
                }
                case "event" -> type = value();
                case "id" -> id = value();
                default -> skipLine();
            }
        }
    }

    /** Reads the name before the colon, and skips the colon and one space after it; empty for a comment. */
    private String fieldName() throws IOException {
        StringBuilder field = new StringBuilder(8);
        while (true) {
            int b = required(peek());
            if (endOfLine(b)) {
                return field.toString();
            }
            next++;
            if (b == ':') {
                if (required(peek()) == ' ') {
                    next++;
                }
                return field.toString();
            }
            append(field, b, MAX_NAME_LENGTH);
        }
    }

    private String value() throws IOException {
        StringBuilder value = new StringBuilder();
        while (!endOfLine(required(peek()))) {
            append(value, buffer[next++], MAX_VALUE_LENGTH);
        }
        consumeEndOfLine();
        return value.toString();
    }

    private static void append(StringBuilder text, int b, int most) throws IOException {
        if (text.length() == most) {
            throw new IOException("a field of the event stream is longer than " + most + " bytes");
        }
        text.append((char) b);
    }

    private void skipLine() throws IOException {
        while (!endOfLine(required(peek()))) {
            next++;
        }
        consumeEndOfLine();
    }

    /**
     * Consumes LF, CR, or CR LF. After a CR at the end of the buffer, it must read the next byte, which may block.
     * Nodes end their lines with LF, which avoids this.
     */
    private void consumeEndOfLine() throws IOException {
        if (buffer[next++] == '\r' && peek() == '\n') {
            next++;
        }
    }

    private static boolean endOfLine(int b) {
        return b == '\n' || b == '\r';
    }

    private static int required(int b) throws EOFException {
        if (b < 0) {
            throw new EOFException("the stream ended within an event");
        }
        return b;
    }

    /** The byte at {@link #next}, -1 at the end of the stream. */
    private int peek() throws IOException {
        if (next == end) {
            next = 0;
            end = Math.max(0, in.read(buffer, 0, buffer.length));
            if (end == 0) {
                return -1;
            }
            heard.run();
        }
        return buffer[next] & 0xFF;
    }

    /** The data of the present event, its lines joined by LF. */
    private final class DataInput extends InputStream {
        private boolean ended;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (ended || length == 0) {
                return ended ? -1 : 0;
            }
            if (endOfLine(required(peek()))) {
                consumeEndOfLine();
                if (!advanceToData()) {
                    ended = true;
                    return -1;
                }
                into[offset] = '\n';
                return 1;
            }
            int count = 0;
            while (count < length && next < end && !endOfLine(buffer[next])) {
                into[offset + count] = buffer[next];
                count++;
                next++;
            }
            return count;
        }

        void skipRest() throws IOException {
            byte[] skipped = new byte[512];
            while (read(skipped, 0, skipped.length) >= 0) {
                // read and discard
            }
        }
    }
}
