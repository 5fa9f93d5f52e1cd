package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.command.Signal;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Starts a command through a launcher, and exchanges messages with it. The launcher sends all signals, and keeps the
 * deadlines whatever happens to the agent. If the launcher is killed, this kills the command at once. Times are those
 * of the boot clock.
 */
final class LauncherClient implements CommandRun.Launcher {
    /** A stop command must finish even if its output is closed. A launcher does the same when it starts one. */
    private static final String IGNORE_SIGPIPE = "trap '' PIPE; ";

    private final LauncherSocket socket;
    private final CommandSpec spec;
    private final Consumer<String> warnings;
    private final Consumer<CommandRun.Status> reports;
    private final long pid;
    private CommandRun.Status status = CommandRun.Status.RUNNING;
    private volatile boolean released;

    /** The parameters are explained at {@link ChildProcesses#start}. */
    LauncherClient(
            CommandSpec spec,
            CommandRun.Deadlines deadlines,
            Consumer<String> warnings,
            Consumer<CommandRun.Status> reports)
            throws IOException {
        this.spec = spec;
        this.warnings = warnings;
        this.reports = reports;
        StopMethod method = spec.stop();
        CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
        startReader(hasStarted);
        try {
            socket = new LauncherSocket(spec.command(), spec.environment());
            socket.send(
                    "run " + spec.promiseFd() + " " + method.signal().number() + (method.onlyFirst() ? " 1 " : " 0 ")
                            + deadlines.stopNanos() + " "
                            + deadlines.terminateAtNanos() + " " + deadlines.killAtNanos() + " "
                            + method.command().orElse(""));
            Optional<String> answer = socket.receive();
            if (answer.filter(message -> message.startsWith("started ")).isEmpty()) {
                throw notStarted(answer);
            }
            pid = Long.parseLong(rest(answer.get()));
            hasStarted.complete(true);
        } finally {
            hasStarted.complete(false);
        }
    }

    /**
     * Starts the thread that reads the launcher's messages. It starts first, so that a limit on processes can't leave
     * the command running without it.
     */
    private void startReader(CompletableFuture<Boolean> hasStarted) throws IOException {
        try {
            Thread.ofPlatform().name("command").daemon().stackSize(256 * 1024).start(() -> {
                if (hasStarted.join()) {
                    readMessages();
                }
            });
        } catch (OutOfMemoryError e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private IOException notStarted(Optional<String> answer) {
        if (answer.isEmpty()) {
            // it may have started the command just before
            Optional<String> _ = cleanUp();
            return new IOException("its launcher has ended");
        }
        Optional<String> _ = socket.receive();
        return answer.get().equals("late")
                ? new ChildProcesses.DeadlinePassedException()
                : new IOException(rest(answer.get()));
    }

    private static String rest(String message) {
        return message.substring(message.indexOf(' ') + 1);
    }

    private void readMessages() {
        for (Optional<String> message = socket.receive(); message.isPresent(); message = socket.receive()) {
            status = statusAfter(message.get());
            reports.accept(status);
        }
        if (status.end().isEmpty() && !released) {
            warnings.accept("killing the command, because its launcher has ended");
            reports.accept(status.stopping().ended(CommandRun.KILLED, cleanUp()));
        }
    }

    private CommandRun.Status statusAfter(String message) {
        String[] words = message.split(" ", -1);
        return switch (words[0]) {
            case "stopping" -> status.stopping();
            case "exited" -> status.exited(Integer.parseInt(words[1]));
            case "survived" -> status.ended(CommandRun.KILLED, survived(rest(message)));
            case "ended" -> status.ended(Integer.parseInt(words[1]), ofStopCommand(Integer.parseInt(words[2])));
            default -> {
                warnings.accept(
                        words[0].equals("killed")
                                ? "the command has not ended in time, and got SIGKILL"
                                : "the launcher is of another release: it says " + words[0]);
                yield status;
            }
        };
    }

    /** Does the work of a launcher that was killed. */
    private Optional<String> cleanUp() {
        try {
            Set<Long> survivors = LauncherProcesses.killStrays();
            Optional<String> script = spec.stop().command();
            Optional<String> failure = script.isEmpty()
                    ? Optional.empty()
                    : ofStopCommand(ChildProcesses.runScript(
                                    IGNORE_SIGPIPE + script.get(),
                                    spec.environment(),
                                    StopMethod.COMMAND_TIMEOUT,
                                    StopMethod.COMMAND_TIMEOUT)
                            .orElse(CommandRun.KILLED));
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

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public void setDeadlines(long terminateAtNanos, long killAtNanos) {
        socket.send("until " + terminateAtNanos + " " + killAtNanos);
    }

    @Override
    public void send(Signal signal) {
        socket.send("signal " + Signals.number(signal));
    }

    @Override
    public void forward(Signal signal) {
        if (signal == Signal.TERM) {
            socket.send("signal " + spec.stop().signal().number());
        } else if (!Signals.comesFromTerminal(signal, pid)) {
            send(signal);
        }
    }

    @Override
    public void release() {
        released = true;
        socket.send("release");
    }
}
