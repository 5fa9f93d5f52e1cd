package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** The command that the agent runs as its child. It inherits the agent's input, output and error output. */
final class ChildCommand {
    /** The exit code that shells use for a command that can't be started. */
    static final int CANNOT_START = 127;

    private final CommandProcesses processes;
    private boolean askedToEnd;

    /**
     * Starts the command.
     *
     * @param environment variables for the command, in addition to those of the agent
     * @param ended gets the exit code, or 128 + n if signal n ended the command, on a separate thread
     */
    ChildCommand(List<String> command, Map<String, String> environment, long mark, IntConsumer ended)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        processes = CommandProcesses.start(builder, mark);
        Process process = processes.first();
        Thread.ofPlatform().name("command").daemon().stackSize(256 * 1024).start(() -> ended.accept(exitCode(process)));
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

    CommandProcesses processes() {
        return processes;
    }

    long pid() {
        return processes.first().pid();
    }

    /** Forwards a signal, unless the command has ended or already received it. */
    void pass(Signals signal) throws IOException {
        Process process = processes.first();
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

    boolean wasAskedToEnd() {
        return askedToEnd;
    }
}
