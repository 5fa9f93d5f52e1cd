package io.groupmembership.operator.group.events;

import io.groupmembership.protocol.api.Leaders;
import io.groupmembership.protocol.api.Leaders.Term;
import io.groupmembership.protocol.api.Leaders.TermEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One change of a group's leader, for an event. Its text includes the view, so that no two events are the same.
 *
 * @param from empty if nobody led before
 * @param to empty if nobody leads now
 */
record LeaderChange(long view, Optional<From> from, Optional<To> to) {
    /** @param explanation words that follow the name */
    record From(String memberId, String reason, String explanation) {}

    record To(String memberId, long token) {}

    /** The changes after one view and up to another, the oldest first. */
    static List<LeaderChange> between(long after, long upTo, Leaders leaders) {
        List<LeaderChange> changes = new ArrayList<>();
        for (Term term : leaders.terms().reversed()) {
            Long view = term.view();
            if (view != null) {
                boolean isHandover = !changes.isEmpty() && changes.getLast().view() == view;
                Optional<From> from = isHandover ? changes.removeLast().from() : Optional.empty();
                changes.add(new LeaderChange(view, from, Optional.of(new To(term.memberId(), term.token()))));
            }
            TermEnd end = term.end();
            if (end != null) {
                changes.add(new LeaderChange(
                        end.view(), Optional.of(new From(term.memberId(), end.reason(), end.why())), Optional.empty()));
            }
        }
        return changes.stream()
                .filter(change -> change.view() > after && change.view() <= upTo)
                .toList();
    }

    boolean isAlarming() {
        return from.filter(old -> old.reason().equals("crashed")).isPresent();
    }

    String text() {
        return "The lead went from " + from.map(From::memberId).orElse("nobody") + " to "
                + to.map(next -> next.memberId() + " (token " + next.token() + ")")
                        .orElse("nobody") + " in view " + view
                + from.map(old -> ": " + old.memberId() + " " + old.explanation())
                        .orElse("");
    }
}
