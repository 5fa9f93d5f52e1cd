package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.MemberState;
import io.groupmembership.sidecar.member.Readers;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StopRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command only while the member leads, on a thread of its own.
 *
 * <ol>
 *   <li>Stand by until the member leads. SIGTERM and SIGINT end the agent. A job for cron is skipped if another member leads.
 *   <li>Run the command as a reader with a promise ({@link Run}). Signals go to the command.
 *   <li>When no process is left, give the promise back, so that the next member can lead at once.
 *   <li>If the command was stopped, stand by again. If it has ended by itself, or was asked to end, so does the agent.
 * </ol>
 */
public final class WhileLeader implements Supervision {
    /** No request to the local API can name this reader. */
    private static final String READER = "the command";

    private static final Duration LEAD_LIMIT = Duration.ofSeconds(30);
    private static final Duration END_LIMIT = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofHours(1);

    /**
     * @param stopTime between SIGTERM and SIGKILL, unless the group's policy leaves less
     * @param isStopTimeGiven whether the user has chosen it
     * @param orSkip whether to run once, and only if the member leads at once
     * @param hold how long to keep the lead at least, from the command's start
     */
    public record Options(Duration stopTime, boolean isStopTimeGiven, boolean orSkip, Duration hold) {}

    private final Launch launch;
    private final Options options;
    private final StatusBoard board;
    private final StopRequest stop;
    private final Thread thread;
    private final long begunNanos = System.nanoTime();

    /** Guarded by this object, like the next one, so that a signal either reaches a run or prevents it. */
    private @Nullable Run run;

    private OptionalInt endRequest = OptionalInt.empty();
    private volatile boolean membershipEnded;
    private volatile boolean processesLeft;
    private volatile boolean stopRequested;

    /** @param ended gets the agent's exit code, on a separate thread */
    public WhileLeader(Launch launch, Options options, StatusBoard board, StopRequest stop, IntConsumer ended) {
        this.launch = launch;
        this.options = options;
        this.board = board;
        this.stop = stop;
        stop.knowsApplication(() -> !processesLeft);
        thread = Thread.ofPlatform()
                .name("supervisor")
                .daemon()
                .stackSize(512 * 1024)
                .start(() -> ended.accept(exitCode()));
    }

    private int exitCode() {
        try {
            OptionalInt exitCode = OptionalInt.empty();
            while (exitCode.isEmpty()) {
                exitCode = standByAndRun();
            }
            return exitCode.getAsInt();
        } catch (IOException e) {
            return launch.failed(e);
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            // the launcher ends the command when the agent exits
            launch.errors().say("the agent failed: " + e);
            return ExitCode.REFUSED;
        }
    }

    /** Returns empty if the member stands by again. */
    private OptionalInt standByAndRun() throws IOException, InterruptedException {
        while (true) {
            long version = board.version();
            // first, so that a job is skipped if another member has led just before
            boolean mayStart = mayStart(board.now());
            OptionalInt end = endOfStandby();
            if (end.isPresent()) {
                return end;
            }
            if (mayStart) {
                return runOnce();
            }
            board.awaitNews(version, options.orSkip() ? nanosLeftOf(LEAD_LIMIT, begunNanos) : IDLE.toNanos());
        }
    }

    private OptionalInt endOfStandby() {
        OptionalInt requested = endRequest();
        if (requested.isPresent()) {
            return requested;
        }
        Optional<String> refusal = board.application().refusal();
        if (refusal.isPresent()) {
            launch.errors().say(refusal.get());
            return OptionalInt.of(ExitCode.USAGE);
        }
        if (options.orSkip() && board.application().wasPassedOver()) {
            launch.errors().say("skipping the command, because another member leads");
            return OptionalInt.of(ExitCode.SKIPPED);
        }
        if (options.orSkip() && nanosLeftOf(LEAD_LIMIT, begunNanos) <= 0) {
            launch.errors()
                    .say("the command has not run: the nodes have not confirmed " + launch.memberName() + " within "
                            + LEAD_LIMIT.toSeconds() + " s");
            return OptionalInt.of(ExitCode.REFUSED);
        }
        return OptionalInt.empty();
    }

    private boolean mayStart(Self self) {
        return self.leads() && Run.mayStart(self, board.application().stopTime());
    }

    private OptionalInt runOnce() throws IOException, InterruptedException {
        long startedNanos = System.nanoTime();
        Readers.Reader reader = board.readers().open(READER, OptionalLong.empty());
        Self lead = reader.answer().orElseThrow().self();
        // after any other failure the command may run, so the promise stays
        processesLeft = true;
        Optional<Run> started;
        try {
            started = start(lead);
        } catch (IOException e) {
            notStarted();
            throw e;
        }
        if (started.isEmpty()) {
            notStarted();
            return OptionalInt.empty();
        }
        Launched.End end = supervise(started.get(), reader, lead.token());
        synchronized (this) {
            run = null;
        }
        if (end.failure().isPresent()) {
            return OptionalInt.of(ExitCode.REFUSED);
        }
        processesLeft = false;
        board.readers().applicationEnded(READER);
        return after(started.get(), end.exitCode(), startedNanos);
    }

    private void notStarted() {
        processesLeft = false;
        board.readers().close(READER);
    }

    /** @param lead the reader's answer, which is the run's first promise */
    private synchronized Optional<Run> start(Self lead) throws IOException {
        if (endRequest.isPresent() || !mayStart(lead)) {
            return Optional.empty();
        }
        String token = Long.toString(lead.token());
        try {
            run = new Run(
                    launch,
                    board,
                    "token " + token,
                    Map.of("GM_INCARNATION", Long.toString(lead.incarnation()), "GM_FENCING_TOKEN", token),
                    Objects.requireNonNull(lead.leaseEndsNanos()));
        } catch (Launched.TooLate e) {
            return Optional.empty();
        }
        return Optional.of(run);
    }

    private Launched.End supervise(Run running, Readers.Reader reader, long token) throws InterruptedException {
        while (true) {
            long version = board.version();
            Self self = reader.answer().orElseThrow().self();
            boolean leads = self.leads() && self.token() == token;
            if (self.state() == MemberState.REMOVED || self.state() == MemberState.LEFT) {
                running.kill();
            } else if (leads) {
                running.extend(Objects.requireNonNull(self.leaseEndsNanos()));
            }
            if (!running.isStopped() && (running.isOver() || !leads || membershipEnded || stopRequested)) {
                stop(running, leads, token);
            }
            if (!leads) {
                reader.prolong().ifPresent(running::extend);
            }
            Optional<Launched.End> end = running.end();
            if (end.isPresent()) {
                return end.get();
            }
            board.awaitNews(version, running.dueNanos());
        }
    }

    private void stop(Run running, boolean leads, long token) {
        if (running.isOverdue()) {
            launch.errors().say(Launch.TOO_LATE);
        }
        boolean isPlanned = !membershipEnded && (stopRequested || !running.isOver());
        running.stop(isPlanned ? board.application().grace() : Duration.ZERO);
        if (leads && running.hasExitedByItself()) {
            board.application().finished();
        } else {
            board.application().resign(token);
        }
    }

    private OptionalInt after(Run ended, int exitCode, long startedNanos) throws InterruptedException {
        boolean isFinished = ended.hasExitedByItself() || endRequest().isPresent();
        if (!isFinished && !options.orSkip()) {
            return OptionalInt.empty();
        }
        stop.commandEnded(exitCode, startedNanos);
        if (isFinished) {
            hold(startedNanos);
            return OptionalInt.of(exitCode);
        }
        launch.errors().say("the command was stopped before it had finished");
        return OptionalInt.of(ExitCode.TAKEN_AWAY);
    }

    /** Stays the leader, so that a machine whose clock is late skips the job. */
    private void hold(long startedNanos) throws InterruptedException {
        long version = board.version();
        while (nanosLeftOf(options.hold(), startedNanos) > 0 && endRequest().isEmpty()) {
            board.awaitNews(version, nanosLeftOf(options.hold(), startedNanos));
            version = board.version();
        }
    }

    private static long nanosLeftOf(Duration time, long sinceNanos) {
        return time.toNanos() - (System.nanoTime() - sinceNanos);
    }

    private synchronized OptionalInt endRequest() {
        return endRequest;
    }

    @Override
    public OptionalInt signalled(Signals signal) {
        synchronized (this) {
            // many programs reload their settings at SIGHUP, and a reload of all members must not end the standbys
            boolean ends = signal.asksToEnd() && (signal != Signals.HUP || (run == null && options.orSkip()));
            if (ends) {
                endRequest = OptionalInt.of(signal.exitCode());
            }
            // the command may never end by a signal alone, or must end within the grace time
            if (ends
                    && (launch.stop().command().isPresent()
                            || launch.stop().grace().isPositive())) {
                stopRequested = true;
            } else if (run != null) {
                run.pass(signal);
            }
        }
        board.wake();
        return OptionalInt.empty();
    }

    @Override
    public void membershipEnded() throws InterruptedException {
        membershipEnded = true;
        synchronized (this) {
            endRequest = OptionalInt.of(ExitCode.TAKEN_AWAY);
        }
        board.wake();
        boolean _ = thread.join(options.stopTime().plus(END_LIMIT));
    }
}
