package io.groupmembership.sidecar.rules.promise;

import io.groupmembership.protocol.Limits;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The agent's side of the lead, for one incarnation: when it may tell its application "you lead", and when it may let
 * the next member lead.
 *
 * <ol>
 *   <li>The member leads while the newest view names it, and its lease is valid. Each answer that says so is one of its
 *       {@link Promises}.
 *   <li>A leader that is held back, or steps down, retires its token: it never leads with that token again. So a late
 *       request that names the token does no harm.
 *   <li>It gives up a retired token, or leaves, only when no promise is left and the run of its own command is
 *       over. Until then, a promise can be prolonged for a reader that is still stopping.
 *   <li>A member without a token that is not held back asks for a new one. A missing application holds it back too.
 *   <li>A view of a later recovery epoch voids the incarnation, because the cluster may have lost views that this agent
 *       has seen, and tokens that others have used.
 *   <li>An agent that checks its application reports the result until a view shows it. The {@link Role} says what that
 *       means for the lead.
 *   <li>A member that shuts down retires its token as soon as nothing uses it, and asks for no other.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public class Candidacy {
    /** What the agent has to ask of the nodes. It repeats a request until a view shows the result. */
    public sealed interface Step {
        record Nothing() implements Step {}

        /**
         * Wait this long for promises to expire, or for the delay after a resignation. Readers may give their promises
         * back sooner.
         */
        record Wait(long nanos) implements Step {}

        record GiveUp(long token) implements Step {}

        record AskForToken() implements Step {}

        record Report(boolean ready) implements Step {}
    }

    /** What the agent's check of its application means for the lead. */
    public enum Role {
        UNCHECKED,
        /** It joins as not ready, and leads only while its check passes. */
        LEADS_WHEN_READY,
        /** Its application runs only while it leads, so it may lead although it is not ready. */
        STANDS_BY
    }

    /** How a member that has stepped down may end. */
    public enum Goodbye {
        /** No promise is left: it may be removed at once. */
        LEAVE,
        /** The readers that have promises are connected, and may give them back. */
        WAIT,
        /** It must stay in the view until its lease has expired. */
        REVOKE;

        /** Returns whichever of the two keeps the member in the view longer. */
        public Goodbye orLater(Goodbye other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    private final long incarnation;
    private final Promises promises;
    private final Role role;
    /** The member's lead order in the newest view; 0 if the member can't lead. */
    private long order;
    /** The largest order so far. */
    private long token;
    /** The largest token that is never used again. */
    private long retired;

    private boolean heldBack;
    private boolean named;
    private boolean voided;
    private boolean drained;
    private boolean listedAsReady;
    private boolean passes;
    private boolean commandRuns;
    private boolean lacksApplication;
    private boolean shutsDown;
    private boolean refusesTraffic;
    private OptionalLong pauseEndsNanos = OptionalLong.empty();

    /** Creates the candidacy of a member without a check. */
    public Candidacy(long incarnation, Promises promises) {
        this(incarnation, promises, Role.UNCHECKED);
    }

    public Candidacy(long incarnation, Promises promises, Role role) {
        this.role = role;
        this.listedAsReady = role == Role.UNCHECKED;
        this.incarnation = incarnation;
        this.promises = promises;
        this.order = incarnation;
        this.token = incarnation;
    }

    // ---- what the nodes say

    /** Records the member's own entry in a new view. */
    public void listed(boolean isDrained, boolean isReady, long newOrder) {
        drained = isDrained;
        listedAsReady = isReady;
        listed(isDrained || (!isReady && role != Role.STANDS_BY && !refusesTraffic), newOrder);
    }

    /** Records the part of the member's entry that decides whether it may lead. */
    public void listed(boolean isHeldBack, long newOrder) {
        heldBack = isHeldBack;
        order = newOrder;
        token = Math.max(token, newOrder);
        if (isHeldBack || newOrder == 0 || lacksApplication) {
            retired = token;
        }
    }

    /** @param namesMember whether this member is the view's leader */
    public void saw(long view, boolean namesMember) {
        named = namesMember;
        heardOf(view);
    }

    /** Records a view number, as from a heartbeat. One of a later recovery epoch voids the incarnation. */
    public void heardOf(long view) {
        voided |= view >> Limits.EPOCH_SHIFT > incarnation >> Limits.EPOCH_SHIFT;
    }

    // ---- what the check says

    public void checked(boolean isPassing) {
        passes = isPassing;
    }

    /** While no process could use the lead, the member retires each token, and asks for no other. */
    public void lacksApplication(boolean lacks) {
        lacksApplication = lacks;
        retired = lacks ? token : retired;
    }

    /** Whether the member should get work, provided that its lease is valid. */
    public boolean serves() {
        return !drained && !refusesTraffic && (role == Role.UNCHECKED ? listedAsReady : passes);
    }

    // ---- the shutdown

    /** The member reports that it is not ready, but that does not end its lead. Returns whether this is new. */
    public boolean refuseTraffic() {
        boolean isNew = !refusesTraffic;
        refusesTraffic = true;
        return isNew;
    }

    public boolean isListedAsReady() {
        return listedAsReady;
    }

    /** Call this repeatedly during a shutdown. Returns whether it has retired the token. */
    public boolean retireIfUnused(long nowNanos) {
        shutsDown = true;
        if (retired == token || (leads() && (commandRuns || promisedNanos(nowNanos) > 0))) {
            return false;
        }
        retired = token;
        return true;
    }

    /** The time until the last promise runs out; 0 if there is none. */
    public long promisedNanos(long nowNanos) {
        return promises.leftNanos(nowNanos);
    }

    /** The time until this reader's promise runs out; 0 if it has none. */
    public long promisedNanos(String reader, long nowNanos) {
        return promises.to(reader, nowNanos)
                .map(promise -> promise.endNanos() - nowNanos)
                .orElse(0L);
    }

    // ---- what the application is told

    /** The fencing token: the incarnation, or the larger number with which the member may lead again. */
    public long token() {
        return token;
    }

    /** Whether the member leads, provided that its lease is valid. */
    public boolean leads() {
        return named && order > retired && !voided && (passes || role != Role.LEADS_WHEN_READY);
    }

    /** Whether the agent must join again, as a new instance. */
    public boolean isVoid() {
        return voided;
    }

    /** The agent's own command holds the lead until its stop command has succeeded, however long that takes. */
    public void commandRuns(boolean runs) {
        commandRuns = runs;
    }

    /** Call this before a reader is told that the member leads until the end of its lease. */
    public void promise(String reader, long untilNanos, long nowNanos) {
        promises.make(reader, token, untilNanos, nowNanos);
    }

    /**
     * Holds the lead for a reader that is still stopping, at most until the end of the member's lease. Returns false if
     * its promise has run out: the token may have been given up since.
     */
    public boolean prolong(String reader, long untilNanos, long nowNanos) {
        Optional<Promises.Promise> held = voided ? Optional.empty() : promises.to(reader, nowNanos);
        held.filter(promise -> untilNanos + Lending.CLOCK_STEP_NANOS - promise.endNanos() > 0)
                .ifPresent(promise -> promises.make(reader, promise.token(), untilNanos, nowNanos));
        return held.isPresent();
    }

    /**
     * The receipt that a reader sends once it has stopped; empty unless it has a promise for a retired token.
     *
     * <p>The token itself would not do. A reader could send it unasked, lead on with the next answer, and have its
     * acknowledgement arrive after that. Neither would the promise's end, which two short terms can share. Both only
     * grow, so their sum names one promise.
     */
    public OptionalLong toAcknowledge(String reader, long nowNanos) {
        return promises.to(reader, nowNanos)
                .filter(promise -> promise.token() <= retired)
                .map(promise -> OptionalLong.of(promise.endNanos() + promise.token()))
                .orElse(OptionalLong.empty());
    }

    /** Ends the reader's promise if the receipt matches it. Returns whether the reader now has no promise. */
    public boolean acknowledged(String reader, long receipt, long nowNanos) {
        if (toAcknowledge(reader, nowNanos).equals(OptionalLong.of(receipt))) {
            promises.giveBack(reader);
        }
        return promises.to(reader, nowNanos).isEmpty();
    }

    /** Ends the promise to a reader that has stopped and reads no more answers. */
    public void closed(String reader) {
        promises.giveBack(reader);
    }

    // ---- the end of the lead

    /** Retires the token if the member leads. */
    public void stepDown() {
        if (named) {
            retired = token;
        }
    }

    /** Retires this token if it is the present one, and asks for no other before the given time. */
    public void resign(long usedToken, long untilNanos) {
        if (usedToken == token && token > retired) {
            retired = token;
            pauseEndsNanos = OptionalLong.of(untilNanos);
        }
    }

    /**
     * Returns the agent's next step. Giving up a token takes priority over reporting a check's result, because the
     * group has no working leader until then.
     */
    public Step next(long nowNanos) {
        Step step = nextAboutLead(nowNanos);
        if (refusesTraffic) {
            return listedAsReady ? new Step.Report(false) : step;
        }
        boolean reports = role != Role.UNCHECKED && passes != listedAsReady;
        return reports && !(step instanceof Step.GiveUp) ? new Step.Report(passes) : step;
    }

    private Step nextAboutLead(long nowNanos) {
        if (order == 0 && (heldBack || lacksApplication || shutsDown)) {
            return new Step.Nothing();
        }
        if (order == 0) {
            long pauseNanos = pauseEndsNanos.orElse(nowNanos) - nowNanos;
            return pauseNanos > 0 ? new Step.Wait(pauseNanos) : new Step.AskForToken();
        }
        if (order > retired || commandRuns) {
            return new Step.Nothing();
        }
        long leftNanos = promises.leftNanos(nowNanos);
        return leftNanos > 0 ? new Step.Wait(leftNanos) : new Step.GiveUp(order);
    }

    /**
     * No process of the application is left. A reader that is still connected belongs to something else, and keeps its
     * promise.
     *
     * @param connected the named readers whose streams are open
     */
    public void applicationEnded(Set<String> connected) {
        promises.retainOnly(connected);
    }

    /** Decides how the member may leave. The parameters are explained at {@link #applicationEnded}. */
    public Goodbye goodbye(boolean applicationEnded, Set<String> connected, long nowNanos) {
        if (applicationEnded) {
            applicationEnded(connected);
        }
        if (commandRuns) {
            return Goodbye.REVOKE;
        }
        if (promises.leftNanos(nowNanos) == 0) {
            return Goodbye.LEAVE;
        }
        return promises.areAllHeldBy(connected, nowNanos) ? Goodbye.WAIT : Goodbye.REVOKE;
    }
}
