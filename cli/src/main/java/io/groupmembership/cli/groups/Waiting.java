package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.show.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Waits for the effect of a request, within a time limit. */
final class Waiting {
    private static final long SHORTEST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 500;

    @Option(
            names = "--max-wait",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long to wait (default 1m). The request stays in force after that.")
    private @Nullable Duration given;

    boolean isGiven() {
        return given != null;
    }

    /** @param obstacle says what is still in the way; empty when the wait is over */
    void until(Supplier<Optional<String>> obstacle) throws InterruptedException {
        Duration limit = given == null ? Duration.ofMinutes(1) : given;
        long begunNanos = System.nanoTime();
        for (Optional<String> left = obstacle.get(); left.isPresent(); left = obstacle.get()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - begunNanos);
            if (waited.compareTo(limit) >= 0) {
                throw new CliFailure(ExitCode.ERROR, "after " + DurationText.of(limit.toMillis()) + ", " + left.get());
            }
            Thread.sleep(Math.clamp(waited.toMillis() / 10, SHORTEST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS));
        }
    }
}
