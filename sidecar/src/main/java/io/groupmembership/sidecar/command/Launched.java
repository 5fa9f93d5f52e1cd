package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.sidecar.member.StopMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A command whose parent is a launcher. The launcher sends all signals, and keeps the deadlines whatever happens to the
 * agent. If the launcher is killed, this kills the command at once. Times are those of the boot clock.
 */
final class Launched implements Child {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int KILLED = 137;

    /** These two are longer than the launcher's own limits. */
    private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

    private static final Duration STOP_COMMAND_LIMIT = Duration.ofSeconds(65);

    /**
     * How a run has ended.
     *
     * @param failure why some of its work may go on; empty if nothing is left
     */
    record End(int exitCode, Optional<String> failure) {}

    /** @param stopNanos between the stop signal and SIGKILL if the agent is killed */
    record Times(long terminateAtNanos, long killAtNanos, long stopNanos) {}

    private final LauncherLink link;
    private final StopMethod method;
    private final Map<String, String> environment;
    private final Consumer<String> remarks;
    private final Runnable changed;
    private final long pid;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final CompletableFuture<End> end = new CompletableFuture<>();
    private volatile boolean interrupted;
    private volatile boolean released;

    /** The launcher has not started the command, because its deadline had passed. */
    static final class TooLate extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * @param remarks gets what the user should know
     * @param changed is called on another thread after each message of the launcher
     */
    Launched(
            List<String> command,
            Map<String, String> environment,
            StopMethod method,
            Times times,
            Consumer<String> remarks,
            Runnable changed)
            throws IOException {
        this.method = method;
        this.environment = environment;
        this.remarks = remarks;
        this.changed = changed;
        CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
        startFollower(hasStarted);
        try {
            link = new LauncherLink(command, environment);
            link.send("run " + method.signal().number() + (method.onlyFirst() ? " 1 " : " 0 ") + times.stopNanos() + " "
                    + times.terminateAtNanos() + " " + times.killAtNanos() + " "
                    + method.command().orElse(""));
            Optional<String> answer = link.receive();
            if (answer.filter(message -> message.startsWith("started ")).isEmpty()) {
                throw notStarted(answer);
            }
            pid = Long.parseLong(rest(answer.get()));
            hasStarted.complete(true);
        } finally {
            hasStarted.complete(false);
        }
    }

    /** Before the command: at a limit of processes, it must not run without a thread that follows it. */
    private void startFollower(CompletableFuture<Boolean> hasStarted) throws IOException {
        try {
            Thread.ofPlatform().name("command").daemon().stackSize(256 * 1024).start(() -> {
                if (hasStarted.join()) {
                    follow();
                }
            });
        } catch (OutOfMemoryError e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static Launched withoutDeadline(
            List<String> command, Map<String, String> environment, Duration grace, Consumer<String> remarks)
            throws IOException {
        return new Launched(
                command, environment, StopMethod.USUAL, new Times(NEVER, NEVER, grace.toNanos()), remarks, () -> {});
    }

    private IOException notStarted(Optional<String> answer) {
        if (answer.isEmpty()) {
            // it may have started the command just before
            Optional<String> _ = cleanUp();
            return new IOException("its launcher has ended");
        }
        Optional<String> _ = link.receive();
        return answer.get().equals("late") ? new TooLate() : new IOException(rest(answer.get()));
    }

    private static String rest(String message) {
        return message.substring(message.indexOf(' ') + 1);
    }

    private void follow() {
        for (Optional<String> message = link.receive(); message.isPresent(); message = link.receive()) {
            take(message.get());
            changed.run();
        }
        if (!end.isDone() && !released) {
            interrupted |= !exit.isDone();
            remarks.accept("killing the command, because its launcher has ended");
            finish(KILLED, cleanUp());
            changed.run();
        }
    }

    private void take(String message) {
        String[] words = message.split(" ", -1);
        switch (words[0]) {
            case "stopping" -> interrupted |= !exit.isDone();
            case "killed" -> remarks.accept("the command has not ended in time, and got SIGKILL");
            case "exited" -> exit.complete(Integer.valueOf(words[1]));
            case "survived" -> finish(KILLED, survived(rest(message)));
            case "ended" -> finish(Integer.parseInt(words[1]), ofStopCommand(Integer.parseInt(words[2])));
            default -> remarks.accept("the launcher is of another release: it says " + words[0]);
        }
    }

    /** Completes the end before the exit, so that a thread that waits for the exit can tell if processes are left. */
    private void finish(int exitCode, Optional<String> failure) {
        end.complete(new End(exit.getNow(exitCode), failure));
        exit.complete(exitCode);
    }

    /** Does the work of a launcher that was killed. */
    private Optional<String> cleanUp() {
        try {
            Set<Long> survivors = Launchers.killStrays();
            Optional<String> failure = Optional.empty();
            if (method.command().isPresent()) {
                Launched stop = withoutDeadline(
                        List.of("/bin/sh", "-c", method.command().get()), environment, STOP_COMMAND_LIMIT, _ -> {});
                int exitCode = await(stop.exit, STOP_COMMAND_LIMIT).orElse(KILLED);
                stop.end(Duration.ZERO);
                failure = ofStopCommand(exitCode);
            }
            return survivors.isEmpty()
                    ? failure
                    : survived(survivors.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        } catch (IOException | InterruptedException e) {
            return Optional.of("can't run the stop command: " + e.getMessage());
        }
    }

    private static Optional<String> survived(String pids) {
        return Optional.of(
                "can't kill the processes " + pids + " of the command: they hang, or belong to another user");
    }

    private static Optional<String> ofStopCommand(int exitCode) {
        return exitCode == 0 ? Optional.empty() : Optional.of("the stop command has failed with code " + exitCode);
    }

    void setDeadlines(long terminateAtNanos, long killAtNanos) {
        link.send("until " + terminateAtNanos + " " + killAtNanos);
    }

    /** Whether the launcher has begun to stop the command, or was killed, before the first process had exited. */
    boolean wasInterrupted() {
        return interrupted;
    }

    /** @param killAtNanos its last deadline; a launcher that is silent for long after that counts as a failure */
    Optional<End> endBy(long killAtNanos, long nowNanos) throws InterruptedException {
        Duration limit = method.command().isPresent() ? KILL_LIMIT.plus(STOP_COMMAND_LIMIT) : KILL_LIMIT;
        if (nowNanos - killAtNanos > limit.toNanos() && !end.isDone()) {
            // after a pause of the agent, the launcher's last message may still be on its way
            end.complete(await(end, Duration.ofSeconds(1))
                    .orElse(new End(KILLED, Optional.of("the command's launcher does not answer"))));
        }
        return Optional.ofNullable(end.getNow(null));
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public CompletableFuture<Integer> exit() {
        return exit;
    }

    @Override
    public void signal(int number) {
        link.send("signal " + number);
    }

    @Override
    public boolean hasEnded() {
        return end.isDone() && end.join().failure().isEmpty();
    }

    @Override
    public void end(Duration grace) throws InterruptedException {
        setDeadlines(0, BootClock.system().nanos() + grace.toNanos());
        // after that, the launcher goes on trying
        Optional<End> _ = await(end, grace.plus(KILL_LIMIT));
    }

    /** Unlike completeOnTimeout, this needs no further thread. */
    private static <T> Optional<T> await(CompletableFuture<T> result, Duration limit) throws InterruptedException {
        try {
            return Optional.of(result.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    @Override
    public void release() {
        released = true;
        link.send("release");
    }
}
