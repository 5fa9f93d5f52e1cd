package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.rules.output.AgentLog;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** Prints one line per error. Recurring errors are printed at most every ten seconds. */
public final class ErrorLog implements AgentLog {
    private static final String PREFIX = "gm join: ";

    private static final long THROTTLE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Consumer<String> lines;
    private boolean hasWarned;
    private long lastNanos;

    public ErrorLog(Consumer<String> lines) {
        this.lines = lines;
    }

    @Override
    public synchronized void warn(String text) {
        lines.accept(PREFIX + text);
    }

    @Override
    public synchronized void warnThrottled(String text) {
        long now = System.nanoTime();
        if (!hasWarned || now - lastNanos >= THROTTLE_NANOS) {
            hasWarned = true;
            lastNanos = now;
            warn(text);
        }
    }

    static String describe(HttpCall call, IOException e) {
        return call.node() + ": " + describe(e);
    }

    /** Describes an exception briefly, on one line. */
    public static String describe(Exception e) {
        String message = e.getMessage();
        String text = message == null || message.isBlank() ? e.getClass().getSimpleName() : message;
        String prefix = e instanceof java.net.UnknownHostException ? "unknown host " : "";
        return prefix + text.replaceAll("\\p{Cc}+", " ");
    }
}
