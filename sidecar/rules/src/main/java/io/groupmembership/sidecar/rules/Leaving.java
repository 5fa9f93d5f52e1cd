package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import java.time.Duration;
import java.util.Optional;

/**
 * Ends the membership of an incarnation, or of an instance whose join may have been accepted. It asks one node after
 * the other, within a time limit. If the member is already gone (404, 409), that counts as success.
 *
 * <p>A goodbye lets the next member lead, or take the shards, at once. So if a reader may still rely on a promise, the
 * member is revoked instead: it stays in the view, without work, until its lease has expired. In a group that
 * outlasts outages, the agent waits for the much shorter promise instead, and then says a {@linkplain LateGoodbyes late
 * goodbye}.
 */
public final class Leaving implements Life.Stage {
    /** For the first attempts of a member with work, in case its node is frozen. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(700);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** A goodbye that takes longer is held up by an outage. */
    private static final Duration USUAL_TIME = Duration.ofSeconds(5);

    /** How long connected readers have to give their promises back. */
    private static final Duration READERS_LIMIT = Duration.ofSeconds(3);

    /** A node checks twice before it reports that the application is still running. Its data may be some seconds old. */
    private static final int MAX_REFUSALS = 5;

    public enum Kind {
        WITHDRAW,
        LEAVE,
        REVOKE,
        /** A reader with a promise is still connected, whatever a kubelet may report. */
        REVOKE_RUNNING,
        /** After a revocation, so that the member gets no more traffic. */
        DRAIN
    }

    /** @param command how the agent's command has ended, if it has */
    public record Request(Kind kind, Self self, Optional<CommandResult> command, String key) {}

    private final AgentState agent;
    private final long begunNanos;
    private final long readersLimitNanos;
    private final Optional<LateGoodbyes.Promised> earlyEnd;
    private final Backoff backoff;
    private Duration timeout;
    private Optional<Request> request;
    private String lastFailure = "the time limit was reached";
    private int refusals;
    private boolean awaitsPromises;

    Leaving(AgentState agent, boolean withdraws, Optional<LateGoodbyes.Promised> earlyEnd) {
        this.earlyEnd = earlyEnd;
        this.agent = agent;
        backoff = Backoff.ofGoodbyes(agent.parts.random());
        timeout = agent.life().isIdle() ? TIMEOUT : SHORT_TIMEOUT;
        begunNanos = agent.agenda.now();
        readersLimitNanos = agent.agenda.after(READERS_LIMIT);
        request = withdraws ? Optional.of(request(agent, Kind.WITHDRAW)) : Optional.empty();
    }

    private static Request request(AgentState agent, Kind kind) {
        return new Request(
                kind,
                agent.now(),
                agent.commands().result(),
                agent.parts.unique().toString());
    }

    @Override
    public Optional<Errand> next() {
        if (awaitsPromises) {
            if (!agent.goodbyes().isPending()) {
                agent.life().end(ExitCode.LEFT, "");
            }
            return Optional.empty();
        }
        long limitNanos = agent.life().stopLimitNanos();
        request = request.or(() -> goodbye().map(kind -> request(agent, kind)));
        if (request.isPresent() && agent.agenda.hasReached(limitNanos)) {
            giveUp();
            return Optional.empty();
        }
        Duration limit = Duration.ofNanos(Math.min(timeout.toNanos(), limitNanos - agent.agenda.now()));
        return request.map(one -> new Errand.SayGoodbye(this, one, limit));
    }

    /** Empty while readers may still give their promises back. */
    private Optional<Kind> goodbye() {
        boolean ended = agent.commands().haveEnded();
        Goodbye goodbye = agent.readers().goodbye(ended).orLater(agent.shards().goodbye(ended));
        if (goodbye != Goodbye.WAIT) {
            return Optional.of(goodbye == Goodbye.LEAVE ? Kind.LEAVE : Kind.REVOKE);
        }
        // a promise may also run out
        agent.agenda.askAgainIn(PAUSE.toNanos());
        return agent.agenda.hasReached(readersLimitNanos) ? Optional.of(Kind.REVOKE_RUNNING) : Optional.empty();
    }

    /**
     * Returns whether to try another node.
     *
     * @param status 0 if there was no answer
     */
    public boolean answered(int status, String failure) {
        boolean _ = agent.life().lane().finish();
        if (!agent.life().isIn(this)) {
            return false;
        }
        Kind kind = request.orElseThrow().kind;
        lastFailure = failure;
        if (status == 202 && (kind == Kind.REVOKE || kind == Kind.REVOKE_RUNNING)) {
            agent.remarks.say(
                    "the application may still believe that it leads or owns shards, so " + agent.settings.memberId()
                            + (earlyEnd.isEmpty()
                                    ? " stays in the view until its lease has expired"
                                    : " leaves when the last promise has run out"));
            request = Optional.of(request(agent, Kind.DRAIN));
        } else if (status == 200
                && kind == Kind.DRAIN
                && earlyEnd.isPresent()
                && agent.commands().haveStopped()) {
            awaitsPromises = true;
            request = Optional.empty();
            agent.goodbyes().plan(earlyEnd.get());
            agent.life().extendStop(earlyEnd.get().untilNanos() + READERS_LIMIT.toNanos());
        } else if (status / 100 == 2 || status == 404 || status == 409) {
            agent.life().end(ExitCode.LEFT, "");
        } else if (status == 425 && ++refusals == MAX_REFUSALS) {
            agent.remarks.say("did not leave, because the application is still running: it stays a member until its"
                    + " lease ends");
            agent.life().end(ExitCode.LEFT, "");
        } else if (status == 0 || status >= 500 || status == 408 || status == 425 || status == 429) {
            boolean isOutage = agent.commands().waitsForNodes()
                    && agent.agenda.since(begunNanos).compareTo(USUAL_TIME) > 0;
            if (isOutage) {
                agent.remarks.sayAtTimes("can't leave yet, retrying until the lease ends: " + failure);
            }
            timeout = agent.agenda.since(begunNanos).compareTo(TIMEOUT) < 0 ? timeout : TIMEOUT;
            agent.life().lane().pause(backoff.next());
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
        agent.remarks.say(what + lastFailure);
        agent.goodbyes().undelivered();
        agent.life().end(ExitCode.LEFT, "");
    }
}
