package io.groupmembership.sidecar;

import io.groupmembership.sidecar.command.ChildProcesses;
import io.groupmembership.sidecar.command.CommandSpec;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.member.AsyncLineWriter;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.WorkerThread;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.output.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Carries out the instructions of {@link CommandController} on the main thread, until the agent exits. */
record CommandLoop(
        LockedAgentState state,
        CommandSpec spec,
        Optional<Supervisor> supervisor,
        AsyncLineWriter lines,
        ErrorLog errors) {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Runs until the agent must exit, and returns the exit code.
     *
     * @param membership runs on a thread of its own
     */
    int run(WorkerThread.Step membership) throws InterruptedException {
        Thread membershipThread = Thread.ofPlatform()
                .name("membership")
                .daemon()
                .stackSize(512 * 1024)
                .start(() -> runMembership(membership));
        try {
            while (true) {
                switch (state.await(agent -> agent.commands().next())) {
                    case CommandController.Instruction.Start start -> start(start);
                    case CommandController.Instruction.Exit exit -> {
                        if (!state.apply(agent -> agent.leaseRelease().isLeftToSupervisor())) {
                            supervisor.ifPresent(Supervisor::dismiss);
                        }
                        if (state.apply(agent -> agent.lifecycle().startsOver())) {
                            // it closes the heartbeat port, which the next agent needs
                            membershipThread.join(CLOSE_TIMEOUT);
                        }
                        return exit.code();
                    }
                }
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // the launchers end the commands when the agent exits, and the supervisor releases the lease
            errors.warn("the agent failed: " + e);
            return ExitCode.REFUSED;
        }
    }

    private void runMembership(WorkerThread.Step membership) {
        try {
            membership.run();
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            state.update(agent -> agent.lifecycle().end(ExitCode.REFUSED, "the agent failed: " + e));
        }
    }

    private void start(CommandController.Instruction.Start instruction) throws InterruptedException {
        CommandRun run = instruction.run();
        if (!state.settings().hasDeadlines()) {
            // on a terminal the command's output goes to the same place, so print earlier messages first
            lines.awaitWritten(AsyncLineWriter.FLUSH_TIMEOUT);
        }
        try {
            CommandRun.Launcher launcher = ChildProcesses.start(
                    supervisor.map(one -> one.supervised(spec)).orElse(spec).with(instruction.variables()),
                    instruction.deadlines(),
                    warning -> state.update(_ -> run.warn(warning)),
                    status -> state.update(_ -> run.onStatus(status)));
            state.update(_ -> run.onStarted(launcher));
        } catch (ChildProcesses.DeadlinePassedException e) {
            state.update(_ -> run.onStartFailed(Optional.empty()));
        } catch (IOException e) {
            state.update(_ -> run.onStartFailed(Optional.of(ErrorLog.describe(e))));
        }
    }
}
