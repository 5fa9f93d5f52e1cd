package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Amend;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.lead.LegacyHandovers;
import io.groupmembership.membership.lead.LegacyHandovers.Decision;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.protocol.clock.BootClock;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Does what {@link LegacyHandovers} decides when an older agent gives up the lead without naming its token. */
@Singleton
class LegacyHandoverHandler implements StateListener {
    /**
     * How long a request may be held. An older agent waits 10 s for a response and retries after 5 s at most, so one of
     * its requests is always being held when the handover becomes due.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    /** The minimum delay, because the boot clock may be this coarse. */
    private static final Duration MIN_DELAY = Duration.ofMillis(10);

    private final Replica replica;
    private final StateReader reads;
    private final HandoverHandler handovers;
    private final LongSupplier clockNanos;

    /** Guarded by itself. Take the state's lock first. */
    private final LegacyHandovers rule = new LegacyHandovers();

    @Inject
    LegacyHandoverHandler(Replica replica, StateReader reads, HandoverHandler handovers) {
        this(replica, reads, handovers, BootClock.system()::nanos);
    }

    LegacyHandoverHandler(Replica replica, StateReader reads, HandoverHandler handovers, LongSupplier clockNanos) {
        this.replica = replica;
        this.reads = reads;
        this.handovers = handovers;
        this.clockNanos = clockNanos;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
    }

    /** Gives up the lead when that is safe. Fails with a problem if the agent has to retry later. */
    CompletableFuture<Result> giveUp(Amend amend) {
        return giveUp(amend, TIMEOUT);
    }

    /** @param unchanged the answer if the member stays as it is */
    private record Outcome(Decision decision, Result unchanged) {}

    private CompletableFuture<Result> giveUp(Amend amend, Duration timeout) {
        return reads.readLatest(state -> decide(state, amend)).thenCompose(decided -> switch (decided.decision()) {
            case Decision.Ignore _ -> CompletableFuture.completedFuture(decided.unchanged());
            case Decision.GiveUp(long token) -> handovers.giveUpAtPresentLevel(amend, token);
            case Decision.Wait(long nanos) ->
                retryAfter(amend, Duration.ofNanos(Math.max(nanos, MIN_DELAY.toNanos())), timeout);
        });
    }

    private Outcome decide(MembershipState state, Amend amend) {
        Amend nothing = new Amend(amend.group(), amend.memberId(), amend.incarnation(), List.of());
        Result unchanged = state.resultIfUnchanged(new CommandRequest(Optional.empty(), nothing))
                .orElseThrow();
        if (unchanged instanceof Result.Refused) {
            return new Outcome(new Decision.Ignore(), unchanged);
        }
        synchronized (rule) {
            return new Outcome(
                    rule.decide(
                            amend.group(),
                            state.member(amend.group(), amend.memberId()).orElseThrow(),
                            clockNanos.getAsLong()),
                    unchanged);
        }
    }

    private CompletableFuture<Result> retryAfter(Amend amend, Duration delay, Duration timeout) {
        if (delay.compareTo(timeout) > 0) {
            throw Problems.unavailable(
                    "the request names no token, so " + amend.memberId() + " keeps the lead until its application's"
                            + " lease has expired: send it again, or name the token",
                    delay.minus(timeout));
        }
        return CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS))
                .thenCompose(_ -> giveUp(amend, timeout.minus(delay)));
    }

    @Override
    public void onViewChanged(ViewChange change) {
        // a join does not affect whether the leader is held back
        if (change.amended().isEmpty() && change.left().isEmpty()) {
            return;
        }
        var _ = replica.read(state -> {
            synchronized (rule) {
                rule.onViewChanged(state, change, clockNanos.getAsLong());
            }
            return true;
        });
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        synchronized (rule) {
            rule.forgetAll();
        }
    }
}
