package io.groupmembership.sidecar.check;

import io.groupmembership.sidecar.member.ApplicationState;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks the application on a thread of its own, so that heartbeats never wait for it. An application that runs only on
 * the leader is checked only then, and its failure ends the member's lead. {@link Health} decides.
 */
public final class Checker implements AutoCloseable {
    private static final Duration IDLE = Duration.ofHours(1);
    private static final Duration END_LIMIT = Duration.ofMillis(500);

    private final CheckOptions options;
    private final Probe probe;
    private final StatusBoard board;
    private final ApplicationState application;
    private final ErrorLines errors;
    private final Health health;
    private final Thread thread;

    public Checker(CheckOptions options, Probe probe, StatusBoard board, ErrorLines errors) {
        this.options = options;
        this.probe = probe;
        this.board = board;
        this.application = board.application();
        this.errors = errors;
        this.health = new Health(options);
        this.thread =
                Thread.ofPlatform().name("check").daemon().stackSize(512 * 1024).start(this::run);
    }

    private void run() {
        try {
            while (true) {
                long version = board.version();
                long run = presentRun();
                if (run == 0) {
                    board.awaitNews(version, IDLE.toNanos());
                } else {
                    check(run);
                    application.fails("it does not lead");
                }
            }
        } catch (InterruptedException e) {
            // the agent exits
        }
    }

    /** Identifies the run of the application; 0 if it does not run. */
    private long presentRun() {
        return application.runsOnlyOnLeader() ? application.term() : 1;
    }

    private void check(long run) throws InterruptedException {
        health.starts(System.nanoTime());
        Health.State before = Health.State.STARTING;
        while (presentRun() == run) {
            long begunNanos = System.nanoTime();
            Optional<String> failure = failure();
            if (presentRun() != run) {
                return;
            }
            Health.State state =
                    failure.isEmpty() ? health.passed(System.nanoTime()) : health.failed(System.nanoTime());
            if (state == Health.State.WORKING) {
                application.passes();
            } else if (state == Health.State.FAILED && before != state) {
                fail(run, failure.orElseThrow(), before);
            }
            before = state;
            await(run, begunNanos + health.interval(System.nanoTime()).toNanos());
        }
    }

    private void fail(long run, String why, Health.State before) {
        application.fails(why);
        if (application.runsOnlyOnLeader()) {
            errors.say("giving up the lead for at least " + health.pause().toSeconds() + " s, because the check fails: "
                    + why);
            application.resign(run, health.pause());
        } else if (before == Health.State.STARTING) {
            errors.say("the member is not ready, because the check fails: " + why);
        }
    }

    private Optional<String> failure() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            probe.run(options.timeout());
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(ErrorLines.describe(e));
        }
    }

    private void await(long run, long untilNanos) throws InterruptedException {
        long version = board.version();
        while (presentRun() == run && untilNanos - System.nanoTime() > 0) {
            board.awaitNews(version, untilNanos - System.nanoTime());
            version = board.version();
        }
    }

    /** Ends a check's command that is running. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            boolean _ = thread.join(END_LIMIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
