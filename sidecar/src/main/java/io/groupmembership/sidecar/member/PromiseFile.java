package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * The record of how long an agent's promises last, for the process that outlives it. {@code launcher/supervisor.c} has
 * the layout.
 */
public final class PromiseFile implements Closeable {
    /** The size of the record. In the supervisor's file, its command follows. */
    public static final int BYTES = 48;

    private static final int OFFSET = 8;

    private final RandomAccessFile file;

    public PromiseFile(File path) throws IOException {
        file = new RandomAccessFile(path, "rw");
    }

    /** Reads a record; empty if nothing was recorded. */
    public static Optional<PromiseRecord> read(InputStream record) throws IOException {
        return parse(record.readNBytes(BYTES));
    }

    Optional<PromiseRecord> read() throws IOException {
        byte[] bytes = new byte[BYTES];
        return file.read(bytes) == BYTES ? parse(bytes) : Optional.empty();
    }

    private static Optional<PromiseRecord> parse(byte[] record) {
        if (record.length < BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(record).position(OFFSET);
        return Optional.of(
                new PromiseRecord(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong()));
    }

    /** Locks the file until it is closed. Returns false if another running agent has locked it. */
    boolean lock() throws IOException {
        return file.getChannel().tryLock() != null;
    }

    /**
     * Replaces the record in one write, so that a kill can't tear it. The file is in memory, so this does not block.
     */
    public void write(PromiseRecord promise) throws IOException {
        file.seek(OFFSET);
        file.write(ByteBuffer.allocate(BYTES - OFFSET)
                .putLong(promise.instance().getMostSignificantBits())
                .putLong(promise.instance().getLeastSignificantBits())
                .putLong(promise.incarnation())
                .putLong(promise.untilNanos())
                .putLong(promise.grantedUntilNanos())
                .array());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
