package io.groupmembership.operator.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Follows the objects of one kind and keeps a small record of each: a whole Pod takes 28 KB of heap, its record far
 * less than 1 KB. The informer's own store is the map of these records. If it must return an object, it returns a stub
 * with the object's name and version.
 *
 * <p>The map never goes back in time: it contains the operator's own writes at once ({@link #recordWrite}), and ignores
 * older events.
 *
 * @param <T> the kind
 * @param <V> the record
 */
public final class SlimInformer<T extends HasMetadata, V extends SlimInformer.Info> implements AutoCloseable {
    /** What every record knows about its object. */
    public interface Info {
        /** Returns the namespace; empty for objects without a namespace. */
        String namespace();

        String name();

        String resourceVersion();
    }

    /** Called with each change, on the informer's threads, which it must not block. */
    @FunctionalInterface
    public interface Listener<V> {
        /** @param before empty for a new object; {@code after} is empty for a deleted one */
        void onChanged(Optional<V> before, Optional<V> after);
    }

    private static final Logger LOG = Logger.getLogger(SlimInformer.class);
    private static final long PAGE_SIZE = 500;

    private final ConcurrentMap<String, V> records = new ConcurrentHashMap<>();
    private final List<Listener<V>> listeners = new CopyOnWriteArrayList<>();
    private final Function<T, V> toRecord;
    private final Supplier<T> blank;
    private final List<SharedIndexInformer<T>> informers;

    /**
     * @param objects the objects to follow
     * @param toRecord creates the record of an object
     * @param blank creates an empty object
     */
    public SlimInformer(Informable<T> objects, Function<T, V> toRecord, Supplier<T> blank) {
        this(Map.of("", objects), toRecord, blank);
    }

    /** @param objects the objects to follow, by namespace; the key is empty if they are not limited to a namespace */
    public SlimInformer(Map<String, ? extends Informable<T>> objects, Function<T, V> toRecord, Supplier<T> blank) {
        this.toRecord = toRecord;
        this.blank = blank;
        this.informers = objects.entrySet().stream()
                .map(entry -> entry.getValue()
                        .withLimit(PAGE_SIZE)
                        .runnableInformer(0)
                        .removeNamespaceIndex()
                        .itemStore(new Records(entry.getKey()))
                        // retry after any failure, with the client's backoff
                        .exceptionHandler((started, failure) -> true))
                .toList();
    }

    /** Starts to follow the objects, and returns at once. The stage completes when the existing ones are known. */
    public CompletionStage<Void> start() {
        return CompletableFuture.allOf(informers.stream()
                .map(informer -> informer.start().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** Whether all objects that existed at the start are known. Stays true while the API server is unreachable. */
    public boolean hasSynced() {
        return informers.stream().allMatch(SharedIndexInformer::hasSynced);
    }

    public Optional<V> get(String namespace, String name) {
        return Optional.ofNullable(records.get(key(namespace, name)));
    }

    public Stream<V> all() {
        return records.values().stream();
    }

    public void addListener(Listener<V> listener) {
        listeners.add(listener);
    }

    public void removeListener(Listener<V> listener) {
        listeners.remove(listener);
    }

    /** Stores the API server's response to one of the operator's writes, before the informer sees it. */
    public void recordWrite(T object) {
        put(keyOf(object), object);
    }

    @Override
    public void close() {
        informers.forEach(SharedIndexInformer::stop);
    }

    private static String key(String namespace, String name) {
        return namespace + "/" + name;
    }

    private String keyOf(T object) {
        String namespace = object.getMetadata().getNamespace();
        return key(namespace == null ? "" : namespace, object.getMetadata().getName());
    }

    private @Nullable V put(String key, T object) {
        V record;
        try {
            record = toRecord.apply(object);
        } catch (RuntimeException e) {
            LOG.warnf(e, "can't read %s %s", object.getKind(), key);
            return records.get(key);
        }
        V before = records.get(key);
        V kept = records.compute(
                key,
                (same, known) ->
                        known != null && ResourceVersions.isOlder(record.resourceVersion(), known.resourceVersion())
                                ? known
                                : record);
        if (kept.equals(record)) {
            notifyListeners(Optional.ofNullable(before), Optional.of(record));
        }
        return before;
    }

    private @Nullable V remove(String key) {
        V before = records.remove(key);
        if (before != null) {
            notifyListeners(Optional.of(before), Optional.empty());
        }
        return before;
    }

    private void notifyListeners(Optional<V> before, Optional<V> after) {
        for (Listener<V> listener : listeners) {
            try {
                listener.onChanged(before, after);
            } catch (RuntimeException e) {
                LOG.warn("a listener failed", e);
            }
        }
    }

    /** Presents the records of one informer as its store. */
    private final class Records implements ItemStore<T> {
        private final String prefix;

        /** @param namespace empty if the informer follows all objects */
        Records(String namespace) {
            this.prefix = namespace.isEmpty() ? "" : key(namespace, "");
        }

        @Override
        public String getKey(T object) {
            return keyOf(object);
        }

        @Override
        public @Nullable T put(String key, T object) {
            return stubOf(SlimInformer.this.put(key, object));
        }

        @Override
        public @Nullable T remove(String key) {
            return stubOf(SlimInformer.this.remove(key));
        }

        @Override
        public @Nullable T get(String key) {
            return stubOf(records.get(key));
        }

        @Override
        public Stream<String> keySet() {
            return records.keySet().stream().filter(key -> key.startsWith(prefix));
        }

        @Override
        public Stream<T> values() {
            return keySet().map(records::get).filter(Objects::nonNull).map(this::stub);
        }

        @Override
        public int size() {
            return prefix.isEmpty() ? records.size() : (int) keySet().count();
        }

        @Override
        public boolean isFullState() {
            return false;
        }

        private @Nullable T stubOf(@Nullable V record) {
            return record == null ? null : stub(record);
        }

        private T stub(V record) {
            T stub = blank.get();
            stub.setMetadata(new ObjectMetaBuilder()
                    .withNamespace(record.namespace().isEmpty() ? null : record.namespace())
                    .withName(record.name())
                    .withResourceVersion(record.resourceVersion())
                    .build());
            return stub;
        }
    }

    /**
     * Decides which of two states of an object is newer. Resource versions are increasing decimal numbers (Kubernetes
     * 1.35, "comparable resource versions"; with etcd they always were). Anything else counts as newer, so that the
     * order of arrival decides.
     */
    static final class ResourceVersions {
        private ResourceVersions() {}

        static boolean isOlder(String version, String than) {
            if (!isNumber(version) || !isNumber(than)) {
                return false;
            }
            return version.length() == than.length() ? version.compareTo(than) < 0 : version.length() < than.length();
        }

        private static boolean isNumber(String text) {
            return !text.isEmpty() && text.charAt(0) != '0' && text.chars().allMatch(c -> c >= '0' && c <= '9');
        }
    }
}
