package io.groupmembership.sidecar.cluster;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * A socket with one deadline for all reads together, including those of TLS. So a server can't gain time by sending its
 * data byte by byte.
 */
final class DeadlineSocket extends Socket {
    private long deadlineNanos;
    private int eachReadMillis;

    DeadlineSocket() {
        super(Proxy.NO_PROXY);
    }

    /** @param endNanos as measured by {@link System#nanoTime} */
    void setDeadline(long endNanos) {
        deadlineNanos = endNanos;
        eachReadMillis = 0;
    }

    /** From now on, limits each read instead of all reads together. */
    void setReadTimeout(Duration timeout) {
        eachReadMillis = (int) timeout.toMillis();
    }

    long remainingMillis() {
        return (deadlineNanos - System.nanoTime()) / 1_000_000;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new DeadlineInputStream(super.getInputStream());
    }

    /** Reads from the connection with the timeout that applies when a read begins. */
    private final class DeadlineInputStream extends FilterInputStream {
        DeadlineInputStream(InputStream in) {
            super(in);
        }

        private void applyTimeout() throws IOException {
            long millis = eachReadMillis > 0 ? eachReadMillis : remainingMillis();
            if (millis <= 0) {
                throw new SocketTimeoutException("no complete answer within the time limit");
            }
            setSoTimeout((int) Math.min(millis, Integer.MAX_VALUE));
        }

        @Override
        public int read() throws IOException {
            applyTimeout();
            return super.read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            applyTimeout();
            return super.read(into, offset, length);
        }
    }
}
