package io.groupmembership.operator.group.follow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The groups of one cluster, as reported by its events. The rules:
 *
 * <ul>
 *   <li>A whole view replaces what was known about its group. Whole views come for all groups, and the last one has an
 *       id. A group that was not among them no longer exists at the nodes. Before that id, there is no position to
 *       resume from.
 *   <li>A change follows the previous view. Older changes are ignored: if a stream ends within a log entry, the next
 *       one repeats the whole entry.
 *   <li>A node may drop an empty group, and continue with a higher number if it comes back. So a change of an empty
 *       group may skip numbers.
 *   <li>Anything else is a contradiction, and the follower must start again.
 * </ul>
 *
 * <p>Bounded: exceeding the limits for groups or members is a contradiction too. Not thread-safe.
 */
public final class MirroredGroups {
    /** The effect of an event. */
    sealed interface Effect {
        /** @param groups the groups whose views may have changed */
        record Changed(Collection<GroupKey> groups) implements Effect {}

        record Contradiction(String reason) implements Effect {}
    }

    /** How many groups have members, and how many members there are. */
    public record Counts(int groups, int members) {}

    private static final class Group {
        private long view;
        private PackedMemberList members = new PackedMemberList();
    }

    private final int maxGroups;
    private final int maxMembers;
    private final Map<GroupKey, Group> groups = new HashMap<>();
    private int members;
    private boolean complete;
    private OptionalLong position = OptionalLong.empty();
    /** The groups in the current series of whole views so far. */
    private Optional<Set<GroupKey>> series = Optional.empty();

    MirroredGroups(int maxGroups, int maxMembers) {
        this.maxGroups = maxGroups;
        this.maxMembers = maxMembers;
    }

    Effect apply(WatchEvent event) {
        Effect effect = switch (event) {
            case WatchEvent.FullView whole -> replace(whole);
            case WatchEvent.Change change -> change(change);
            case WatchEvent.NoGroups nothing -> endSeries(new HashSet<>(), new ArrayList<>());
        };
        if (effect instanceof Effect.Contradiction) {
            resetPosition();
        } else if (event.id().isPresent()) {
            position = event.id();
        }
        return effect;
    }

    /** Forgets the position to resume from, but keeps the groups. */
    void resetPosition() {
        position = OptionalLong.empty();
        series = Optional.empty();
    }

    /** Call this when a stream ends: an incomplete series of whole views does not continue in the next stream. */
    void onDisconnected() {
        series = Optional.empty();
    }

    private Effect replace(WatchEvent.FullView whole) {
        Set<GroupKey> seen = series.orElseGet(HashSet::new);
        series = Optional.of(seen);
        position = OptionalLong.empty();
        seen.add(whole.group());
        Group group = groups.computeIfAbsent(whole.group(), key -> new Group());
        members += whole.members().size() - group.members.size();
        group.view = whole.view();
        group.members = whole.members();
        List<GroupKey> changed = new ArrayList<>();
        changed.add(whole.group());
        return whole.id().isPresent() ? endSeries(seen, changed) : checkLimits(changed);
    }

    private Effect endSeries(Set<GroupKey> seen, List<GroupKey> changed) {
        series = Optional.empty();
        groups.entrySet().removeIf(entry -> {
            boolean forgotten = !seen.contains(entry.getKey());
            if (forgotten) {
                members -= entry.getValue().members.size();
                changed.add(entry.getKey());
            }
            return forgotten;
        });
        Effect effect = checkLimits(changed);
        complete |= effect instanceof Effect.Changed;
        return effect;
    }

    private Effect change(WatchEvent.Change change) {
        if (series.isPresent()) {
            return new Effect.Contradiction("a change arrived between whole views");
        }
        if (!complete) {
            return new Effect.Contradiction("a change arrived before the whole views");
        }
        Group group = groups.get(change.group());
        if (group == null) {
            group = new Group();
        }
        if (change.view() <= group.view) {
            return new Effect.Changed(List.of());
        }
        boolean cameBack = group.members.size() == 0 && change.left().isEmpty();
        if (change.view() != group.view + 1 && !cameBack) {
            return new Effect.Contradiction(
                    "view " + change.view() + " of " + change.group() + " follows view " + group.view);
        }
        for (Departure departure : change.left()) {
            if (!group.members.contains(departure.incarnation())) {
                return new Effect.Contradiction(
                        "incarnation " + departure.incarnation() + " left " + change.group() + " but was not a member");
            }
        }
        long last = group.members.lastIncarnation();
        for (MirroredMember member : change.joined()) {
            if (member.incarnation() <= last) {
                return new Effect.Contradiction(
                        "incarnation " + member.incarnation() + " joined " + change.group() + " after " + last);
            }
            last = member.incarnation();
        }
        change.left().stream().mapToLong(Departure::incarnation).forEach(group.members::remove);
        change.joined().forEach(group.members::add);
        PackedMemberList living = group.members;
        change.amended().stream()
                .filter(member -> living.contains(member.incarnation()))
                .forEach(living::amend);
        members += change.joined().size() - change.left().size();
        group.view = change.view();
        groups.put(change.group(), group);
        return checkLimits(List.of(change.group()));
    }

    private Effect checkLimits(Collection<GroupKey> changed) {
        if (groups.size() > maxGroups || members > maxMembers) {
            return new Effect.Contradiction("there are " + groups.size() + " groups and " + members
                    + " members, but the limits are " + maxGroups + " and " + maxMembers);
        }
        return new Effect.Changed(changed);
    }

    /** The position to resume from, as a Last-Event-ID. Empty if the stream must start with whole views. */
    OptionalLong position() {
        return position;
    }

    /** Whether all groups have been read once. Before that, nothing can be concluded from the absence of a group. */
    public boolean isComplete() {
        return complete;
    }

    public Counts counts() {
        int nonEmpty = 0;
        for (Group group : groups.values()) {
            nonEmpty += group.members.size() > 0 ? 1 : 0;
        }
        return new Counts(nonEmpty, members);
    }

    /** @param maxIds how many ids to return; the result is empty for a group that the nodes don't know */
    public Optional<GroupSummary> summary(GroupKey key, int maxIds) {
        return Optional.ofNullable(groups.get(key))
                .map(group -> new GroupSummary(
                        group.view,
                        group.members.size(),
                        group.members.firstIds(maxIds),
                        group.members.leader().map(MirroredMember::memberId)));
    }

    /** The leader of a group. */
    public Optional<MirroredMember> leader(GroupKey key) {
        return Optional.ofNullable(groups.get(key)).flatMap(group -> group.members.leader());
    }

    /** Visits the members of a group in join order. */
    public void forEachMember(GroupKey key, Consumer<MirroredMember> visitor) {
        Group group = groups.get(key);
        if (group != null) {
            group.members.forEach(visitor);
        }
    }

    /** The members of a group in join order. */
    public List<MirroredMember> members(GroupKey key) {
        List<MirroredMember> all = new ArrayList<>();
        forEachMember(key, all::add);
        return all;
    }

    public List<GroupKey> groups() {
        return List.copyOf(groups.keySet());
    }
}
