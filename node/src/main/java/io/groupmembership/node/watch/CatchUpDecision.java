package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.groups.GroupScope;
import io.groupmembership.node.api.groups.MonitorNames;
import io.groupmembership.node.api.groups.ViewSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * What to send to a watcher that is behind: the missing changes if the history has all of them, otherwise the whole
 * view. That is a {@code snapshot} for a new watcher, and a {@code reset} for any other. A group that does not exist is
 * an empty group, whose view number never falls.
 */
sealed interface CatchUpDecision {
    /** The watcher's position once it has received this. */
    long head();

    /** @param changes in order, none if the watcher is up to date */
    record Changes(List<ViewChange> changes, MonitorNames monitors, long head) implements CatchUpDecision {}

    /** One whole view, or one for every group. */
    record FullViews(boolean reset, List<ViewSnapshot> views, long head) implements CatchUpDecision {
        String event() {
            return reset ? "reset" : "snapshot";
        }
    }

    /** @param position the watcher's last view number or log position, or nothing */
    static CatchUpDecision of(MembershipState state, WatchTarget target, long position) {
        return switch (target) {
            case WatchTarget.Group(GroupKey key) -> ofGroup(state, key, position);
            // only captures the state; the selection is applied during encoding
            case WatchTarget.Selection selection -> ofGroup(state, selection.key(), position);
            case WatchTarget.Everything(GroupScope scope) -> ofEverything(state, scope, position);
        };
    }

    private static CatchUpDecision ofGroup(MembershipState state, GroupKey key, long position) {
        if (position != ResumePositions.NONE) {
            long view = state.viewNumber(key);
            Optional<List<ViewChange>> changes =
                    position == view ? Optional.of(List.of()) : state.changesSince(key, position);
            if (changes.isPresent()) {
                return new Changes(changes.get(), MonitorNames.of(state), view);
            }
        }
        ViewSnapshot snapshot = ViewSnapshot.of(state, key);
        return new FullViews(
                position != ResumePositions.NONE,
                List.of(snapshot),
                snapshot.view().view());
    }

    private static CatchUpDecision ofEverything(MembershipState state, GroupScope scope, long position) {
        if (position != ResumePositions.NONE) {
            Optional<List<ViewChange>> changes = state.changesSincePosition(position);
            if (changes.isPresent()) {
                return new Changes(
                        changes.get().stream()
                                .filter(change -> scope.includes(change.group()))
                                .toList(),
                        MonitorNames.of(state),
                        state.position());
            }
        }
        return new FullViews(position != ResumePositions.NONE, ViewSnapshot.ofAll(state, scope), state.position());
    }
}
