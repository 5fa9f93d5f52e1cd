package io.groupmembership.bench;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/** The members of one group, which a fixed number of callers start and stop. */
final class MemberPool {
    private static final int CALLERS = 32;

    interface Member {
        void leave() throws InterruptedException;

        default boolean lacksStream() {
            return false;
        }
    }

    interface Joiner {
        /** Starts a member, and returns once it has joined. */
        Member join(String memberId) throws InterruptedException;
    }

    private interface Step {
        void take(int index) throws InterruptedException;
    }

    private final Joiner joiner;
    private final AtomicReferenceArray<Member> members;
    private final AtomicLong numbers = new AtomicLong();

    MemberPool(int size, Joiner joiner) {
        this.joiner = joiner;
        this.members = new AtomicReferenceArray<>(size);
    }

    BenchResult join() throws InterruptedException {
        return measure("join", this::fill);
    }

    /** Replaces each member once, the oldest first. */
    BenchResult rollOut() throws InterruptedException {
        return measure("roll-out", index -> {
            members.get(index).leave();
            fill(index);
        });
    }

    BenchResult leave() throws InterruptedException {
        return measure("leave", index -> members.get(index).leave());
    }

    boolean lacksStreams() {
        return IntStream.range(0, members.length())
                .anyMatch(index -> members.get(index).lacksStream());
    }

    private void fill(int index) throws InterruptedException {
        members.set(index, joiner.join(BenchGroup.memberId(numbers.incrementAndGet())));
    }

    private BenchResult measure(String name, Step step) throws InterruptedException {
        Histogram nanos = new SynchronizedHistogram(1_000, 120_000_000_000L, 3);
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> caller = () -> {
            for (int index = next.getAndIncrement(); index < members.length(); index = next.getAndIncrement()) {
                long startNanos = System.nanoTime();
                step.take(index);
                BenchResult.record(nanos, System.nanoTime() - startNanos);
            }
            return true;
        };
        long begunNanos = System.nanoTime();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> ended : callers.invokeAll(Collections.nCopies(CALLERS, caller))) {
                if (ended.state() == Future.State.FAILED) {
                    throw ended.exceptionNow() instanceof RuntimeException failure
                            ? failure
                            : new IllegalStateException(ended.exceptionNow());
                }
            }
        }
        return BenchResult.of(name, CALLERS, members.length(), (System.nanoTime() - begunNanos) / 1e9, nanos, 0, 0);
    }
}
