package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.Entry;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node, with one writer and many readers.
 *
 * <p>Readers see the state between two entries. Listeners get an entry's events once readers can see its changes, in
 * log order, on the writer's thread.
 */
public final class StateHolder {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<StateListener> listeners = new CopyOnWriteArrayList<>();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    /** Null while a snapshot is loaded, and if that has failed. */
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
    public <T> Optional<T> readAtOnce(Function<MembershipState, T> reader) {
        if (!lock.readLock().tryLock()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(state).map(reader);
        } finally {
            lock.readLock().unlock();
        }
    }

    public List<Result> apply(Entry entry, long logIndex) {
        Recorder events = new Recorder();
        List<Result> results;
        lock.writeLock().lock();
        try {
            results = state().apply(entry, logIndex, events);
        } finally {
            lock.writeLock().unlock();
        }
        events.replayTo(listeners);
        for (StateListener listener : listeners) {
            listener.applied(logIndex);
        }
        appliedUpTo(logIndex);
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

    /** Replaces the state. Readers wait meanwhile, because the heap has no room for the old state beside the new one. */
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
        for (StateListener listener : listeners) {
            listener.replaced(loaded);
        }
        appliedUpTo(logIndex);
    }

    public void snapshotBegins() {
        listeners.forEach(StateListener::snapshotBegins);
    }

    /** Records that everything up to an index has been applied, including Ratis's own entries. */
    public void appliedUpTo(long logIndex) {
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

    /** Keeps an entry's events until readers can see the changes. */
    private static final class Recorder implements EventSink {
        private final List<Consumer<StateListener>> events = new ArrayList<>();

        void replayTo(List<StateListener> listeners) {
            for (StateListener listener : listeners) {
                events.forEach(event -> event.accept(listener));
            }
        }

        @Override
        public void viewChanged(ViewChange change) {
            events.add(listener -> listener.viewChanged(change));
        }

        @Override
        public void assigned(GroupKey group, Member member) {
            events.add(listener -> listener.assigned(group, member));
        }

        @Override
        public void revoked(GroupKey group, Member member) {
            events.add(listener -> listener.revoked(group, member));
        }

        @Override
        public void ticked(String nodeId, long nonce) {
            events.add(listener -> listener.ticked(nodeId, nonce));
        }

        @Override
        public void gone(GroupKey group, Member member) {
            events.add(listener -> listener.gone(group, member));
        }

        @Override
        public void groupForgotten(GroupKey group) {
            events.add(listener -> listener.groupForgotten(group));
        }

        @Override
        public void shardsChanged(GroupKey group, Set<Long> incarnations) {
            events.add(listener -> listener.shardsChanged(group, incarnations));
        }

        @Override
        public void policyChanged(GroupKey group, GroupPolicy policy) {
            events.add(listener -> listener.policyChanged(group, policy));
        }

        @Override
        public void nodeChanged(NodeRecord node) {
            events.add(listener -> listener.nodeChanged(node));
        }

        @Override
        public void recovered() {
            events.add(StateListener::recovered);
        }
    }
}
