package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Decides whether a job with {@code --or-skip} may run: only if no other member has led since the agent first joined.
 *
 * <p>The member's stream combines changes. Its first event may show the lead although another member has run the job
 * and left meanwhile. So unless that event is of the join's own view, the agent reads the group's recorded terms.
 */
public final class SkipCheck {
    /**
     * A recorded term of a leader.
     *
     * @param view its first view; empty if it began before the record did
     * @param endView the first view after it; empty while it lasts
     */
    public record Term(String memberId, Optional<Long> view, Optional<Long> endView) {}

    /** Who leads in one view of the group. */
    public record ViewLeader(long view, Optional<String> memberId) {}

    /** The views from the join to the lead, both included. */
    public record Span(long first, long last) {}

    private final AgentContext context;
    private final RequestRetrier<Long> reads;

    /** The view in the answer to the first join. */
    private OptionalLong joinView = OptionalLong.empty();

    private boolean isJoinViewExact;
    private long leaderToken;
    private long lastView;
    private long clearedToken;
    private boolean isSkipped;
    private Optional<String> readFailure = Optional.empty();

    SkipCheck(AgentContext context, Supplier<Optional<Long>> watchedIncarnation) {
        this.context = context;
        reads = new RequestRetrier<>(
                context.timer(), context.log(), context.factory().random(), watchedIncarnation, this::tokenToClear);
    }

    /** @param isFirstView whether the member joined in this view, and not in an earlier one */
    void onAdmitted(long view, boolean isFirstView) {
        leaderToken = 0;
        if (joinView.isEmpty()) {
            joinView = OptionalLong.of(view);
            isJoinViewExact = isFirstView;
        }
    }

    void onState(OwnState own) {
        isSkipped |= !own.leads();
        lastView = own.view();
        leaderToken = own.leads() ? own.leadOrder() : 0;
        if (isJoinViewExact && own.view() == joinView.orElseThrow()) {
            clearedToken = leaderToken;
        }
    }

    /** The reads of the terms, each for the token with which the member leads. Report to the methods below. */
    public RequestRetrier<Long> reads() {
        return reads;
    }

    private Optional<Long> tokenToClear() {
        return context.settings().skipsUnlessLeader() && !isSkipped && leaderToken != 0
                ? Optional.of(leaderToken).filter(token -> token != clearedToken)
                : Optional.empty();
    }

    /** Whether these terms, the newest first, show since when the member leads. */
    public static boolean areRecorded(List<Term> terms) {
        return !terms.isEmpty() && terms.getFirst().view().isPresent();
    }

    /** @param terms the newest first */
    public void onTerms(long token, List<Term> terms) {
        if (!areRecorded(terms)) {
            onReadFailed("the nodes have not recorded who led");
            return;
        }
        // the answer to a repeated join may name a later view, but a member is in the group before it takes over
        long since = isJoinViewExact
                ? joinView.orElseThrow()
                : Math.min(joinView.orElseThrow(), terms.getFirst().view().orElseThrow() - 1);
        isSkipped |= terms.stream()
                .anyMatch(term -> !term.memberId().equals(context.settings().memberId())
                        && term.endView().orElse(Long.MAX_VALUE) > since);
        clear(token);
    }

    /** The views to replay if the terms can't be read, as at nodes of 0.6.0 with the rights of an agent. */
    public Span span() {
        return new Span(joinView.orElseThrow(), lastView);
    }

    /** @param views what the group's stream has replayed of the span, in order */
    public void onViews(long token, Span span, List<ViewLeader> views) {
        if (!isJoinViewExact || views.size() != span.last - span.first + 1 || views.getLast().view != span.last) {
            onReadFailed("the node shows neither who has led, nor all views since the join");
            return;
        }
        isSkipped |= views.stream()
                .flatMap(view -> view.memberId.stream())
                .anyMatch(leader -> !leader.equals(context.settings().memberId()));
        clear(token);
    }

    private void clear(long token) {
        clearedToken = token;
        readFailure = Optional.empty();
        reads.onResponse(readFailure);
    }

    public void onReadFailed(String reason) {
        readFailure = Optional.of("can't tell whether another member has run the command: " + reason);
        reads.onResponse(readFailure);
    }

    /** Whether another member has led since the join, or leads now. */
    public boolean isSkipped() {
        return isSkipped;
    }

    /** Whether the job may run with this token. */
    public boolean clears(long token) {
        return !isSkipped && token == clearedToken;
    }

    /** Why the last read of the terms has failed. */
    public Optional<String> readFailure() {
        return readFailure;
    }
}
