package io.groupmembership.operator.group;

import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.LeaderChange.From;
import io.groupmembership.operator.group.LeaderChange.To;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.protocol.api.RemovalReason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Reports each change of a group's leader in an event. A new leader in the status is the sign, and the nodes' record has
 * the changes since the previous status, including those from a time without an operator. If more than {@value #MOST}
 * wait, the oldest are left out.
 */
final class LeaderWork implements WriteScheduler.Work<GroupKey> {
    static final int MOST = 10;

    /** The statuses between which the lead has changed. */
    private record Span(GroupStatus before, GroupStatus after) {}

    private final GroupObjects objects;
    private final NodeApi nodes;
    private final EventWriter events;
    private final ConcurrentMap<GroupKey, Span> unread = new ConcurrentHashMap<>();
    private final ConcurrentMap<GroupKey, List<LeaderChange>> untold = new ConcurrentHashMap<>();

    LeaderWork(GroupObjects objects, NodeApi nodes, EventWriter events) {
        this.objects = objects;
        this.nodes = nodes;
        this.events = events;
    }

    /** Whether there is a change to report. */
    boolean written(GroupObject object, GroupStatus status) {
        GroupStatus before = object.status();
        // older operators wrote no token
        boolean sameToken = before.leaderToken() == null || before.leaderToken().equals(status.leaderToken());
        if (Objects.equals(before.leader(), status.leader()) && sameToken) {
            return false;
        }
        unread.merge(
                object.key(),
                new Span(before, GroupObject.withoutLists(status)),
                (first, last) -> new Span(first.before, last.after));
        return true;
    }

    @Override
    public Turn decide(GroupKey key) {
        Optional<GroupObject> object = objects.group(key);
        if (object.isEmpty()) {
            unread.remove(key);
            untold.remove(key);
        }
        return unread.containsKey(key) || untold.containsKey(key)
                ? new Turn.Write(() -> tell(object.orElseThrow()))
                : Turn.Nothing.AT_ALL;
    }

    private Outcome tell(GroupObject object) throws InterruptedException {
        GroupKey key = object.key();
        List<LeaderChange> changes = untold.remove(key);
        if (changes == null) {
            Span span = unread.remove(key);
            List<LeaderChange> all = span == null ? List.of() : read(key, span);
            changes = all.subList(Math.max(0, all.size() - MOST), all.size());
        }
        if (changes.size() > 1) {
            untold.put(key, List.copyOf(changes.subList(1, changes.size())));
        }
        changes.stream()
                .findFirst()
                .ifPresent(change -> events.write(
                        object.reference(),
                        change.isAlarming() ? EventWriter.Type.WARNING : EventWriter.Type.NORMAL,
                        "Lead",
                        "LeaderChanged",
                        change.text()));
        return unread.containsKey(key) || untold.containsKey(key) ? Outcome.AGAIN : Outcome.DONE;
    }

    private List<LeaderChange> read(GroupKey key, Span span) throws InterruptedException {
        long view = Objects.requireNonNullElse(span.after.view(), 0L);
        Long earlier = span.before.view();
        List<LeaderChange> recorded = nodes.leaders(key)
                .map(leaders -> LeaderChange.between(Objects.requireNonNullElse(earlier, 0L), view, leaders))
                .orElse(List.of());
        if (recorded.isEmpty()) {
            return List.of(new LeaderChange(view, from(key, span.before), to(span.after)));
        }
        // a new object has no use for what happened before its present leader
        return earlier == null ? List.of(recorded.getLast()) : recorded;
    }

    /** Without the nodes' record, only a removal has a known reason. */
    private Optional<From> from(GroupKey key, GroupStatus before) throws InterruptedException {
        String leader = before.leader();
        if (leader == null) {
            return Optional.empty();
        }
        return nodes.removal(key, leader)
                .filter(removal -> removal.view() > Objects.requireNonNullElse(before.view(), 0L))
                .map(removal -> new From(leader, removal.reason(), "was removed: " + RemovalReason.of(removal)))
                .or(() -> Optional.of(new From(leader, "gave-up", "gave up the lead")));
    }

    private static Optional<To> to(GroupStatus after) {
        return Optional.ofNullable(after.leader())
                .map(leader -> new To(leader, Objects.requireNonNullElse(after.leaderToken(), 0L)));
    }
}
