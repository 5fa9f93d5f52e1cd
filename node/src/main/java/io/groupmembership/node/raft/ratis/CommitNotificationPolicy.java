package io.groupmembership.node.raft.ratis;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tracks whether a leader must notify its followers of commits at once. Watchers and monitors wait for every change of
 * a group. But readers of a key ask the leader first, and its watchers can wait a few milliseconds. So while only keys
 * are written and nobody reads, the new commit index can travel with the next entry, which saves half of the messages.
 * Thread-safe.
 */
public final class CommitNotificationPolicy {
    /**
     * How long commits stay urgent: longer than most commits take, and much shorter than the time between two ticks.
     */
    static final long URGENT_NANOS = 20_000_000;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile long untilNanos;

    public CommitNotificationPolicy(long nowNanos) {
        untilNanos = nowNanos;
    }

    /** The listener runs when commits become urgent, and must return at once. */
    void addListener(Runnable listener) {
        listeners.add(listener);
    }

    void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    boolean isUrgent(long nowNanos) {
        return nowNanos - untilNanos < 0;
    }

    /**
     * Makes commits urgent unless the batch only writes keys. An empty batch is a barrier for reads, so it is urgent.
     */
    public void onAppend(Batch batch, long nowNanos) {
        if (batch.requests().isEmpty() || !batch.requests().stream().allMatch(CommitNotificationPolicy::changesKey)) {
            raise(nowNanos);
        }
    }

    private static boolean changesKey(CommandRequest request) {
        return request.command() instanceof Command.KvWrite
                || request.command() instanceof Command.IfLeader
                || request.command() instanceof Command.IfOwner;
    }

    /** Makes commits urgent, because somebody is about to wait for one. */
    void raise(long nowNanos) {
        boolean was = isUrgent(nowNanos);
        untilNanos = nowNanos + URGENT_NANOS;
        if (!was) {
            listeners.forEach(Runnable::run);
        }
    }
}
