package io.groupmembership.node.raft.ratis;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the commits of which a leader must notify its followers at once. Watchers and monitors wait for every change
 * of a group. But readers of a key ask the leader first, and its watchers can wait a moment. So while only keys are
 * written and nobody reads, the new commit index can travel with the next entry, which saves half of the messages.
 * Thread-safe.
 */
public final class CommitNotificationPolicy {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong urgentIndex = new AtomicLong(-1);

    /** The listener runs when commits become urgent, and must return at once. */
    void addListener(Runnable listener) {
        listeners.add(listener);
    }

    void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Whether somebody waits for a later commit than the one of which a follower was notified. */
    boolean isUrgent(long notifiedIndex) {
        return urgentIndex.get() > notifiedIndex;
    }

    /** Makes a commit urgent unless its batch only writes keys. An empty batch is a barrier for reads, so it is urgent. */
    public void onCommit(Batch batch, long index) {
        if (batch.requests().isEmpty() || !batch.requests().stream().allMatch(CommitNotificationPolicy::changesKey)) {
            raise(index);
        }
    }

    private static boolean changesKey(CommandRequest request) {
        return request.command() instanceof Command.KvWrite
                || request.command() instanceof Command.IfLeader
                || request.command() instanceof Command.IfOwner;
    }

    /** Makes the commits up to an index urgent, because somebody waits for them. */
    void raise(long index) {
        if (urgentIndex.getAndAccumulate(index, Math::max) < index) {
            listeners.forEach(Runnable::run);
        }
    }
}
