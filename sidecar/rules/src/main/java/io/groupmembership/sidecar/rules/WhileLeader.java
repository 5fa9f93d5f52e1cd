package io.groupmembership.sidecar.rules;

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
 *       leads.
 *   <li>Run the command, which holds the lead. Signals go to the command.
 *   <li>When no process is left and the stop command has succeeded, let the next member lead at once.
 *   <li>If the command was stopped, stand by again. If it has ended by itself, or was asked to end, so does the agent.
 * </ol>
 */
public final class WhileLeader extends Commands {
    private static final Duration LEAD_LIMIT = Duration.ofSeconds(30);

    /**
     * @param stopTime between SIGTERM and SIGKILL, unless the group's policy leaves less
     * @param isStopTimeGiven whether the user has chosen it
     * @param orSkip whether to run once, and only if the member leads at once
     * @param hold how long to keep the lead at least, from the command's start
     */
    public record Options(Duration stopTime, boolean isStopTimeGiven, boolean orSkip, Duration hold) {}

    private record Term(Run run, long token) {}

    private final Options options;
    private final long leadLimitNanos;
    private @Nullable Term term;
    private boolean stopRequested;

    /** The exit code of a command that has finished. */
    private OptionalInt finished = OptionalInt.empty();

    private long holdEndsNanos;

    WhileLeader(AgentState agent, Options options) {
        super(agent);
        this.options = options;
        leadLimitNanos = agent.agenda.after(LEAD_LIMIT);
    }

    @Override
    Optional<Order> step() {
        if (term != null) {
            supervise(term);
        } else if (finished.isPresent()) {
            // stays the leader, so that a machine whose clock is late skips the job
            if (endRequest.isPresent() || agent.agenda.hasReached(holdEndsNanos)) {
                finish(finished.getAsInt());
            }
        } else if (!endsStandby() && agent.now().leads() && hasTimeToRun()) {
            return begin();
        }
        return Optional.empty();
    }

    private boolean endsStandby() {
        Optional<String> refusal = agent.application().refusal();
        if (endRequest.isPresent()) {
            finish(endRequest.getAsInt());
        } else if (refusal.isPresent()) {
            finish(ExitCode.USAGE, refusal.get());
        } else if (options.orSkip && agent.application().wasPassedOver()) {
            finish(ExitCode.SKIPPED, "skipping the command, because another member leads");
        } else if (options.orSkip && agent.agenda.hasReached(leadLimitNanos)) {
            finish(
                    ExitCode.REFUSED,
                    "the command has not run: the nodes have not confirmed " + agent.settings.memberName() + " within "
                            + LEAD_LIMIT.toSeconds() + " s");
        } else {
            return false;
        }
        return true;
    }

    private void finish(int code, String why) {
        agent.remarks.say(why);
        finish(code);
    }

    private Optional<Order> begin() {
        Self lead = agent.now();
        agent.candidacy().commandRuns(true);
        Run run = new Run(
                agent,
                "token " + lead.token(),
                lead.incarnation(),
                agent.leaseEnd().orElseThrow());
        term = new Term(run, lead.token());
        return start(run, Map.of("GM_FENCING_TOKEN", Long.toString(lead.token())));
    }

    private void supervise(Term present) {
        Run run = present.run;
        guardLease();
        Self self = agent.now();
        boolean leads = self.leads() && self.token() == present.token;
        if (leads) {
            run.extend(agent.leaseEnd().orElseThrow());
        }
        if (!run.isStopped() && (run.isOver() || !leads || abandoned || stopRequested)) {
            boolean isPlanned = !abandoned && (stopRequested || !run.isOver());
            run.stop(isPlanned ? agent.application().grace() : Duration.ZERO);
            if (leads && run.hasExitedByItself()) {
                agent.application().finished();
            } else {
                agent.application().resign(present.token, Duration.ZERO);
            }
        }
        if (!leads
                && run.incarnation == self.incarnation()
                && !agent.candidacy().isVoid()) {
            agent.leaseEnd().ifPresent(run::extend);
        }
    }

    @Override
    void notStarted(Run run, Optional<String> failure) {
        super.notStarted(run, failure);
        term = null;
        agent.candidacy().commandRuns(false);
        agent.agenda.changed();
    }

    @Override
    void ended(Run run, Run.End end) {
        term = null;
        if (failed) {
            finish(ExitCode.REFUSED);
            return;
        }
        agent.candidacy().commandRuns(false);
        agent.readers().applicationEnded();
        if (run.hasExitedByItself() || endRequest.isPresent()) {
            record(run, end.exitCode());
            finished = OptionalInt.of(end.exitCode());
            holdEndsNanos = run.startedNanos + options.hold.toNanos();
        } else if (options.orSkip) {
            record(run, end.exitCode());
            finish(ExitCode.TAKEN_AWAY, "the command was stopped before it had finished");
        }
    }

    @Override
    void handle(Signal signal) {
        // many programs reload their settings at SIGHUP, and a reload of all members must not end the standbys
        boolean ends = signal.asksToEnd() && (signal != Signal.HUP || (term == null && options.orSkip));
        if (ends) {
            endRequest = OptionalInt.of(signal.exitCode);
        }
        StopMethod method = agent.settings.stop();
        // the command may never end by a signal alone, or must end within the grace time
        if (ends && (method.command().isPresent() || method.grace().isPositive())) {
            stopRequested = true;
        } else {
            runs.forEach(run -> run.pass(signal));
        }
    }
}
