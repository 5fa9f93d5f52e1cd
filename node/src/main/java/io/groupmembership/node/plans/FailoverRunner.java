package io.groupmembership.node.plans;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.recent.AvailabilityTracker;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs {@link FailoverCoordinator}, which keeps a group's lead from passing to an unavailable member, on its own
 * thread. If its queue is full, it drops tasks, because monitors send their reports again.
 */
@Singleton
public class FailoverRunner implements FailoverCoordinator.Log, AutoCloseable {

    private static final int MAX_WAITING = 4_096;

    /** After this time, a handover goes ahead unchecked. Two rounds of probes and a commit take less. */
    private static final long HANDOVER_TIMEOUT_MILLIS = 8_000;

    private final Replica replica;
    private final FailoverCoordinator coordinator;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().daemon().name("succession").factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    public FailoverRunner(Replica replica, AvailabilityTracker tracker) {
        this.replica = replica;
        coordinator = new FailoverCoordinator(this, tracker.prober(thread));
    }

    /**
     * Completes when this member may give up the lead or leave: at once, unless it leads. Never fails.
     *
     * @param isByHeartbeatKey whether only its heartbeat key has authorized the request, because the authority is
     *     unreachable
     */
    public CompletableFuture<Void> beforeHandover(GroupKey group, long incarnation, boolean isByHeartbeatKey) {
        Function<MembershipState, Boolean> mustWait =
                state -> FailoverCoordinator.needsHandoverCheck(state, group, incarnation);
        CompletableFuture<Boolean> leads = replica.tryRead(mustWait)
                .map(CompletableFuture::completedFuture)
                // not on this class's thread: the leaves of a rollout would fill its queue
                .orElseGet(() -> CompletableFuture.supplyAsync(() -> read(mustWait), Thread::startVirtualThread));
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Runnable done = () -> ready.complete(null);
        Runnable prepare = () -> {
            // the lead may have moved while this task waited
            if (read(mustWait)) {
                coordinator.beforeHandover(group, !isByHeartbeatKey, done);
            } else {
                done.run();
            }
        };
        var _ = leads.thenAccept(waits -> {
            if (waits) {
                thread.execute(prepare);
            } else {
                done.run();
            }
        });
        return ready.completeOnTimeout(null, HANDOVER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    public void run(Consumer<FailoverCoordinator> task) {
        thread.execute(() -> task.accept(coordinator));
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        return replica.read(reader);
    }

    @Override
    public void propose(Command command, Runnable done) {
        var _ = replica.submit(new CommandRequest(Optional.empty(), command))
                .whenCompleteAsync((_, _) -> done.run(), thread);
    }

    @Override
    @PreDestroy
    public void close() {
        thread.shutdownNow();
    }
}
