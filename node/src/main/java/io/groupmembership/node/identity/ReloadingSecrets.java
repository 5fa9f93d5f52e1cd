package io.groupmembership.node.identity;

import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's secrets, reloaded while the node runs.
 *
 * <p>An appended secret is accepted as soon as it is read, and used after a grace period: by then every node has read
 * it, and accepts what the others sign. If the secret in use is removed, the last one is used at once. An unreadable
 * file changes nothing.
 */
public final class ReloadingSecrets implements Supplier<ClusterSecrets> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingSecrets.class);

    private final Path file;
    private final long graceNanos;
    private final LongSupplier clock;
    private volatile ClusterSecrets current;
    private volatile Optional<String> warning = Optional.empty();
    private int appended;
    private long appendedNanos;

    /**
     * Reads the file for the first time; its last secret is used at once.
     *
     * @param clock returns the time in nanoseconds
     * @throws InvalidSetupException if the file can't be read or is invalid
     */
    public ReloadingSecrets(Path file, Duration grace, LongSupplier clock) {
        this.file = file;
        this.graceNanos = grace.toNanos();
        this.clock = clock;
        this.current = SecretsFile.read(file);
    }

    /** Returns the same object until something has changed. */
    @Override
    public ClusterSecrets get() {
        return current;
    }

    public synchronized void refresh() {
        try {
            adopt(SecretsFile.parse(file));
            warning = Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            Optional<String> now = Optional.of("gm.secrets-file " + file
                    + " can't be reloaded, and the previous secrets stay in use: "
                    + (e instanceof IOException unread ? UnreadableFile.reason(unread) : e.getMessage()));
            if (!now.equals(warning)) {
                now.ifPresent(LOG::warn);
                warning = now;
            }
        }
    }

    /** Says why the last reload failed. */
    public Optional<String> warning() {
        return warning;
    }

    private void adopt(ClusterSecrets read) {
        int before = current.inUse().keyId();
        int last = read.inUse().keyId();
        if (last != before && last != appended) {
            appended = last;
            appendedNanos = clock.getAsLong();
        }
        boolean stays =
                last != before && read.find(before).isPresent() && clock.getAsLong() - appendedNanos < graceNanos;
        ClusterSecrets wanted = stays ? read.using(before) : read;
        if (wanted.equals(current)) {
            return;
        }
        current = wanted;
        LOG.info(
                "heartbeats are sealed with secret {}; accepted secrets: {}",
                wanted.inUse().keyId(),
                wanted);
    }
}
