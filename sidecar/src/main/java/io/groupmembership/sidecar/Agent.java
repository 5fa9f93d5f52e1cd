package io.groupmembership.sidecar;

import io.groupmembership.sidecar.command.Child;
import io.groupmembership.sidecar.command.Launch;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.OutputLines;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.Worker;
import io.groupmembership.sidecar.rules.Commands;
import io.groupmembership.sidecar.rules.ExitCode;
import io.groupmembership.sidecar.rules.Run;
import java.io.IOException;
import java.util.Optional;

/** Carries out the orders of {@link Commands} on the main thread, until the agent exits. */
record Agent(StatusBoard board, Launch launch, Optional<Supervisor> supervisor, OutputLines lines, ErrorLines errors) {
    /**
     * Returns the exit code.
     *
     * @param membership runs on a thread of its own
     */
    int run(Worker.Step membership) throws InterruptedException {
        Thread.ofPlatform().name("membership").daemon().stackSize(512 * 1024).start(() -> live(membership));
        try {
            while (true) {
                switch (board.await(agent -> agent.commands().next())) {
                    case Commands.Order.Start start -> start(start);
                    case Commands.Order.Exit exit -> {
                        if (!board.apply(agent -> agent.goodbyes().isLeftToSupervisor())) {
                            supervisor.ifPresent(Supervisor::dismiss);
                        }
                        return exit.code();
                    }
                }
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // the launchers end the commands when the agent exits, and the supervisor says goodbye
            errors.say("the agent failed: " + e);
            return ExitCode.REFUSED;
        }
    }

    private void live(Worker.Step membership) {
        try {
            membership.run();
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            board.tell(agent -> agent.life().end(ExitCode.REFUSED, "the agent failed: " + e));
        }
    }

    private void start(Commands.Order.Start order) throws InterruptedException {
        Run run = order.run();
        if (!board.settings().hasDeadlines()) {
            // on a terminal the command's output goes to the same place, so print earlier messages first
            lines.awaitWritten(OutputLines.LIMIT);
        }
        try {
            Run.Launcher launcher = Child.start(
                    supervisor.map(one -> one.watching(launch)).orElse(launch).with(order.variables()),
                    order.times(),
                    remark -> board.tell(_ -> run.remark(remark)),
                    status -> board.tell(_ -> run.reported(status)));
            board.tell(_ -> run.started(launcher));
        } catch (Child.TooLate e) {
            board.tell(_ -> run.notStarted(Optional.empty()));
        } catch (IOException e) {
            board.tell(_ -> run.notStarted(Optional.of(ErrorLines.describe(e))));
        }
    }
}
