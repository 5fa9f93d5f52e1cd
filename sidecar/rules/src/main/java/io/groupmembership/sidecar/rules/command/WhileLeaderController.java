package io.groupmembership.sidecar.rules.command;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.SkipCheck;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command only while the member leads.
 *
 * <ol>
 *   <li>Stand by until the member leads. SIGTERM and SIGINT end the agent. A job for cron is skipped if another member
 *       has led since the join ({@link SkipCheck}).
 *   <li>Run the command, which holds the lead. Signals go to the command.
 *   <li>When no process is left and the stop command has succeeded, let the next member lead at once.
 *   <li>If the command was stopped, stand by again. If it has ended by itself, or was asked to end, so does the agent.
 * </ol>
 */
public final class WhileLeaderController extends CommandController {
    private static final Duration LEAD_TIMEOUT = Duration.ofSeconds(30);

    private record Term(CommandRun run, long token) {}

    private final ReaderRegistry readers;
    private final SkipCheck skipCheck;
    private final WhileLeaderOptions options;
    private final long leadDeadlineNanos;
    private @Nullable Term term;
    private boolean stopRequested;

    /** The exit code of a command that has finished. */
    private OptionalInt finished = OptionalInt.empty();

    private long holdEndsNanos;

    public WhileLeaderController(
            AgentContext context,
            ApplicationState application,
            GracefulShutdown shutdown,
            MemberLifecycle lifecycle,
            ReaderRegistry readers) {
        super(context, application, shutdown, lifecycle);
        this.readers = readers;
        skipCheck = lifecycle.skipCheck();
        options = settings.whileLeader().orElseThrow();
        leadDeadlineNanos = timer.after(LEAD_TIMEOUT);
    }

    @Override
    Optional<Instruction> reconcile() {
        if (term != null) {
            supervise(term);
        } else if (finished.isPresent()) {
            // stays the leader, so that a machine whose clock is late skips the job
            if (endRequest.isPresent() || timer.isDueElseWake(holdEndsNanos)) {
                finish(finished.getAsInt());
            }
        } else if (!finishStandbyIfDue() && mayBegin()) {
            return begin();
        }
        return Optional.empty();
    }

    private boolean mayBegin() {
        MemberSnapshot self = member.snapshot();
        return self.leads() && (!options.orSkip() || skipCheck.clears(self.token())) && hasTimeToRun();
    }

    private boolean finishStandbyIfDue() {
        Optional<String> refusal = application.refusal();
        if (endRequest.isPresent()) {
            finish(endRequest.getAsInt());
        } else if (refusal.isPresent()) {
            finish(ExitCode.USAGE, refusal.get());
        } else if (options.orSkip() && skipCheck.isSkipped()) {
            finish(ExitCode.SKIPPED, "skipping the command, because another member leads");
        } else if (options.orSkip() && timer.isDueElseWake(leadDeadlineNanos)) {
            String reason = skipCheck
                    .readFailure()
                    .orElse("the nodes have not confirmed " + settings.memberName() + " within "
                            + LEAD_TIMEOUT.toSeconds() + " s");
            finish(ExitCode.REFUSED, "the command has not run: " + reason);
        } else {
            return false;
        }
        return true;
    }

    private void finish(int code, String reason) {
        log.warn(reason);
        finish(code);
    }

    private Optional<Instruction> begin() {
        MemberSnapshot lead = member.snapshot();
        member.candidacy().commandRuns(true);
        CommandRun run = newRun(
                "token " + lead.token(), lead.incarnation(), member.leaseEnd().orElseThrow());
        term = new Term(run, lead.token());
        return start(run, Map.of("GM_FENCING_TOKEN", Long.toString(lead.token())));
    }

    private void supervise(Term present) {
        CommandRun run = present.run;
        enforceLease();
        MemberSnapshot self = member.snapshot();
        boolean leads = self.leads() && self.token() == present.token;
        if (leads) {
            run.extend(member.leaseEnd().orElseThrow());
        }
        if (!run.isStopped() && (run.isOver() || !leads || abandoned || stopRequested)) {
            boolean isPlanned = !abandoned && (stopRequested || !run.isOver());
            boolean isMove = !stopRequested && !member.candidacy().isVoid();
            Duration grace = isMove ? application.moveGrace() : application.grace();
            run.stop(isPlanned ? grace : Duration.ZERO);
            if (leads && run.hasExitedByItself()) {
                application.onCommandFinished();
            } else {
                application.resign(present.token, Duration.ZERO);
            }
        }
        if (!leads
                && run.incarnation == self.incarnation()
                && !member.candidacy().isVoid()) {
            member.leaseEnd().ifPresent(run::extend);
        }
    }

    @Override
    void onStartFailed(CommandRun run, Optional<String> failure) {
        super.onStartFailed(run, failure);
        term = null;
        member.candidacy().commandRuns(false);
        timer.signalChange();
    }

    @Override
    void onRunEnded(CommandRun run, CommandRun.End end) {
        term = null;
        if (failed) {
            finish(ExitCode.REFUSED);
            return;
        }
        member.candidacy().commandRuns(false);
        readers.onApplicationEnded();
        if (run.hasExitedByItself() || endRequest.isPresent()) {
            recordResult(run, end.exitCode());
            finished = OptionalInt.of(end.exitCode());
            holdEndsNanos = run.startedNanos + options.hold().toNanos();
        } else if (options.orSkip()) {
            recordResult(run, end.exitCode());
            finish(ExitCode.TAKEN_AWAY, "the command was stopped before it had finished");
        }
    }

    @Override
    void handle(Signal signal) {
        // many programs reload their settings at SIGHUP, and a reload of all members must not end the standbys
        boolean ends = signal.asksToEnd() && (signal != Signal.HUP || (term == null && options.orSkip()));
        if (ends) {
            endRequest = OptionalInt.of(signal.exitCode);
        }
        StopMethod method = settings.stop();
        // the command may never end by a signal alone, or must end within the grace time
        if (ends && (method.command().isPresent() || method.grace().isPositive())) {
            stopRequested = true;
        } else {
            runs.forEach(run -> run.forward(signal));
        }
    }
}
