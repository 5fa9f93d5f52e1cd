package io.groupmembership.node.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes items from one thread to another, in order, and never blocks the sender. When it is full, it accepts nothing
 * until the receiver has emptied it and knows that items are missing. All later items are then newer than the lost
 * ones, so one read of the state makes up for the loss.
 */
final class LossyQueue<T> {
    private record Item<T>(T value, long bytes) {}

    private final ArrayBlockingQueue<Item<T>> queue;
    private final long fullBytes;
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean hasLoss;

    /** Creates a queue that is full once it has this many items, or this many bytes. */
    LossyQueue(int capacity, long fullBytes) {
        this.queue = new ArrayBlockingQueue<>(capacity);
        this.fullBytes = fullBytes;
    }

    /** Adds an item, or drops it if the queue is full. Only the sender may call this. */
    void offer(T item, long bytes) {
        if (hasLoss) {
            return;
        }
        if (queuedBytes.get() < fullBytes && queue.offer(new Item<>(item, bytes))) {
            queuedBytes.addAndGet(bytes);
        } else {
            hasLoss = true;
        }
    }

    /** Records a loss without an item. Called by the sender alone. */
    void markLoss() {
        hasLoss = true;
    }

    /** Moves the items out, and returns whether later ones were lost. Called by the receiver alone. */
    boolean drainTo(Collection<? super T> items) {
        boolean lost = hasLoss;
        List<Item<T>> drained = new ArrayList<>();
        queue.drainTo(drained);
        for (Item<T> item : drained) {
            queuedBytes.addAndGet(-item.bytes);
            items.add(item.value);
        }
        if (lost) {
            hasLoss = false;
        }
        return lost;
    }
}
