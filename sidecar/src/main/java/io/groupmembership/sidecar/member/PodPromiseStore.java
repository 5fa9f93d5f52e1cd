package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import io.groupmembership.sidecar.rules.output.AgentLog;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a sidecar's promises on to the next one of its pod. The file is in {@code /dev/shm}, which belongs to the pod
 * and outlasts its containers. It is created only for groups that need it. Without it, the next sidecar waits for the
 * whole lease.
 */
public final class PodPromiseStore implements Consumer<PromiseRecord>, AutoCloseable {
    private final File path;
    private final AgentLog log;

    /** The open file; null until a record is read or stored. */
    private @Nullable PromiseFile file;

    private volatile boolean isUnusable;
    private volatile boolean isClosed;

    /**
     * @param podAndMember distinguishes the file from those of other members that share the directory, as pods with
     *     {@code hostIPC} do
     */
    public PodPromiseStore(String podAndMember, AgentLog log) {
        path = new File(
                "/dev/shm/groupmembership-" + UUID.nameUUIDFromBytes(podAndMember.getBytes(StandardCharsets.UTF_8)));
        this.log = log;
    }

    /** The last record of a sidecar that has ended. */
    public Optional<PromiseRecord> ofPredecessor() {
        try {
            if (path.exists()) {
                PromiseFile opened = open();
                file = opened;
                return opened.read();
            }
        } catch (IOException e) {
            giveUp(e);
        }
        return Optional.empty();
    }

    private PromiseFile open() throws IOException {
        PromiseFile opened = new PromiseFile(path);
        if (!opened.lock()) {
            throw new IOException("another agent of this pod has the same name");
        }
        return opened;
    }

    @Override
    public void accept(PromiseRecord promise) {
        if (isClosed) {
            throw new IllegalStateException("an agent that has ended can promise nothing");
        }
        try {
            if (!isUnusable) {
                file = file == null ? open() : file;
                file.write(promise);
            }
        } catch (IOException e) {
            // an earlier record would let the next sidecar release the lease too soon
            if (file != null && !path.delete() && path.exists()) {
                throw new UncheckedIOException(e);
            }
            giveUp(e);
        }
    }

    /** Unlocks the file for the next agent. Any further promise of this one fails. */
    @Override
    public void close() {
        isClosed = true;
        if (file != null) {
            Closeables.closeQuietly(file);
        }
    }

    private void giveUp(IOException e) {
        isUnusable = true;
        log.warn("if this sidecar restarts, the member waits for its whole lease: " + ErrorLog.describe(e));
    }
}
