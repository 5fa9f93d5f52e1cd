package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.command.Signal;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs a command on systems other than Linux, which have no native launcher. It finds only the processes that still
 * descend from the first one.
 */
final class PortableLauncher implements CommandRun.Launcher {
    private static final long POLL_NANOS = 20_000_000;

    /**
     * A shell script that ends the command's processes if the agent is killed. It notices that by the end of its input.
     */
    private static final String GUARD = """
            trap '' HUP INT QUIT TERM TSTP
            read -r _ && exit
            tree() { echo "$1"; for child in $(pgrep -P "$1"); do tree "$child"; done; }
            all=$(tree "$1")
            kill $all && sleep "$2"
            kill -KILL $all""";

    private final Process first;
    private final Process guard;

    /** The command's processes that were found so far. Some may have lost their parent since. */
    private final Set<ProcessHandle> seen = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Long> killAtNanos = new CompletableFuture<>();

    /** @param grace the time between SIGTERM and SIGKILL if the agent is killed */
    PortableLauncher(CommandSpec spec, Duration grace, Consumer<CommandRun.Status> reports) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(spec.command()).inheritIO();
        CommandEnvironment.restore(builder.environment());
        builder.environment().putAll(spec.environment());
        first = builder.start();
        ProcessBuilder guarding = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        GUARD,
                        "gm-guard",
                        Long.toString(first.pid()),
                        Long.toString(grace.toSeconds()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // not the agent's own, in which TMOUT would end the wait
        guarding.environment().clear();
        try {
            guard = guarding.start();
        } catch (IOException e) {
            first.destroyForcibly();
            throw e;
        }
        Thread.ofPlatform().name("command").daemon().stackSize(256 * 1024).start(() -> follow(reports));
    }

    @Override
    public long pid() {
        return first.pid();
    }

    private void follow(Consumer<CommandRun.Status> reports) {
        Object _ = CompletableFuture.anyOf(first.onExit(), killAtNanos).join();
        if (!first.isAlive()) {
            CommandRun.Status exited = CommandRun.Status.RUNNING.exited(first.exitValue());
            reports.accept(alive().isEmpty() ? exited.ended(CommandRun.KILLED, Optional.empty()) : exited);
        }
        long endNanos = killAtNanos.join();
        alive().forEach(ProcessHandle::destroy);
        while (!alive().isEmpty() && endNanos - BootClock.system().nanos() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        alive().forEach(ProcessHandle::destroyForcibly);
        release();
        reports.accept(CommandRun.Status.RUNNING.ended(
                first.isAlive() ? CommandRun.KILLED : first.exitValue(), Optional.empty()));
    }

    /** Begins to stop the command. On these systems, no command has a deadline for any other reason. */
    @Override
    public void setDeadlines(long terminateAtNanos, long newKillAtNanos) {
        killAtNanos.complete(newKillAtNanos);
    }

    @Override
    public void send(Signal signal) {
        if (alive().contains(first.toHandle())) {
            Libc.call("kill", first.pid(), Signals.number(signal));
        }
    }

    @Override
    public void forward(Signal signal) {
        send(signal);
    }

    private Set<ProcessHandle> alive() {
        seen.add(first.toHandle());
        List.copyOf(seen).forEach(process -> process.descendants().forEach(seen::add));
        seen.removeIf(process -> !process.isAlive());
        return Set.copyOf(seen);
    }

    @Override
    public void release() {
        try (OutputStream input = guard.getOutputStream()) {
            input.write('\n');
        } catch (IOException e) {
            // it has ended
        }
    }
}
