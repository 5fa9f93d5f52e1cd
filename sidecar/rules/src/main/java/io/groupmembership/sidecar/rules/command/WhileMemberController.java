package io.groupmembership.sidecar.rules.command;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs the command on every member.
 *
 * <ul>
 *   <li>The command starts once the membership is confirmed. Later incarnations don't start it again.
 *   <li>If the member is fenced, the command gets a signal or is stopped, as the options say.
 *   <li>Signals go to the command. If it does not run yet, they end the agent.
 *   <li>If a signal has ended the command, its other processes are stopped too. If it has ended by itself, it may have
 *       left something running on purpose.
 * </ul>
 */
public final class WhileMemberController extends CommandController {

    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

    private long seenChange;
    private boolean hasStarted;
    private boolean askedToEnd;
    private boolean gotSigterm;
    private boolean fenceSignalled;
    private long fencedIncarnation;

    public WhileMemberController(
            AgentContext context, ApplicationState application, GracefulShutdown shutdown, MemberLifecycle lifecycle) {
        super(context, application, shutdown, lifecycle);
    }

    @Override
    Optional<Instruction> reconcile() {
        if (runs.isEmpty() && endRequest.isPresent()) {
            return super.reconcile();
        }
        for (LocalMember.Change change : member.changesAfter(seenChange)) {
            seenChange = change.number();
            if (!runs.isEmpty()) {
                onStateChange(runs.getFirst(), change);
            } else if (change.state() == MemberState.MEMBER) {
                hasStarted = true;
                return start(newRun("", change.incarnation(), timer.now() + FOREVER_NANOS), Map.of());
            }
        }
        runs.forEach(this::checkExit);
        return Optional.empty();
    }

    private void onStateChange(CommandRun run, LocalMember.Change change) {
        boolean isFenced = change.state() == MemberState.FENCED;
        if (isFenced && settings.onFence() == FenceAction.SIGNAL) {
            fenceSignalled = true;
            run.launcher().send(Signal.USR1);
        } else if (isFenced && settings.onFence() == FenceAction.STOP && !run.isOver()) {
            fencedIncarnation = change.incarnation();
            run.stop(Duration.ZERO);
        } else if (change.state() == MemberState.MEMBER && fenceSignalled) {
            fenceSignalled = false;
            run.launcher().send(Signal.CONT);
        }
    }

    private void checkExit(CommandRun run) {
        if (abandoned || (askedToEnd && run.exitCode().isPresent())) {
            run.stop(Duration.ZERO);
        } else if (!run.isStopped() && run.exitCode().isPresent()) {
            recordResult(run, run.exitCode().getAsInt());
            finish(run.exitCode().getAsInt());
        }
    }

    @Override
    void onStartFailed(CommandRun run, Optional<String> failure) {
        super.onStartFailed(run, failure);
        hasStarted = false;
    }

    @Override
    void onRunEnded(CommandRun run, CommandRun.End end) {
        recordResult(run, end.exitCode());
        if (fencedIncarnation != 0) {
            log.warn("the lease of " + settings.memberName() + " incarnation " + fencedIncarnation
                    + " has run out, so its command was stopped");
        }
        finish(fencedIncarnation != 0 ? ExitCode.TAKEN_AWAY : end.exitCode());
    }

    @Override
    void handle(Signal signal) {
        askedToEnd |= signal.asksToEnd();
        gotSigterm |= signal == Signal.TERM;
        runs.forEach(run -> run.forward(signal));
        if (runs.isEmpty() && signal.asksToEnd()) {
            endRequest = OptionalInt.of(signal.exitCode);
        }
    }

    /** Of the signals, only SIGTERM counts as stopping, because many programs go on after SIGHUP or SIGINT. */
    @Override
    public boolean isStopping() {
        return gotSigterm || super.isStopping();
    }

    /** Returns false before the command has started, because any reader must then be another process. */
    @Override
    public boolean haveEnded() {
        return hasStarted && super.haveEnded();
    }
}
