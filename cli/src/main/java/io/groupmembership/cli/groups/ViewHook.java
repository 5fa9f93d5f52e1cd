package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.ControlCharacters;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a shell command with a group's latest view on its standard input, one run at a time. All changes during a run
 * give one more run. A run that fails is retried, because the last view must take effect even if no other follows.
 */
final class ViewHook {
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    private final String command;
    private final Duration timeout;
    private final Supplier<byte[]> latestView;
    private final Consumer<String> warnings;
    private byte[] applied = new byte[0];
    private boolean changed;
    private boolean ended;

    /** @param latestView may throw {@link CliFailure} */
    ViewHook(String command, Duration timeout, Supplier<byte[]> latestView, Consumer<String> warnings) {
        this.command = command;
        this.timeout = timeout;
        this.latestView = latestView;
        this.warnings = warnings;
    }

    /** Schedules a run. Can be called from any thread. */
    synchronized void onChange() {
        changed = true;
        notifyAll();
    }

    /** No more changes follow. Can be called from any thread. */
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /** Returns after {@link #end}, once the command has run for the last change. Throws if that run has failed. */
    void run() throws InterruptedException {
        Duration backoff = Duration.ZERO;
        while (awaitChange(backoff)) {
            try {
                apply(latestView.get());
                backoff = Duration.ZERO;
            } catch (CliFailure e) {
                if (isOver()) {
                    throw e;
                }
                backoff = Duration.ofSeconds(
                        Math.clamp(2 * backoff.toSeconds(), MIN_BACKOFF.toSeconds(), MAX_BACKOFF.toSeconds()));
                warnings.accept(e.line() + "; trying again in " + backoff.toSeconds() + " s");
            }
        }
    }

    private synchronized boolean isOver() {
        return ended && !changed;
    }

    /**
     * Returns whether to run.
     *
     * @param backoff zero unless the last run has failed
     */
    private synchronized boolean awaitChange(Duration backoff) throws InterruptedException {
        long endNanos = System.nanoTime() + backoff.toNanos();
        while (!changed && !ended && (backoff.isZero() || endNanos - System.nanoTime() > 0)) {
            TimeUnit.NANOSECONDS.timedWait(this, backoff.isZero() ? Long.MAX_VALUE : endNanos - System.nanoTime());
        }
        boolean runs = changed || !backoff.isZero();
        changed = false;
        return runs;
    }

    private void apply(byte[] view) throws InterruptedException {
        if (Arrays.equals(view, applied)) {
            return;
        }
        applied = new byte[0];
        Process shell;
        try {
            shell = new ProcessBuilder("/bin/sh", "-c", command)
                    .inheritIO()
                    .redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start();
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, "can't start the command: " + e.getMessage());
        }
        // on another thread, because the command may never read it
        Thread.ofPlatform().daemon().start(() -> write(view, shell));
        if (!shell.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            List<ProcessHandle> children = shell.descendants().toList();
            shell.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw new CliFailure(ExitCode.ERROR, "the command was killed after " + DurationText.of(timeout.toMillis()));
        }
        if (shell.exitValue() != 0) {
            throw new CliFailure(ExitCode.ERROR, "the command exited with " + shell.exitValue());
        }
        applied = view;
    }

    private static void write(byte[] view, Process shell) {
        try (OutputStream input = shell.getOutputStream()) {
            input.write(ControlCharacters.escapeInLines(new String(view, StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8));
            input.write('\n');
        } catch (IOException e) {
            // the command does not need it
        }
    }
}
