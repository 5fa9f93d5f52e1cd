package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.Run;
import io.groupmembership.sidecar.rules.Signal;
import io.groupmembership.sidecar.rules.StopMethod;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A command whose parent is a launcher. The launcher sends all signals, and keeps the deadlines whatever happens to the
 * agent. If the launcher is killed, this kills the command at once. Times are those of the boot clock.
 */
final class Launched implements Run.Launcher {
    /** A stop command must finish even if its output is closed. A launcher does the same when it starts one. */
    private static final String IGNORE_SIGPIPE = "trap '' PIPE; ";

    private final LauncherLink link;
    private final Launch launch;
    private final Consumer<String> remarks;
    private final Consumer<Run.Status> reports;
    private final long pid;
    private Run.Status status = Run.Status.RUNNING;
    private volatile boolean released;

    /** The parameters are explained at {@link Child#start}. */
    Launched(Launch launch, Run.Times times, Consumer<String> remarks, Consumer<Run.Status> reports)
            throws IOException {
        this.launch = launch;
        this.remarks = remarks;
        this.reports = reports;
        StopMethod method = launch.stop();
        CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
        startFollower(hasStarted);
        try {
            link = new LauncherLink(launch.command(), launch.environment());
            link.send("run " + launch.record() + " " + method.signal().number() + (method.onlyFirst() ? " 1 " : " 0 ")
                    + times.stopNanos() + " "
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

    private IOException notStarted(Optional<String> answer) {
        if (answer.isEmpty()) {
            // it may have started the command just before
            Optional<String> _ = cleanUp();
            return new IOException("its launcher has ended");
        }
        Optional<String> _ = link.receive();
        return answer.get().equals("late") ? new Child.TooLate() : new IOException(rest(answer.get()));
    }

    private static String rest(String message) {
        return message.substring(message.indexOf(' ') + 1);
    }

    private void follow() {
        for (Optional<String> message = link.receive(); message.isPresent(); message = link.receive()) {
            status = after(message.get());
            reports.accept(status);
        }
        if (status.end().isEmpty() && !released) {
            remarks.accept("killing the command, because its launcher has ended");
            reports.accept(status.stopping().ended(Run.KILLED, cleanUp()));
        }
    }

    private Run.Status after(String message) {
        String[] words = message.split(" ", -1);
        return switch (words[0]) {
            case "stopping" -> status.stopping();
            case "exited" -> status.exited(Integer.parseInt(words[1]));
            case "survived" -> status.ended(Run.KILLED, survived(rest(message)));
            case "ended" -> status.ended(Integer.parseInt(words[1]), ofStopCommand(Integer.parseInt(words[2])));
            default -> {
                remarks.accept(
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
            Set<Long> survivors = Launchers.killStrays();
            Optional<String> script = launch.stop().command();
            Optional<String> failure = script.isEmpty()
                    ? Optional.empty()
                    : ofStopCommand(Child.runScript(
                                    IGNORE_SIGPIPE + script.get(),
                                    launch.environment(),
                                    Run.STOP_COMMAND_LIMIT,
                                    Run.STOP_COMMAND_LIMIT)
                            .orElse(Run.KILLED));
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
        link.send("until " + terminateAtNanos + " " + killAtNanos);
    }

    @Override
    public void send(Signal signal) {
        link.send("signal " + Signals.number(signal));
    }

    @Override
    public void pass(Signal signal) {
        if (signal == Signal.TERM) {
            link.send("signal " + launch.stop().signal().number());
        } else if (!Signals.comesFromTerminal(signal, pid)) {
            send(signal);
        }
    }

    @Override
    public void release() {
        released = true;
        link.send("release");
    }
}
