package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.state.MembershipState;
import java.util.List;
import java.util.Optional;

/**
 * A group's view as read from the state at one moment, with everything that is needed to encode it later.
 *
 * @param known whether the group exists; if not, it is shown as an empty group
 * @param assignmentGeneration grows whenever a monitor may have changed without a new view
 */
public record ViewSnapshot(GroupView view, boolean known, MonitorNames monitors, long assignmentGeneration) {
    public static ViewSnapshot of(MembershipState state, GroupKey group) {
        return of(state, group, MonitorNames.of(state), state.assignmentGeneration());
    }

    /** The views of all groups at one moment. */
    public static List<ViewSnapshot> ofAll(MembershipState state, GroupScope scope) {
        MonitorNames monitors = MonitorNames.of(state);
        long generation = state.assignmentGeneration();
        return state.groups().stream()
                .filter(summary -> scope.includes(summary.group()))
                .map(summary -> of(state, summary.group(), monitors, generation))
                .toList();
    }

    private static ViewSnapshot of(MembershipState state, GroupKey group, MonitorNames monitors, long generation) {
        Optional<GroupView> view = state.view(group);
        return new ViewSnapshot(
                view.orElseGet(() -> new GroupView(group, state.viewNumber(group), List.of(), GroupPolicy.DEFAULT, 0)),
                view.isPresent(),
                monitors,
                generation);
    }
}
