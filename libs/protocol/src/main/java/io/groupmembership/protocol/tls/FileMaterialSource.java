package io.groupmembership.protocol.tls;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The current content of the files. They are checked on use, at most once in {@link #CHECK_INTERVAL}. If a change is
 * consistent, it is used from then on; otherwise it is ignored and reported once.
 */
final class FileMaterialSource implements TlsMaterialSource {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final TlsFiles files;
    private final Consumer<TlsException> onFailure;
    private final LongSupplier nanos;
    private final ReentrantLock reading = new ReentrantLock();
    private final AtomicLong failures = new AtomicLong();
    private volatile MaterialVersions latest;

    /** The source of the current material. Written under the lock only. */
    private TlsMaterial.Texts texts;

    private volatile long readNanos;
    /** Why the last reload failed. It is written only under the lock. */
    private volatile String problem = "";

    FileMaterialSource(TlsFiles files, Consumer<TlsException> onFailure, LongSupplier nanos) throws TlsException {
        this.files = files;
        this.onFailure = onFailure;
        this.nanos = nanos;
        this.readNanos = nanos.getAsLong();
        this.texts = TlsMaterial.Texts.read(files);
        this.latest = new MaterialVersions(TlsMaterial.of(0, files, texts));
    }

    /** Checks the files if a check is due; other threads don't wait for it. */
    @Override
    public TlsMaterial current() {
        if (nanos.getAsLong() - readNanos >= CHECK_INTERVAL.toNanos() && reading.tryLock()) {
            try {
                reload();
            } finally {
                reading.unlock();
            }
        }
        return latest.current();
    }

    private void reload() {
        readNanos = nanos.getAsLong();
        try {
            TlsMaterial.Texts found = TlsMaterial.Texts.read(files);
            if (!found.equals(texts)) {
                latest = latest.replacedBy(TlsMaterial.of(latest.current().version() + 1, files, found));
                texts = found;
            }
            problem = "";
        } catch (TlsException e) {
            String message = String.valueOf(e.getMessage());
            if (!message.equals(problem)) {
                problem = message;
                failures.incrementAndGet();
                onFailure.accept(e);
            }
        }
    }

    @Override
    public Optional<TlsMaterial> ofVersion(long version) {
        return latest.ofVersion(version);
    }

    Optional<String> currentFailure() {
        return Optional.of(problem).filter(message -> !message.isEmpty());
    }

    long failures() {
        return failures.get();
    }
}
