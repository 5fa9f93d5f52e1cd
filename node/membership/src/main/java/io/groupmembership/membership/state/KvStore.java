package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.KvEntry;
import io.groupmembership.membership.Result;
import io.groupmembership.protocol.Limits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The key-value entries, by key. Every write gets a version of its own. */
final class KvStore {
    private static final int OVERHEAD_BYTES = 64;

    private final TreeMap<String, KvEntry> entries = new TreeMap<>();
    private long lastVersion;
    private long bytes;
    private int internalKeys;

    KvStore(long lastVersion) {
        this.lastVersion = lastVersion;
    }

    /** Why a write would change nothing; empty if it would take effect. */
    Optional<Result> refusalOf(Command.KvWrite write) {
        KvEntry before = entries.get(write.key());
        long version = before == null ? 0 : before.version();
        if (!write.condition().holds(version)) {
            return Optional.of(new Result.Refused(Result.Refusal.CONDITION_FAILED, version));
        }
        if (write instanceof Command.KvPut put && !hasRoom(put.key(), put.value())) {
            return Optional.of(new Result.Refused(Result.Refusal.STORE_FULL, Limits.STORE_BYTES));
        }
        if (write instanceof Command.KvDelete && before == null) {
            return Optional.of(new Result.Refused(Result.Refusal.KEY_NOT_FOUND, 0));
        }
        return Optional.empty();
    }

    Result put(Command.KvPut put) {
        return refusalOf(put).orElseGet(() -> {
            int keysBefore = entries.size();
            write(put.key(), put.value());
            return new Result.Written(lastVersion, entries.size() > keysBefore);
        });
    }

    boolean hasRoom(String key, byte[] value) {
        KvEntry before = entries.get(key);
        return bytes + size(key, value) - (before == null ? 0 : size(key, before.value())) <= Limits.STORE_BYTES;
    }

    /** Writes a value, even if the store is full. */
    void write(String key, byte[] value) {
        restore(key, new KvEntry(value, ++lastVersion));
    }

    void remove(String key) {
        KvEntry before = entries.remove(key);
        bytes -= before == null ? 0 : size(key, before.value());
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

    List<Map.Entry<String, KvEntry>> list(String prefix, String after, int most) {
        boolean begun = after.compareTo(prefix) >= 0;
        return entries.tailMap(begun ? after : prefix, !begun).entrySet().stream()
                .takeWhile(entry -> entry.getKey().startsWith(prefix))
                .limit(most)
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .toList();
    }

    void restore(String key, KvEntry entry) {
        KvEntry before = entries.put(key, entry);
        bytes += size(key, entry.value()) - (before == null ? 0 : size(key, before.value()));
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

    /** The number of keys that clients have written. */
    int keysOfClients() {
        return entries.size() - internalKeys;
    }

    Map<String, KvEntry> all() {
        return entries;
    }

    /** No namespace begins like this, so clients can't use such a key. */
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
