package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.clock.BootClock;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A small shell process next to the agent, for one run of a command. It ends the command if the agent is killed, and at
 * a deadline if the agent is frozen. {@code keeper.sh} describes the lines between the two. Not thread-safe.
 */
final class Keeper {
    private static final Duration END_LIMIT = Duration.ofSeconds(1);
    private static final long TICK_NANOS = 10_000_000;

    /** Far fewer than the pipe holds, so that a frozen keeper never blocks the agent. */
    private static final int MAX_UNREAD_LINES = 100;

    private final long mark;
    private final Process shell;
    private int unreadLines;
    private boolean signalled;

    /**
     * Call this before the command starts, so that the command is always guarded.
     *
     * @param grace the longest time from SIGTERM to SIGKILL if the agent is killed
     */
    Keeper(Duration grace) throws IOException {
        this(grace, CommandProcesses.newMark());
    }

    /** @param mark it ends all processes whose mark begins with these digits */
    Keeper(Duration grace, long mark) throws IOException {
        this.mark = mark;
        String script;
        try (InputStream in = Objects.requireNonNull(Keeper.class.getResourceAsStream("keeper.sh"))) {
            script = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        // not an argument, which would fill the screen in a list of processes
                        "eval \"$GM_KEEPER\"",
                        "gm-keeper",
                        Long.toString(mark),
                        Long.toString(grace.toNanos() / TICK_NANOS))
                // close the inherited output, so that readers of the command's output see its end
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // in a session of its own, it survives a signal to the agent's process group, as from kill -9 %1 in a shell
        Stream.of("/usr/bin/setsid", "/bin/setsid")
                .filter(program -> new File(program).canExecute())
                .findFirst()
                .ifPresent(builder.command()::addFirst);
        builder.environment().put("GM_KEEPER", script);
        // the command's own PATH may lack the system's tools
        builder.environment().merge("PATH", "/usr/bin:/bin", (own, system) -> own + ":" + system);
        shell = LimitMark.startUnmarked(builder);
    }

    /** For the command's processes. */
    long mark() {
        return mark;
    }

    /** The command has started. */
    void keep(long pid) {
        write("pid " + pid);
    }

    /** The times are those of the boot clock. */
    void signalAt(long terminateAtNanos, long killAtNanos) throws IOException {
        write("until " + ticks(terminateAtNanos) + " " + ticks(killAtNanos));
    }

    /** The agent sends SIGTERM itself. */
    void killAt(long killAtNanos) throws IOException {
        write("kill " + ticks(killAtNanos));
    }

    /** Containers may have their own /proc/uptime. A pause in here makes the result earlier, never later. */
    private static long ticks(long bootNanos) throws IOException {
        String uptime;
        try (InputStream in = new FileInputStream("/proc/uptime")) {
            uptime = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
        long nowTicks = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
        return nowTicks + Math.floorDiv(bootNanos - BootClock.system().nanos(), TICK_NANOS);
    }

    /** Whether its deadline has passed, so that it is ending the command. */
    boolean hasSignalled() {
        InputStream output = shell.getInputStream();
        try {
            while (output.available() > 0) {
                boolean isReceipt = output.read() == '.';
                unreadLines -= isReceipt ? 1 : 0;
                signalled |= !isReceipt;
            }
        } catch (IOException e) {
            // somebody has killed it
        }
        return signalled;
    }

    /** Whether it waits for its deadline, and is neither dead nor frozen. */
    boolean isKeeping() {
        return !hasSignalled() && shell.isAlive() && unreadLines < MAX_UNREAD_LINES;
    }

    /** The agent has dealt with the command. */
    void release() {
        write("over");
    }

    /** Like {@link #release}, but waits for its end. */
    void dismiss() throws InterruptedException {
        release();
        if (!shell.waitFor(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            shell.destroyForcibly();
        }
    }

    private void write(String line) {
        OutputStream input = shell.getOutputStream();
        unreadLines++;
        try {
            input.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            input.flush();
        } catch (IOException e) {
            // somebody has killed it
        }
    }
}
