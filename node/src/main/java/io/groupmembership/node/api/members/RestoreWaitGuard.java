package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.RestoreLeaseWait;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.clock.BootClock;
import io.quarkus.runtime.Startup;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After a restore or a forced recovery, refuses joins that would get a lease until all leases of the old cluster have
 * expired. It then records the end of that wait in the log. See {@link RestoreLeaseWait}.
 */
@Startup
@Singleton
class RestoreWaitGuard {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreWaitGuard.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Replica replica;
    private final StateReader reads;
    private final LongSupplier clockNanos;
    private final Thread recorder = Thread.ofVirtual().name("gm-restore-wait").unstarted(this::run);

    /** Guarded by itself. Take the state's lock first. */
    private final RestoreLeaseWait rule;

    /** Whether the wait is over. It never starts again, because a later restore or recovery starts new processes. */
    private volatile boolean expired;

    @Inject
    RestoreWaitGuard(Replica replica, StateReader reads) {
        this(replica, reads, BootClock.system()::nanos);
    }

    RestoreWaitGuard(Replica replica, StateReader reads, LongSupplier clockNanos) {
        this.replica = replica;
        this.reads = reads;
        this.clockNanos = clockNanos;
        this.rule = new RestoreLeaseWait(clockNanos.getAsLong());
    }

    @PostConstruct
    void start() {
        recorder.start();
    }

    @PreDestroy
    void stop() {
        recorder.interrupt();
    }

    /** Completes if all may join, and fails with a problem otherwise. */
    CompletableFuture<Void> admit(List<Joiner> joiners) {
        if (expired || joiners.stream().noneMatch(joiner -> joiner.spec().mode() == HeartbeatMode.UDP)) {
            return CompletableFuture.completedFuture(null);
        }
        // after a barrier, because a node that was just added does not know of the restore yet
        return reads.readLatest(this::timeLeft).thenAccept(left -> {
            if (left.isPositive()) {
                throw Problems.unavailable(
                        "this cluster was restored or recovered, and members of the old one may still hold leases:"
                                + " members with a lease can join in " + Math.ceilDiv(left.toNanos(), 1_000_000_000)
                                + " s",
                        left);
            }
            expired = true;
        });
    }

    private Duration timeLeft(MembershipState state) {
        synchronized (rule) {
            return Duration.ofNanos(rule.remainingNanos(state, clockNanos.getAsLong()));
        }
    }

    private Optional<Command> end(MembershipState state) {
        synchronized (rule) {
            return rule.endCommand(state, clockNanos.getAsLong());
        }
    }

    private void run() {
        try {
            while (!recordEnd()) {
                Thread.sleep(PERIOD);
            }
            expired = true;
        } catch (InterruptedException e) {
            // this node is stopping
        }
    }

    /** Records the end of the wait if it is due. Returns whether the end is recorded in the state. */
    boolean recordEnd() throws InterruptedException {
        if (!replica.servesClients()) {
            return false;
        }
        try {
            // after a barrier, because the empty state of a starting node has no wait either
            Optional<Command> end = reads.readLatest(this::end).get();
            if (end.isPresent()) {
                Result _ = replica.submit(new CommandRequest(Optional.empty(), end.get()))
                        .get();
            }
            return replica.read(RestoreLeaseWait::hasEnded);
        } catch (ExecutionException e) {
            LOG.debug("the end of the wait for earlier leases is not recorded yet", e);
            return false;
        }
    }
}
