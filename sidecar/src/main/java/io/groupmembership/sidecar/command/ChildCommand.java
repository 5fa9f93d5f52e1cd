package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/** The command that the agent runs as its child. It inherits the agent's input, output and error output. */
public final class ChildCommand {
    /** The exit code that shells use for a command that can't be started. */
    public static final int CANNOT_START = 127;

    /** The time between asking the command to end and killing it. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Process process;
    private final CommandProcesses processes;
    private final Optional<Keeper> keeper;
    private boolean askedToEnd;

    private ChildCommand(Process process, CommandProcesses processes, Optional<Keeper> keeper) {
        this.process = process;
        this.processes = processes;
        this.keeper = keeper;
    }

    /**
     * Starts the command.
     *
     * @param environment variables for the command, in addition to those of the agent
     * @param ended gets the exit code, or 128 + n if signal n ended the command, on a separate thread
     * @throws IOException if it can't be started
     */
    public static ChildCommand start(List<String> command, Map<String, String> environment, IntConsumer ended)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        CommandProcesses processes = new CommandProcesses();
        processes.mark(builder.environment());
        Optional<Keeper> keeper = Keeper.start(processes.mark(), GRACE);
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            keeper.ifPresent(Keeper::release);
            throw e;
        }
        keeper.ifPresent(one -> one.keep(process.pid()));
        Thread.ofPlatform().name("command").daemon().stackSize(256 * 1024).start(() -> ended.accept(exitCode(process)));
        return new ChildCommand(process, processes, keeper);
    }

    private static int exitCode(Process process) {
        while (true) {
            try {
                return process.waitFor();
            } catch (InterruptedException e) {
                // nobody interrupts this thread, which only waits
            }
        }
    }

    /** Forwards a signal, unless the command has ended or already received it. */
    public void pass(Signals signal) throws IOException {
        if (!process.isAlive() || (signal == Signals.INT && Signals.terminalSignalsChildren())) {
            return;
        }
        askedToEnd |= signal.isHeard();
        if (signal == Signals.TERM) {
            process.destroy();
        } else {
            signal.send(process.pid());
        }
    }

    /** Asks the command and everything that it started to end, and kills what remains after ten seconds. */
    public void end() throws InterruptedException {
        processes.end(process.toHandle(), GRACE);
    }

    /**
     * Call this when the command has ended. If it was asked to end, the remaining processes that it started are stopped
     * too. If it ended by itself, it may have left something running on purpose.
     */
    public void endWhatIsLeft() throws InterruptedException {
        if (askedToEnd) {
            end();
        }
    }

    /** Whether neither the command nor anything that it has started is left. Thread-safe. */
    public boolean hasEnded() {
        return processes.alive(process.toHandle()).isEmpty();
    }

    /** Call this before the agent exits normally, so that nothing stops the command's remaining processes. */
    public void dismiss() throws InterruptedException {
        if (keeper.isPresent()) {
            keeper.get().dismiss();
        }
    }
}
