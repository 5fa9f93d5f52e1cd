package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.ViewChange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects everything that readers can see of a state, except the results of requests. */
record ObservableState(
        List<GroupView> views,
        List<NodeRecord> nodes,
        List<ViewChange> history,
        List<RemovalRecord> removals,
        Map<String, String> entries,
        long joinCounter,
        long viewFloor) {
    static ObservableState of(MembershipState state) {
        List<ViewChange> history = new ArrayList<>();
        state.history().all().forEach(history::add);
        Map<String, String> entries = new TreeMap<>();
        state.store()
                .all()
                .forEach((key, entry) ->
                        entries.put(key, entry.version() + " " + HexFormat.of().formatHex(entry.value())));
        return new ObservableState(
                state.groups().stream()
                        .map(group -> state.view(group.group()).orElseThrow())
                        .toList(),
                state.nodes(),
                history,
                List.copyOf(state.removalRecords().all()),
                entries,
                state.joinCounter(),
                state.viewFloor());
    }
}
