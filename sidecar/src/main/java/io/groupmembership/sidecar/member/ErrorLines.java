package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.rules.Remarks;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** Prints one line per error. Recurring errors are printed at most every ten seconds. */
public final class ErrorLines implements Remarks {
    private static final String PREFIX = "gm join: ";

    private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();

    private final Consumer<String> lines;
    private boolean spoken;
    private long lastNanos;

    public ErrorLines(Consumer<String> lines) {
        this.lines = lines;
    }

    @Override
    public synchronized void say(String text) {
        lines.accept(PREFIX + text);
    }

    @Override
    public synchronized void sayAtTimes(String text) {
        long now = System.nanoTime();
        if (!spoken || now - lastNanos >= QUIET_NANOS) {
            spoken = true;
            lastNanos = now;
            say(text);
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
        return prefix + text.replaceAll("\\p{Cntrl}+", " ");
    }
}
