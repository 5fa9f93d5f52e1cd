package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What the nodes have agreed on. Raft itself is taken for granted: an entry is appended by the node that leads, if it
 * reaches a majority of the configuration when it does.
 */
final class Log {
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<Long> agreedNanos = new ArrayList<>();
    private final Map<Long, List<Proposal>> waiting = new HashMap<>();
    private final Set<Integer> configured = new HashSet<>();
    private final IdentityHashMap<Command, CommandRequest.IdempotencyKey> keys = new IdentityHashMap<>();
    private long sequence;
    int leader = -1;

    /** @param answer is given the result when the entry is first applied, by whichever node */
    record Proposal(Command command, Consumer<Result> answer) {}

    int size() {
        return entries.size();
    }

    LogEntry entry(int index) {
        return entries.get(index);
    }

    /** When it was agreed on. */
    long committedNanos(int index) {
        return agreedNanos.get(index);
    }

    Set<Integer> configured() {
        return configured;
    }

    /** This command is sent with an idempotency key. */
    void setKey(Command command, CommandRequest.IdempotencyKey key) {
        keys.put(command, key);
    }

    /** The entries after these are lost. */
    void truncate(int size) {
        entries.subList(size, entries.size()).clear();
        agreedNanos.subList(size, agreedNanos.size()).clear();
        waiting.clear();
    }

    void append(String leaderId, long nowNanos, List<Proposal> proposals) {
        long number = ++sequence;
        List<CommandRequest> requests = proposals.stream()
                .map(one -> new CommandRequest(Optional.ofNullable(keys.get(one.command())), one.command()))
                .toList();
        entries.add(new LogEntry(leaderId, nowNanos / World.MILLI, new Batch(1, number, number, requests)));
        agreedNanos.add(nowNanos);
        waiting.put(number, proposals);
    }

    /** The first application of an entry: its results are those that are answered. */
    void onApplied(int index, List<Result> results) {
        List<Proposal> proposals = waiting.remove(entries.get(index).batch().sequence());
        for (int i = 0; proposals != null && i < proposals.size(); i++) {
            proposals.get(i).answer().accept(results.get(i));
        }
    }
}
