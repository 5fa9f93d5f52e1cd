package io.groupmembership.node.recent;

import io.groupmembership.membership.ChangeSummary;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The latest {@value #MAX_CHANGES} changes of all groups with their times. The replicated history has no times: this
 * node records them as it applies entries. For changes from a snapshot, it only knows the times of removals and of each
 * group's newest view.
 */
@ApplicationScoped
public class RecentChanges implements StateListener {
    public static final int MAX_CHANGES = 4_096;
    private static final int MAX_NAMES = 3;

    /**
     * One change as counts.
     *
     * @param atMillis by the clock of the node that led then
     * @param members some of the members that left; if none did, of those that joined; else of those that were changed
     */
    public record Change(
            GroupKey group,
            long view,
            OptionalLong atMillis,
            Optional<String> leader,
            int joined,
            Map<LeaveReason, Integer> left,
            List<String> members,
            String summary) {
        static Change of(ViewChange change, OptionalLong atMillis) {
            Map<LeaveReason, Integer> left = new EnumMap<>(LeaveReason.class);
            change.left().forEach(gone -> left.merge(gone.reason(), 1, Integer::sum));
            return new Change(
                    change.group(),
                    change.view(),
                    atMillis,
                    change.leader(),
                    change.joined().size(),
                    left,
                    named(change),
                    ChangeSummary.of(change));
        }

        private static List<String> named(ViewChange change) {
            if (!change.left().isEmpty()) {
                return first(change.left(), gone -> gone.member().memberId());
            }
            return first(change.joined().isEmpty() ? change.amended() : change.joined(), Member::memberId);
        }

        private static <T> List<String> first(List<T> all, Function<T, String> name) {
            String[] names = new String[Math.min(all.size(), MAX_NAMES)];
            Arrays.setAll(names, i -> name.apply(all.get(i)));
            return List.of(names);
        }
    }

    private final Replica replica;
    private final ArrayDeque<Change> changes = new ArrayDeque<>();

    RecentChanges(Replica replica) {
        this.replica = replica;
    }

    void start(@Observes StartupEvent event) {
        replica.addListener(this);
    }

    public List<Change> newestFirst() {
        synchronized (changes) {
            return new ArrayList<>(changes).reversed();
        }
    }

    @Override
    public void onViewChanged(ViewChange change) {
        add(Change.of(change, replica.read(state -> state.changedAtMillis(change.group()))));
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        List<Change> known = state.latestChanges(MAX_CHANGES).stream()
                .map(change -> Change.of(change, timeOf(change, state)))
                .toList();
        synchronized (changes) {
            changes.clear();
            changes.addAll(known);
        }
    }

    private void add(Change change) {
        synchronized (changes) {
            changes.addLast(change);
            if (changes.size() > MAX_CHANGES) {
                changes.removeFirst();
            }
        }
    }

    private static OptionalLong timeOf(ViewChange change, MembershipState state) {
        OptionalLong latest = state.changedAtMillis(change.group());
        if (latest.isPresent() && state.viewNumber(change.group()) == change.view()) {
            return latest;
        }
        return change.left().stream()
                .flatMap(gone -> state.removal(change.group(), gone.member().memberId()).stream())
                .filter(removal -> removal.view() == change.view())
                .mapToLong(RemovalRecord::removedAtMillis)
                .findFirst();
    }
}
