package io.groupmembership.operator.group.events;

import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.events.LeaderChange.From;
import io.groupmembership.operator.group.events.LeaderChange.To;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.protocol.api.RemovalReason;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Reports each change of a group's leader in an event. A new leader in the status triggers this, and the nodes' record
 * has the changes since the previous status, including those from a time without an operator. If more than
 * {@value #MAX_PENDING} wait, the oldest are left out.
 */
public final class LeaderEventTask implements WriteScheduler.Task<GroupKey> {
    static final int MAX_PENDING = 10;

    /** The statuses between which the lead may have changed. */
    private record Span(GroupStatus before, GroupStatus after) {
        boolean showsChange() {
            // older operators wrote no token
            return !Objects.equals(before.leader(), after.leader())
                    || (before.leaderToken() != null && !before.leaderToken().equals(after.leaderToken()));
        }

        /** A whole term can lie between two statuses without a leader. */
        boolean mayHideChange() {
            return after.leader() == null
                    && before.view() != null
                    && !before.view().equals(after.view());
        }
    }

    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final EventWriter events;
    private final ConcurrentMap<GroupKey, Span> unread = new ConcurrentHashMap<>();
    private final ConcurrentMap<GroupKey, List<LeaderChange>> unreported = new ConcurrentHashMap<>();

    public LeaderEventTask(ObjectCache cache, GroupApiClient nodes, EventWriter events) {
        this.cache = cache;
        this.nodes = nodes;
        this.events = events;
    }

    /** Notes a status that was written, and returns whether it may contain a change to report. */
    public boolean onStatusWritten(GroupObject object, GroupStatus status) {
        Span span = new Span(object.status(), status);
        if (!span.showsChange() && !span.mayHideChange()) {
            return false;
        }
        unread.merge(object.key(), span, (first, last) -> new Span(first.before, last.after));
        return true;
    }

    @Override
    public Decision decide(GroupKey key) {
        Optional<GroupObject> object = cache.group(key);
        if (object.isEmpty()) {
            unread.remove(key);
            unreported.remove(key);
        }
        return unread.containsKey(key) || unreported.containsKey(key)
                ? new Decision.Write(() -> writeNextEvent(object.orElseThrow()))
                : Decision.Nothing.NO_RECHECK;
    }

    private Outcome writeNextEvent(GroupObject object) throws InterruptedException, IOException {
        GroupKey key = object.key();
        List<LeaderChange> changes = unreported.remove(key);
        if (changes == null) {
            Span span = unread.get(key);
            List<LeaderChange> all = span == null ? List.of() : read(key, span);
            // only now, so that it is tried again if no node has answered
            if (span != null) {
                unread.computeIfPresent(
                        key, (_, now) -> now.after.equals(span.after) ? null : new Span(span.after, now.after));
            }
            changes = all.subList(Math.max(0, all.size() - MAX_PENDING), all.size());
        }
        if (changes.size() > 1) {
            unreported.put(key, List.copyOf(changes.subList(1, changes.size())));
        }
        changes.stream()
                .findFirst()
                .ifPresent(change -> events.write(
                        object.reference(),
                        change.isAlarming() ? EventWriter.Type.WARNING : EventWriter.Type.NORMAL,
                        "Lead",
                        "LeaderChanged",
                        change.text()));
        return unread.containsKey(key) || unreported.containsKey(key) ? Outcome.REQUEUE : Outcome.DONE;
    }

    private List<LeaderChange> read(GroupKey key, Span span) throws InterruptedException, IOException {
        long view = Objects.requireNonNullElse(span.after.view(), 0L);
        Long earlier = span.before.view();
        List<LeaderChange> recorded = nodes.leaders(key)
                .map(leaders -> LeaderChange.between(Objects.requireNonNullElse(earlier, 0L), view, leaders))
                .orElse(List.of());
        if (recorded.isEmpty()) {
            return span.showsChange() ? List.of(new LeaderChange(view, from(key, span), to(span.after))) : List.of();
        }
        // a new object has no use for what happened before its present leader
        return earlier == null ? List.of(recorded.getLast()) : recorded;
    }

    /**
     * Explains why the previous leader lost the lead. Without the nodes' record, the reason is the member's removal, or
     * the state that it is in now.
     */
    private Optional<From> from(GroupKey key, Span span) throws InterruptedException {
        GroupStatus before = span.before;
        String leader = before.leader();
        if (leader == null) {
            return Optional.empty();
        }
        return nodes.removal(key, leader)
                .filter(removal -> removal.view() > Objects.requireNonNullElse(before.view(), 0L))
                .map(removal -> new From(leader, removal.reason(), "was removed: " + RemovalReason.of(removal)))
                .or(() -> Optional.of(new From(
                        leader,
                        "",
                        Optional.ofNullable(span.after.current()).stream()
                                .flatMap(current -> current.roster().stream())
                                .filter(member -> member.name().equals(leader) && member.token() == null)
                                .map(member -> "is " + member.state())
                                .findFirst()
                                .orElse("ended its term for a reason that is not on record"))));
    }

    private static Optional<To> to(GroupStatus after) {
        return Optional.ofNullable(after.leader())
                .map(leader -> new To(leader, Objects.requireNonNullElse(after.leaderToken(), 0L)));
    }
}
