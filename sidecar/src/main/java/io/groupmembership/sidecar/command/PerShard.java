package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StopRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/**
 * Runs the command once for each shard of the member, on a thread of its own.
 *
 * <p>If the lease is not renewed in time, all commands are stopped, and start again once it is. A shard is released only
 * when none of its processes is left. SIGTERM and SIGINT stop the commands, and end the agent; other signals go to the
 * commands.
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
    private final Set<Signals> toPass = ConcurrentHashMap.newKeySet();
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
                runs.collect();
                if (runs.hasFailed()) {
                    endRequest = OptionalInt.of(ExitCode.REFUSED);
                }
                if (endRequest.isPresent() && runs.isEmpty()) {
                    processesLeft = runs.hasFailed();
                    return endRequest.getAsInt();
                }
                for (Signals signal : List.copyOf(toPass)) {
                    toPass.remove(signal);
                    runs.pass(signal);
                }
                board.awaitNews(version, Math.min(step(), runs.dueNanos()));
            }
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            // the launchers end the commands when the agent exits
            launch.errors().say("the agent failed: " + e);
            return ExitCode.REFUSED;
        }
    }

    /** Starts and stops what is due. Returns the time until the next start. */
    private long step() {
        Self self = board.now();
        OptionalInt ending = endRequest;
        runs.follow(self);
        Optional<Ownership.Answer> answer = ending.isEmpty() && self.leaseEndsNanos() != null
                ? board.shards().supervise(self.incarnation(), MAX_SHARDS, runs.grants())
                : Optional.empty();
        boolean isPlanned = answer.isPresent() || ending.equals(OptionalInt.of(ExitCode.LEFT));
        runs.stopAllBut(
                answer.map(Ownership.Answer::shards).orElse(List.of()),
                isPlanned ? launch.stop().grace() : Duration.ZERO);
        if (answer.isEmpty() || !Run.mayStart(self, board.application().stopTime())) {
            return IDLE.toNanos();
        }
        try {
            return Math.min(IDLE.toNanos(), runs.startOne(answer.get(), self));
        } catch (IOException e) {
            endRequest = OptionalInt.of(launch.failed(e));
            return 0;
        }
    }

    @Override
    public OptionalInt signalled(Signals signal) {
        if (signal == Signals.TERM || signal == Signals.INT) {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        } else {
            toPass.add(signal);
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
