package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.OptionalLong;

/**
 * A mutation: the lead as agents of 0.1.0 handled it. They lead again with a token that they have
 * offered to give up, and after an application has drained itself once, they never wait for it again.
 */
class OldCandidacy extends Candidacy {
    private final Promises promises;
    private boolean heldBack;
    private boolean named;
    private boolean knows;
    private long order;

    OldCandidacy(long incarnation) {
        this(incarnation, new Promises());
    }

    private OldCandidacy(long incarnation, Promises promises) {
        super(incarnation, promises);
        this.promises = promises;
        this.order = incarnation;
    }

    @Override
    public void listed(boolean isHeldBack, long newOrder) {
        super.listed(isHeldBack, newOrder);
        heldBack = isHeldBack;
        order = newOrder;
    }

    @Override
    public void saw(long view, boolean namesMember) {
        super.saw(view, namesMember);
        named = namesMember;
    }

    @Override
    public boolean leads() {
        return named && order != 0 && !heldBack;
    }

    @Override
    public OptionalLong toAcknowledge(String reader, long nowNanos) {
        return OptionalLong.empty();
    }

    @Override
    public void stepDown() {
        knows = true;
    }

    @Override
    public Step next(long nowNanos) {
        if (order == 0 || !heldBack) {
            return order == 0 && !heldBack ? new Step.AskForToken() : new Step.Nothing();
        }
        long leftNanos = knows ? 0 : promises.leftNanos(nowNanos);
        return leftNanos > 0 ? new Step.Wait(leftNanos) : new Step.GiveUp(order);
    }
}
