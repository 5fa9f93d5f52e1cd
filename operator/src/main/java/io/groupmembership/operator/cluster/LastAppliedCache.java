package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what this process has applied, to avoid applying it at each reconcile. An object is applied again if it
 * should be different, if somebody else has changed its generation, and always after {@link #RESYNC_INTERVAL}, which
 * undoes any other changes.
 */
final class LastAppliedCache {
    static final Duration RESYNC_INTERVAL = Duration.ofMinutes(1);

    private record LastApplied(HasMetadata wanted, @Nullable Long generation, long atNanos) {}

    private final LongSupplier nanos;
    private final Map<String, LastApplied> last = new ConcurrentHashMap<>();

    /** @param nanos a clock in nanoseconds, from any origin */
    LastAppliedCache(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Whether to apply an object that was not read. */
    boolean isDue(HasMetadata wanted) {
        LastApplied applied = last.get(key(wanted));
        return applied == null || isOld(applied) || !applied.wanted.equals(wanted);
    }

    /** @param actual the object as it was read */
    boolean isDue(HasMetadata wanted, HasMetadata actual) {
        LastApplied applied = last.get(key(wanted));
        return isDue(wanted)
                || applied == null
                || !Objects.equals(applied.generation, actual.getMetadata().getGeneration());
    }

    /** @param actual the object as it was afterwards */
    void recordApplied(HasMetadata wanted, HasMetadata actual) {
        last.values().removeIf(this::isOld);
        last.put(key(wanted), new LastApplied(wanted, actual.getMetadata().getGeneration(), nanos.getAsLong()));
    }

    private boolean isOld(LastApplied applied) {
        return nanos.getAsLong() - applied.atNanos >= RESYNC_INTERVAL.toNanos();
    }

    private static String key(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getNamespace() + "/"
                + object.getMetadata().getName();
    }
}
