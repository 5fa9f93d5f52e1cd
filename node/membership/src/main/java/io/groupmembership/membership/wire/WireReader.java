package io.groupmembership.membership.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads data written by {@link WireWriter}. Never trusts a size: if it exceeds the caller's limit, or the remaining
 * data in memory, a {@link CorruptDataException} is thrown before anything is allocated.
 */
public final class WireReader {
    private static final int STREAM_BUFFER_BYTES = 64 * 1024;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] buffer;
    private int position;
    private int limit;
    private final @Nullable InputStream stream;

    public WireReader(byte[] bytes) {
        this.buffer = bytes;
        this.limit = bytes.length;
        this.stream = null;
    }

    public WireReader(InputStream stream) {
        this.buffer = new byte[STREAM_BUFFER_BYTES];
        this.stream = stream;
    }

    public int getByte() {
        require(1);
        return buffer[position++] & 0xFF;
    }

    public boolean getBoolean() {
        int value = getByte();
        if (value > 1) {
            throw new CorruptDataException("not a boolean: " + value);
        }
        return value == 1;
    }

    public long getLong() {
        require(8);
        long value = (long) LONG.get(buffer, position);
        position += 8;
        return value;
    }

    /** Reads a size of at most {@code max}. */
    public int getSize(int max) {
        long value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int next = getByte();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) {
                    throw new CorruptDataException("a size is encoded in more bytes than needed");
                }
                if (value > max) {
                    throw new CorruptDataException("a size of " + value + " exceeds the limit of " + max);
                }
                return (int) value;
            }
        }
        throw new CorruptDataException("a size does not end");
    }

    public byte[] getBytes(int max) {
        int count = getSize(max);
        if (stream == null && count > limit - position) {
            throw new CorruptDataException("the data ends within a value of " + count + " bytes");
        }
        byte[] bytes = new byte[count];
        int done = 0;
        while (done < count) {
            require(1);
            int step = Math.min(count - done, limit - position);
            System.arraycopy(buffer, position, bytes, done, step);
            position += step;
            done += step;
        }
        return bytes;
    }

    /** Skips what {@link #getBytes} would read from memory. */
    public void skipBytes(int max) {
        int count = getSize(max);
        if (count > limit - position) {
            throw new CorruptDataException("the data ends within a value of " + count + " bytes");
        }
        position += count;
    }

    /** Reads a count of at most {@code max}, and then that many items. */
    public <T> List<T> getList(int max, Supplier<T> item) {
        List<T> items = new ArrayList<>();
        for (int left = getSize(max); left > 0; left--) {
            items.add(item.get());
        }
        return items;
    }

    public String getString(int maxBytes) {
        return new String(getBytes(maxBytes), StandardCharsets.UTF_8);
    }

    /** Returns how many bytes of an array were read. */
    public int position() {
        return position;
    }

    /** Returns whether all bytes have been read. */
    public boolean atEnd() {
        return position == limit && (stream == null || !refill());
    }

    private void require(int bytes) {
        if (limit - position >= bytes) {
            return;
        }
        if (stream != null) {
            while (limit - position < bytes && refill()) {
                // until there are enough bytes
            }
        }
        if (limit - position < bytes) {
            throw new CorruptDataException("the data ends too early");
        }
    }

    private boolean refill() {
        InputStream in = stream;
        if (in == null) {
            return false;
        }
        System.arraycopy(buffer, position, buffer, 0, limit - position);
        limit -= position;
        position = 0;
        try {
            int count = in.read(buffer, limit, buffer.length - limit);
            if (count <= 0) {
                return false;
            }
            limit += count;
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
