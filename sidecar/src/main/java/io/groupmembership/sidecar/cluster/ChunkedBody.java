package io.groupmembership.sidecar.cluster;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;

/**
 * A chunked body (RFC 9112, section 7.1): each chunk follows a line with its size in hexadecimal, and a size of 0 ends
 * the body. Extensions and trailers are ignored.
 */
final class ChunkedBody extends InputStream {
    private static final int MAX_SIZE_DIGITS = 15;

    private final InputStream in;
    private long remainingBytes;
    private boolean begun;
    private boolean ended;

    ChunkedBody(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (remainingBytes == 0 && !nextChunk()) {
            return -1;
        }
        int count = in.read(into, offset, (int) Math.min(length, remainingBytes));
        if (count < 0) {
            throw new EOFException("the connection closed within a chunk");
        }
        remainingBytes -= count;
        return count;
    }

    private boolean nextChunk() throws IOException {
        if (ended) {
            return false;
        }
        if (begun && !HttpCall.readLine(in).isEmpty()) {
            throw new IOException("a chunk is longer than its size");
        }
        begun = true;
        remainingBytes = parseSize(HttpCall.readLine(in));
        if (remainingBytes == 0) {
            ended = true;
            while (!HttpCall.readLine(in).isEmpty()) {
                // a trailer
            }
        }
        return !ended;
    }

    private static long parseSize(String line) throws IOException {
        int extension = line.indexOf(';');
        String digits = (extension < 0 ? line : line.substring(0, extension)).strip();
        if (digits.isEmpty()
                || digits.length() > MAX_SIZE_DIGITS
                || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IOException("invalid chunk size");
        }
        return Long.parseLong(digits, 16);
    }
}
