package io.groupmembership.node.api.state;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;

/**
 * Gives the next turn to the namespace whose items have cost the least. A namespace that was idle starts level with the
 * one that had the last turn, so it can't save up. Each namespace's items keep their order. Not thread-safe.
 */
final class FairQueue<T> {
    /** An item that is being worked on. */
    record Turn<T>(String namespace, T item) {}

    private final class Account {
        private final String namespace;
        private final Queue<T> items = new ArrayDeque<>();
        private long cost = levelCost;
        private int running;

        Account(String namespace) {
            this.namespace = namespace;
        }
    }

    private final Map<String, Account> accounts = new HashMap<>();
    private final NavigableSet<Account> waiting = new TreeSet<>(
            Comparator.<Account>comparingLong(account -> account.cost).thenComparing(account -> account.namespace));
    private long levelCost;

    int waiting(String namespace) {
        Account account = accounts.get(namespace);
        return account == null ? 0 : account.items.size();
    }

    void add(String namespace, T item) {
        Account account = accounts.computeIfAbsent(namespace, Account::new);
        account.items.add(item);
        waiting.add(account);
    }

    /** Removes the next item; there must be one. Pass the result to {@link #finish}. */
    Turn<T> next() {
        Account account = waiting.getFirst();
        levelCost = Math.max(levelCost, account.cost);
        account.running++;
        T item = account.items.remove();
        if (account.items.isEmpty()) {
            waiting.remove(account);
        }
        return new Turn<>(account.namespace, item);
    }

    void finish(Turn<T> turn, long cost) {
        Account account = Objects.requireNonNull(accounts.get(turn.namespace()));
        waiting.remove(account);
        account.cost += cost;
        account.running--;
        if (!account.items.isEmpty()) {
            waiting.add(account);
        } else if (account.running == 0) {
            accounts.remove(turn.namespace());
        }
    }
}
