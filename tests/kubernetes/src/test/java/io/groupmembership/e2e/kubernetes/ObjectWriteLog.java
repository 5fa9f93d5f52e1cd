package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** When objects of one kind were written, as a watch tells it: each write is one event. */
final class ObjectWriteLog<T extends HasMetadata> implements Watcher<T> {
    private final Queue<Long> times = new ConcurrentLinkedQueue<>();
    private final Consumer<T> listener;
    private volatile boolean lost;

    /** @param listener sees each object that was written */
    ObjectWriteLog(Consumer<T> listener) {
        this.listener = listener;
    }

    @Override
    public void eventReceived(Action action, T object) {
        if (action == Action.ADDED || action == Action.MODIFIED || action == Action.DELETED) {
            times.add(action == Action.DELETED ? Instant.now().getEpochSecond() : secondOfLastWrite(object));
            listener.accept(object);
        }
    }

    /** By the API server's clock, because a watch that stalls delivers the events of several seconds at once. */
    private static long secondOfLastWrite(HasMetadata object) {
        return object.getMetadata().getManagedFields().stream()
                .mapToLong(fields -> Instant.parse(fields.getTime()).getEpochSecond())
                .max()
                .orElseThrow();
    }

    @Override
    public void onClose(WatcherException cause) {
        lost = true;
    }

    /** Whether events may be missing. */
    boolean lost() {
        return lost;
    }

    void forget() {
        times.clear();
    }

    int count() {
        return times.size();
    }

    /** The most writes of all these within any such time. */
    static int max(Duration within, ObjectWriteLog<?>... all) {
        List<Long> sorted = Stream.of(all)
                .flatMap(writes -> Stream.of(writes.times.toArray(Long[]::new)))
                .sorted()
                .toList();
        ArrayDeque<Long> window = new ArrayDeque<>();
        int max = 0;
        for (long time : sorted) {
            window.add(time);
            while (time - window.getFirst() >= within.toSeconds()) {
                window.removeFirst();
            }
            max = Math.max(max, window.size());
        }
        return max;
    }
}
