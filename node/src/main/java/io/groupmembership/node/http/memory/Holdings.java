package io.groupmembership.node.http.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Counts how much of a shared pool each namespace holds. Not thread-safe. */
public final class Holdings {
    private final Map<String, Long> amounts = new HashMap<>();
    private long total;

    /** A negative amount is given back. */
    public void add(String namespace, long amount) {
        total += amount;
        if (amounts.merge(namespace, amount, Long::sum) == 0) {
            amounts.remove(namespace);
        }
    }

    public long of(String namespace) {
        return amounts.getOrDefault(namespace, 0L);
    }

    public long total() {
        return total;
    }

    /** Returns the equal share of an amount, among those that hold something and this namespace. */
    public long equalShare(long amount, String namespace) {
        return amount / (amounts.size() + (amounts.containsKey(namespace) ? 0 : 1));
    }

    /**
     * Returns the namespace that holds the most, if that is at least two units more than the newcomer's. It is then
     * above an equal share, and still holds no less than the newcomer's after it has given up a unit.
     */
    public Optional<String> givingWayTo(String newcomer, long unit) {
        return amounts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(largest -> largest.getValue() >= of(newcomer) + 2 * unit)
                .map(Map.Entry::getKey);
    }

    public Map<String, Long> byNamespace() {
        return Map.copyOf(amounts);
    }
}
