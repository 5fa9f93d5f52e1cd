package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.show.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --max-wait}, and the polling until a request has taken effect. */
final class MaxWaitOption {
    private static final long MIN_POLL_MILLIS = 5;
    private static final long MAX_POLL_MILLIS = 500;

    @Option(
            names = "--max-wait",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long to wait (default 1m). The request stays in force after that.")
    private @Nullable Duration maxWait;

    boolean isGiven() {
        return maxWait != null;
    }

    /** @param obstacle says what is still in the way; empty when the wait is over */
    void awaitCleared(Supplier<Optional<String>> obstacle) throws InterruptedException {
        Duration timeout = maxWait == null ? Duration.ofMinutes(1) : maxWait;
        long begunNanos = System.nanoTime();
        for (Optional<String> left = obstacle.get(); left.isPresent(); left = obstacle.get()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - begunNanos);
            if (waited.compareTo(timeout) >= 0) {
                throw new CliFailure(
                        ExitCode.ERROR, "after " + DurationText.of(timeout.toMillis()) + ", " + left.get());
            }
            Thread.sleep(Math.clamp(waited.toMillis() / 10, MIN_POLL_MILLIS, MAX_POLL_MILLIS));
        }
    }
}
