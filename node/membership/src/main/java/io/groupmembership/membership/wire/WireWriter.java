package io.groupmembership.membership.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes numbers, strings and byte arrays, big endian, into memory or through a buffer into a stream.
 *
 * <p>Sizes and counts are unsigned and of variable length (seven bits a byte, low bits first).
 */
public final class WireWriter {
    private static final int STREAM_BUFFER_BYTES = 64 * 1024;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] buffer;
    private int length;
    private final @Nullable OutputStream stream;

    /** Writes into memory; see {@link #toByteArray}. */
    public WireWriter(int expectedBytes) {
        this.buffer = new byte[Math.max(16, expectedBytes)];
        this.stream = null;
    }

    /** Writes to the stream; {@link #flush} must be called at the end. */
    public WireWriter(OutputStream stream) {
        this.buffer = new byte[STREAM_BUFFER_BYTES];
        this.stream = stream;
    }

    public WireWriter putByte(int value) {
        reserve(1);
        buffer[length++] = (byte) value;
        return this;
    }

    public WireWriter putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    public WireWriter putLong(long value) {
        reserve(8);
        LONG.set(buffer, length, value);
        length += 8;
        return this;
    }

    public WireWriter putSize(int value) {
        if (value < 0) {
            throw new IllegalArgumentException("a size can't be negative: " + value);
        }
        reserve(5);
        int rest = value;
        while (rest > 0x7F) {
            buffer[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
        return this;
    }

    /** Writes a size within the reader's limit: larger data must not get into a log. */
    public WireWriter putSize(int value, int max) {
        if (value > max) {
            throw new IllegalArgumentException("a size of " + value + " exceeds the limit of " + max);
        }
        return putSize(value);
    }

    public WireWriter putBytes(byte[] bytes, int max) {
        putSize(bytes.length, max);
        return putRaw(bytes, 0, bytes.length);
    }

    /** Writes a text within the reader's limit, in bytes of UTF-8. */
    public WireWriter putString(String text, int maxBytes) {
        return putBytes(text.getBytes(StandardCharsets.UTF_8), maxBytes);
    }

    public WireWriter putBytes(byte[] bytes) {
        putSize(bytes.length);
        return putRaw(bytes, 0, bytes.length);
    }

    public WireWriter putRaw(byte[] bytes, int offset, int count) {
        if (stream != null && count > buffer.length) {
            flush();
            writeThrough(stream, bytes, offset, count);
            return this;
        }
        reserve(count);
        System.arraycopy(bytes, offset, buffer, length, count);
        length += count;
        return this;
    }

    public WireWriter putString(String text) {
        return putBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, length);
    }

    public void flush() {
        if (stream != null) {
            writeThrough(stream, buffer, 0, length);
            length = 0;
        }
    }

    private void reserve(int bytes) {
        if (buffer.length - length >= bytes) {
            return;
        }
        if (stream != null) {
            flush();
        } else {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + bytes));
        }
    }

    private static void writeThrough(OutputStream stream, byte[] bytes, int offset, int count) {
        try {
            stream.write(bytes, offset, count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
