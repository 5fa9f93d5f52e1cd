package io.groupmembership.sidecar.cluster;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** A body of known length. It is an error if the connection ends earlier. */
final class FixedLengthBody extends InputStream {
    private final InputStream in;
    private volatile long remainingBytes;

    FixedLengthBody(InputStream in, long bytes) {
        this.in = in;
        this.remainingBytes = bytes;
    }

    /** Whether the whole body has been read. */
    boolean isRead() {
        return remainingBytes == 0;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (remainingBytes == 0) {
            return -1;
        }
        int count = in.read(into, offset, (int) Math.min(length, remainingBytes));
        if (count < 0) {
            throw new EOFException("the connection closed within the body");
        }
        long left = remainingBytes - count;
        remainingBytes = left;
        return count;
    }
}
