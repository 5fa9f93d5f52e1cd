package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A check whose command the launcher of a pod runs. The launcher asks for an order, and reports the exit code. An order
 * stays open until it has a result, because the request that gets it first may be that of a process that has ended.
 */
public final class LauncherCheck implements Probe {
    /** The exit code with which the launcher reports that it has killed a command at its timeout. */
    public static final int TIMED_OUT = 124;

    /** The time for the detour through the launcher, which enforces the timeout itself. */
    private static final Duration EXTRA_TIME = Duration.ofSeconds(2);

    /** One run of the command. */
    public record Order(long ticket, Duration timeout) {}

    /** It starts at random, so that a result for an earlier sidecar does not count. */
    private long ticket = ThreadLocalRandom.current().nextLong(1L << 48);

    private Optional<Order> open = Optional.empty();
    private int exitCode;

    @Override
    public synchronized void run(Duration timeout) throws IOException, InterruptedException {
        open = Optional.of(new Order(++ticket, timeout));
        notifyAll();
        awaitUntil(() -> open.isEmpty(), timeout.plus(EXTRA_TIME));
        if (open.isPresent()) {
            open = Optional.empty();
            throw new IOException("the launcher has not run the check's command: see the application's container");
        }
        if (exitCode == TIMED_OUT) {
            throw new IOException("the check's command has not ended within " + Durations.text(timeout.toMillis()));
        }
        if (exitCode != 0) {
            throw new IOException("the check's command exited with " + exitCode);
        }
    }

    /** Returns empty if no check is due within the timeout. */
    public synchronized Optional<Order> awaitOrder(Duration timeout) throws InterruptedException {
        awaitUntil(() -> open.isPresent(), timeout);
        return open;
    }

    /** Ignores a result that is too late. */
    public synchronized void onResult(long ofTicket, int code) {
        if (open.isPresent() && open.get().ticket == ofTicket) {
            open = Optional.empty();
            exitCode = code;
            notifyAll();
        }
    }

    private synchronized void awaitUntil(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
    }
}
