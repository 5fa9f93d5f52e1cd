package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.membership.state.NamespaceTable.Usage;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The key-value entries, by key. Every write gets a version of its own. */
final class KvStore {
    static final Result FULL = new Result.Refused(Result.Refusal.STORE_FULL, Limits.STORE_BYTES);

    private static final int OVERHEAD_BYTES = 64;

    private final TreeMap<String, KvEntry> entries = new TreeMap<>();
    private final NamespaceTable namespaces = new NamespaceTable();
    private long lastVersion;
    private long bytes;
    private int internalKeys;

    KvStore(long lastVersion) {
        this.lastVersion = lastVersion;
    }

    /**
     * Returns the table in which this store counts its keys. It is created here, because a store is filled before the
     * rest of its state.
     */
    NamespaceTable namespaces() {
        return namespaces;
    }

    /** Returns why a write would change nothing; empty if it would take effect. */
    Optional<Result> refusalOf(Command.KvWrite write) {
        KvEntry before = entries.get(write.key());
        long version = before == null ? 0 : before.version();
        if (!write.condition().holds(version)) {
            return Optional.of(new Result.Refused(Result.Refusal.CONDITION_FAILED, version));
        }
        if (write instanceof Command.KvPut put) {
            return refusalIfFull(put.key(), put.value());
        }
        return before == null ? Optional.of(new Result.Refused(Result.Refusal.KEY_NOT_FOUND, 0)) : Optional.empty();
    }

    /** Returns the refusal if the value would exceed the limit of its namespace or of the store. */
    Optional<Result> refusalIfFull(String key, byte[] value) {
        long more = growth(key, entries.get(key), value);
        return namespaceOf(key)
                .flatMap(namespace -> namespaces.refusalOf(namespace, NamespaceLimit.KEY_BYTES, more))
                .or(() -> bytes + more <= Limits.STORE_BYTES ? Optional.empty() : Optional.of(FULL));
    }

    Result put(Command.KvPut put) {
        return refusalOf(put).orElseGet(() -> {
            int keysBefore = entries.size();
            write(put.key(), put.value());
            return new Result.Written(lastVersion, entries.size() > keysBefore);
        });
    }

    boolean hasRoom(String key, byte[] value) {
        return refusalIfFull(key, value).isEmpty();
    }

    /** Writes a value, even if the store is full. */
    void write(String key, byte[] value) {
        restore(key, new KvEntry(value, ++lastVersion));
    }

    void remove(String key) {
        KvEntry before = entries.remove(key);
        count(key, before == null ? 0 : -size(key, before.value()));
        internalKeys -= before != null && isInternal(key) ? 1 : 0;
    }

    Result delete(Command.KvDelete delete) {
        return refusalOf(delete).orElseGet(() -> {
            remove(delete.key());
            return new Result.Done();
        });
    }

    Optional<KvEntry> get(String key) {
        return Optional.ofNullable(entries.get(key));
    }

    List<Map.Entry<String, KvEntry>> list(String prefix, String after, int max) {
        boolean begun = after.compareTo(prefix) >= 0;
        return entries.tailMap(begun ? after : prefix, !begun).entrySet().stream()
                .takeWhile(entry -> entry.getKey().startsWith(prefix))
                .limit(max)
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .toList();
    }

    void restore(String key, KvEntry entry) {
        KvEntry before = entries.put(key, entry);
        count(key, growth(key, before, entry.value()));
        internalKeys += before == null && isInternal(key) ? 1 : 0;
    }

    /** Gives all values new versions above this one, in the order of keys. Later versions are larger too. */
    void raiseVersions(long floor) {
        lastVersion = Math.max(lastVersion, floor);
        entries.replaceAll((_, entry) -> new KvEntry(entry.value(), ++lastVersion));
    }

    long lastVersion() {
        return lastVersion;
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return entries.size();
    }

    /** Returns the number of keys that clients have written. */
    int clientKeyCount() {
        return entries.size() - internalKeys;
    }

    Map<String, KvEntry> all() {
        return entries;
    }

    private void count(String key, long more) {
        bytes += more;
        namespaceOf(key).ifPresent(namespace -> namespaces.count(namespace, Usage.NONE, Usage.ofKeys(more)));
    }

    /**
     * Returns the namespace that a key counts against. The record of a kept member or drain belongs to its namespace.
     * Other records of the nodes belong to none.
     */
    static Optional<String> namespaceOf(String key) {
        int start =
                key.startsWith(KeptMemberTable.PREFIX) || key.startsWith(DrainTable.PREFIX) ? key.indexOf('/') + 1 : 0;
        int end = key.indexOf('/', start);
        return end <= start || (start == 0 && isInternal(key))
                ? Optional.empty()
                : Optional.of(key.substring(start, end));
    }

    private static long growth(String key, @Nullable KvEntry before, byte[] value) {
        return size(key, value) - (before == null ? 0 : size(key, before.value()));
    }

    /**
     * Returns whether the key is reserved for the nodes. No namespace begins with an underscore, so clients can't use
     * it.
     */
    private static boolean isInternal(String key) {
        return key.startsWith("_");
    }

    private static long size(String key, byte[] value) {
        return size(key, value.length);
    }

    static long size(String key, long valueBytes) {
        return OVERHEAD_BYTES + key.length() + valueBytes;
    }
}
