package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.MemberState;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StopRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/**
 * Runs the command once for each shard of the member, on a thread of its own.
 *
 * <p>All processes share one deadline and one keeper. If the lease is not renewed in time, they are all stopped, and
 * start again once it is. A shard is released only when none of its processes is left. SIGHUP goes to the commands; the
 * other signals stop them, and end the agent.
 */
public final class PerShard implements Supervision {
    static final int MAX_SHARDS = 256;
    private static final Duration END_LIMIT = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofHours(1);

    private final Launch launch;
    private final Duration stopTime;
    private final StatusBoard board;
    private final ShardRuns runs;
    private final Thread thread;
    private final AtomicBoolean hungUp = new AtomicBoolean();
    private volatile OptionalInt endRequest = OptionalInt.empty();
    private volatile boolean processesLeft = true;

    /** @param ended gets the agent's exit code, on a separate thread */
    public PerShard(Launch launch, Duration stopTime, StatusBoard board, StopRequest stop, IntConsumer ended) {
        this.launch = launch;
        this.stopTime = stopTime;
        this.board = board;
        this.runs = new ShardRuns(launch, board);
        stop.knowsApplication(() -> !processesLeft);
        thread = Thread.ofPlatform()
                .name("supervisor")
                .daemon()
                .stackSize(512 * 1024)
                .start(() -> ended.accept(exitCode()));
    }

    private int exitCode() {
        try {
            while (true) {
                long version = board.version();
                if (endRequest.isPresent()) {
                    processesLeft = !runs.isEmpty();
                    return endRequest.getAsInt();
                }
                Self self = board.now();
                Long endsNanos = self.leaseEndsNanos();
                if (endsNanos != null
                        && !new CommandDeadline(endsNanos, board.application().stopTime()).isStopping(self.atNanos())) {
                    runTerm(self.incarnation(), endsNanos);
                }
                board.awaitNews(version, IDLE.toNanos());
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            // the keeper ends the commands when the agent exits
            launch.errors().say("the agent failed: " + e);
            return ExitCode.REFUSED;
        }
    }

    /** Runs the commands for as long as the lease is renewed in time, and returns when they have ended. */
    private void runTerm(long incarnation, long leaseEndsNanos) throws IOException, InterruptedException {
        Keeper keeper = new Keeper(stopTime, runs.markPrefix());
        KeptDeadline deadline = new KeptDeadline(board, launch.errors(), keeper, leaseEndsNanos);
        while (step(incarnation, deadline)) {
            if (hungUp.getAndSet(false)) {
                runs.pass(Signals.HUP);
            }
        }
        // after a removal, the next owners may have started
        MemberState state = board.now().state();
        long killAtNanos = state == MemberState.REMOVED || state == MemberState.LEFT
                ? board.nanos()
                : deadline.killAtIfStoppedNow();
        runs.stopAllBut(List.of(), deadline.stopAll(killAtNanos), killAtNanos);
        runs.awaitStops();
        if (runs.isEmpty()) {
            keeper.release();
        } else {
            endRequest = OptionalInt.of(ExitCode.REFUSED);
        }
        board.wake();
    }

    /** Starts and stops what is due, and waits for news. Returns false if no command may run any more. */
    private boolean step(long incarnation, KeptDeadline deadline) throws InterruptedException {
        long version = board.version();
        boolean mayGoOn = runs.collect() && endRequest.isEmpty();
        Optional<Ownership.Answer> answer = board.shards().supervise(incarnation, MAX_SHARDS, runs.grants());
        Self self = board.now();
        Long endsNanos = self.leaseEndsNanos();
        if (!mayGoOn
                || answer.isEmpty()
                || self.incarnation() != incarnation
                || endsNanos == null
                || !deadline.extend(endsNanos)) {
            return false;
        }
        runs.stopAllBut(answer.get().shards(), false, deadline.killAtIfStoppedNow());
        try {
            long dueNanos = runs.startOne(answer.get(), incarnation);
            board.awaitNews(version, Math.min(dueNanos, deadline.leftNanos()));
        } catch (IOException e) {
            endRequest = OptionalInt.of(launch.failed(e));
        }
        return true;
    }

    @Override
    public OptionalInt signalled(Signals signal) {
        if (signal == Signals.HUP) {
            hungUp.set(true);
        } else {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        }
        board.wake();
        return OptionalInt.empty();
    }

    @Override
    public void membershipEnded() throws InterruptedException {
        endRequest = OptionalInt.of(ExitCode.TAKEN_AWAY);
        board.wake();
        boolean _ = thread.join(stopTime.plus(END_LIMIT));
    }
}
