package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.promise.Candidacy.Goodbye;
import io.groupmembership.sidecar.rules.timing.Backoff;
import java.time.Duration;
import java.util.Optional;

/**
 * Ends the membership of an incarnation, or of an instance whose join may have been accepted. It asks one node after
 * the other, within a timeout. If the member is already gone (404, 409), that counts as success.
 *
 * <p>Leaving lets the next member lead, or take the shards, at once. So if a reader may still rely on a promise, the
 * member is revoked instead: it stays in the view, without work, until its lease has expired. In a group that outlasts
 * outages, the agent waits for the much shorter promise instead, and then {@linkplain LeaseRelease releases the lease}.
 */
public final class LeaveStage extends AgentContextSupport implements MemberLifecycle.Stage {
    /** The timeout for the first attempts of a member with work. It is short in case the node is frozen. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(700);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** If leaving takes longer than this, the agent logs that an outage holds it up. */
    private static final Duration OUTAGE_THRESHOLD = Duration.ofSeconds(5);

    /** How long connected readers have to give their promises back. */
    private static final Duration READERS_TIMEOUT = Duration.ofSeconds(3);

    /**
     * How often the nodes may refuse the leave because the application runs. A node checks twice before it reports that
     * the application is still running. Its data may be some seconds old.
     */
    private static final int MAX_REFUSALS = 5;

    public enum Kind {
        WITHDRAW,
        LEAVE,
        REVOKE,
        /**
         * Revokes the member, and says that its work may go on, whatever a kubelet may report: a reader with a promise is
         * still connected, or a stop command has not succeeded.
         */
        REVOKE_RUNNING,
        /** Drains the member after its revocation, so that it gets no more traffic. */
        DRAIN
    }

    /** @param command how the agent's command has ended, if it has */
    public record Request(Kind kind, MemberSnapshot self, Optional<CommandResult> command, String key) {}

    private final MemberLifecycle lifecycle;
    private final LeaseRelease leaseRelease;
    private final CommandStatus commands;
    private final long begunNanos;
    private final long readersDeadlineNanos;
    private final Optional<LeaseRelease.PromiseRecord> earlyRelease;
    private final Backoff backoff;
    private Duration timeout;
    private Optional<Request> request;
    private String lastFailure = "the time limit was reached";
    private int refusals;
    private boolean awaitsPromises;

    LeaveStage(
            AgentContext context,
            MemberLifecycle lifecycle,
            LeaseRelease leaseRelease,
            CommandStatus commands,
            boolean withdraws,
            Optional<LeaseRelease.PromiseRecord> earlyRelease) {
        super(context);
        this.lifecycle = lifecycle;
        this.leaseRelease = leaseRelease;
        this.commands = commands;
        this.earlyRelease = earlyRelease;
        backoff = Backoff.forLeaving(factory.random());
        timeout = lifecycle.isIdle() ? TIMEOUT : SHORT_TIMEOUT;
        begunNanos = timer.now();
        readersDeadlineNanos = timer.after(READERS_TIMEOUT);
        request = withdraws ? Optional.of(request(Kind.WITHDRAW)) : Optional.empty();
    }

    private Request request(Kind kind) {
        return new Request(
                kind, member.snapshot(), commands.result(), factory.randomUuid().toString());
    }

    @Override
    public Optional<LifecycleAction> next() {
        if (awaitsPromises) {
            if (!leaseRelease.isPending()) {
                lifecycle.end(ExitCode.LEFT, "");
            }
            return Optional.empty();
        }
        long deadlineNanos = lifecycle.stopDeadlineNanos();
        request = request.or(() -> chooseKind().map(this::request));
        if (request.isPresent() && timer.isDueElseWake(deadlineNanos)) {
            giveUp();
            return Optional.empty();
        }
        Duration attemptTimeout = Duration.ofNanos(Math.min(timeout.toNanos(), deadlineNanos - timer.now()));
        return request.map(one -> new LifecycleAction.Leave(this, one, attemptTimeout));
    }

    /** Chooses between leaving and revoking. Returns empty while readers may still give their promises back. */
    private Optional<Kind> chooseKind() {
        Goodbye mode = lifecycle.leaveMode();
        if (mode == Goodbye.REVOKE && lifecycle.isStopCommandDue()) {
            return Optional.of(Kind.REVOKE_RUNNING);
        }
        if (mode != Goodbye.WAIT) {
            return Optional.of(mode == Goodbye.LEAVE ? Kind.LEAVE : Kind.REVOKE);
        }
        // a promise may also run out
        timer.wakeIn(POLL_INTERVAL.toNanos());
        return timer.isDueElseWake(readersDeadlineNanos) ? Optional.of(Kind.REVOKE_RUNNING) : Optional.empty();
    }

    /**
     * Returns whether to try another node.
     *
     * @param status 0 if there was no answer
     */
    public boolean onResponse(int status, String failure) {
        lifecycle.slot().release();
        if (!lifecycle.isIn(this)) {
            return false;
        }
        Kind kind = request.orElseThrow().kind;
        lastFailure = failure;
        if (status == 202 && (kind == Kind.REVOKE || kind == Kind.REVOKE_RUNNING)) {
            log.warn("the application may still believe that it leads or owns shards, so " + settings.memberId()
                    + (earlyRelease.isEmpty()
                            ? " stays in the view until its lease has expired"
                            : " leaves when the last promise has run out"));
            request = Optional.of(request(Kind.DRAIN));
        } else if (status == 200 && kind == Kind.DRAIN && earlyRelease.isPresent() && commands.haveStopped()) {
            awaitsPromises = true;
            request = Optional.empty();
            leaseRelease.schedule(earlyRelease.get());
            lifecycle.extendStop(earlyRelease.get().untilNanos() + READERS_TIMEOUT.toNanos());
        } else if (status / 100 == 2 || status == 404 || status == 409) {
            lifecycle.end(ExitCode.LEFT, "");
        } else if (status == 425 && ++refusals == MAX_REFUSALS) {
            log.warn("did not leave, because the application is still running: it stays a member until its"
                    + " lease ends");
            lifecycle.end(ExitCode.LEFT, "");
        } else if (status == 0 || status >= 500 || status == 408 || status == 425 || status == 429) {
            boolean isOutage =
                    commands.waitsForNodes() && timer.since(begunNanos).compareTo(OUTAGE_THRESHOLD) > 0;
            if (isOutage) {
                log.warnThrottled("can't leave yet, retrying until the lease ends: " + failure);
            }
            timeout = timer.since(begunNanos).compareTo(TIMEOUT) < 0 ? timeout : TIMEOUT;
            lifecycle.slot().delayNext(backoff.next());
            return true;
        } else {
            giveUp();
        }
        return false;
    }

    void giveUp() {
        String what = switch (request.map(Request::kind).orElse(Kind.LEAVE)) {
            case WITHDRAW -> "could not withdraw the join, but the monitor will notice if it is accepted: ";
            case DRAIN -> "could not drain the member: ";
            default -> "could not leave, but the monitor will notice that the member is gone: ";
        };
        log.warn(what + lastFailure);
        leaseRelease.onLeaveUndelivered();
        lifecycle.end(ExitCode.LEFT, "");
    }
}
