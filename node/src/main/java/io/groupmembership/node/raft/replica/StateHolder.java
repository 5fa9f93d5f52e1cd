package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.EventBuffer;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's copy of the replicated state, for one writer and many readers.
 *
 * <p>Readers see the state between two entries. Listeners get an entry's events once readers can see its changes, in
 * log order, on the writer's thread.
 */
public final class StateHolder {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<StateListener> listeners = new CopyOnWriteArrayList<>();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    /** The state is null while a snapshot is loaded, and if that has failed. */
    private @Nullable MembershipState state;

    private long appliedIndex = -1;

    public StateHolder(MembershipState initial) {
        this.state = initial;
    }

    private record Waiter(long index, CompletableFuture<Void> done) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(index, other.index);
        }
    }

    public void addListener(StateListener listener) {
        listeners.add(listener);
    }

    public <T> T read(Function<MembershipState, T> reader) {
        lock.readLock().lock();
        try {
            return reader.apply(state());
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Reads the state without waiting; empty if it is changing right now. */
    public <T> Optional<T> tryRead(Function<MembershipState, T> reader) {
        if (!lock.readLock().tryLock()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(state).map(reader);
        } finally {
            lock.readLock().unlock();
        }
    }

    public List<Result> apply(LogEntry entry, long logIndex) {
        EventBuffer events = new EventBuffer();
        List<Result> results;
        lock.writeLock().lock();
        try {
            results = state().apply(entry, logIndex, events);
        } finally {
            lock.writeLock().unlock();
        }
        listeners.forEach(events::replayTo);
        listeners.forEach(listener -> listener.onApplied(logIndex));
        advanceAppliedIndex(logIndex);
        return results;
    }

    private MembershipState state() {
        if (state == null) {
            throw new UnavailableException("this node could not load its snapshot", false);
        }
        return state;
    }

    /** Reads the state of a snapshot. */
    public interface Loader {
        MembershipState load() throws IOException;
    }

    /**
     * Replaces the state. Readers wait meanwhile, because the heap has no room for the old state beside the new one.
     */
    public void replace(Loader snapshot, long logIndex) throws IOException {
        MembershipState loaded;
        lock.writeLock().lock();
        try {
            state = null;
            loaded = snapshot.load();
            state = loaded;
        } finally {
            lock.writeLock().unlock();
        }
        listeners.forEach(listener -> listener.onStateReplaced(loaded));
        advanceAppliedIndex(logIndex);
    }

    public void notifySnapshotStart() {
        listeners.forEach(StateListener::onSnapshotStart);
    }

    /** Records that everything up to an index has been applied, including Ratis's own entries. */
    public void advanceAppliedIndex(long logIndex) {
        List<Waiter> done = new ArrayList<>();
        synchronized (waiters) {
            appliedIndex = Math.max(appliedIndex, logIndex);
            for (Waiter next = waiters.peek(); next != null && next.index <= appliedIndex; next = waiters.peek()) {
                done.add(waiters.remove());
            }
        }
        done.forEach(waiter -> waiter.done.complete(null));
    }

    /** Completes once the entry with this index is applied. The caller sets the timeout. */
    public CompletableFuture<Void> whenApplied(long logIndex) {
        Waiter waiter = new Waiter(logIndex, new CompletableFuture<>());
        synchronized (waiters) {
            if (logIndex <= appliedIndex) {
                waiter.done.complete(null);
            } else {
                waiters.add(waiter);
            }
        }
        return waiter.done;
    }
}
