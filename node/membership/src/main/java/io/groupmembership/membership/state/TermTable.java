package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records who has led each group: at most {@value #MAX_PER_GROUP} terms of a group, and {@value #MAX_TERMS} in all. The
 * group with the most terms loses its oldest, so a group whose leader changes all the time can't push out those of
 * others.
 *
 * <p>The record is kept only from format level 8 on, because older nodes must arrive at the same state.
 */
final class TermTable {
    static final int MAX_PER_GROUP = 1_000;

    /** The total limit allows at least two terms for each possible group, so that none loses its current term. */
    static final int MAX_TERMS = 20_000;

    private static final int ID_BYTES = 4_096;

    private record Length(int terms, GroupKey group) {}

    private final Map<GroupKey, ArrayDeque<LeaderTerm>> byGroup = new HashMap<>();
    private final TreeSet<Length> lengths =
            new TreeSet<>(Comparator.comparingInt(Length::terms).thenComparing(Length::group));
    private int size;
    private boolean enabled;

    boolean isEnabled() {
        return enabled;
    }

    void enable() {
        enabled = true;
    }

    /** Begins the record of a group that has had a leader for some time. */
    void begin(GroupState group, long atMillis) {
        group.leader().ifPresent(leader -> add(group.key(), term(leader, LeaderTerm.EARLIER, atMillis)));
    }

    /**
     * Ends and begins terms according to the group's new view.
     *
     * @param left the members that this view has removed
     * @param amendments what it has done to others, by incarnation
     * @return whether the leader or its token has changed
     */
    boolean recordView(GroupState group, List<ViewChange.Left> left, Map<Long, MemberChangeType> amendments) {
        Member leader = group.leader().orElse(null);
        LeaderTerm last = last(group.key());
        LeaderTerm present = last == null || last.end() != null ? null : last;
        if (present == null ? leader == null : leader != null && leader.leadOrder() == present.token()) {
            return false;
        }
        if (present != null) {
            boolean wasAsked = amendments.get(present.incarnation()) == MemberChangeType.HANDED_OVER;
            end(group, wasAsked ? MemberChangeType.HANDED_OVER : reason(group, present, left));
        }
        if (leader != null) {
            long earliest = Optional.ofNullable(last(group.key()))
                    .map(LeaderTerm::end)
                    .map(LeaderTerm.End::atMillis)
                    .orElse(Long.MIN_VALUE);
            add(group.key(), term(leader, group.view(), Math.max(earliest, group.changedAtMillis())));
        }
        return true;
    }

    /** Ends the group's current term, if it has one, with its latest view. */
    void end(GroupState group, MemberChangeType reason) {
        ArrayDeque<LeaderTerm> terms = byGroup.get(group.key());
        if (terms != null && terms.getLast().end() == null) {
            terms.addLast(terms.removeLast().ended(group.view(), group.changedAtMillis(), reason));
        }
    }

    private static MemberChangeType reason(GroupState group, LeaderTerm term, List<ViewChange.Left> left) {
        Member member = group.members().byIncarnation(term.incarnation()).orElse(null);
        if (member == null) {
            return left.stream()
                    .filter(gone -> gone.member().incarnation() == term.incarnation())
                    .map(gone -> MemberChangeType.of(gone.reason()))
                    .findFirst()
                    .orElse(MemberChangeType.LEFT);
        }
        if (member.isHeldBack()) {
            return member.eligibility().drained() ? MemberChangeType.DRAINED : MemberChangeType.NOT_READY;
        }
        return member.leadOrder() >> Limits.EPOCH_SHIFT > term.token() >> Limits.EPOCH_SHIFT
                ? MemberChangeType.RECOVERED
                : MemberChangeType.GAVE_UP;
    }

    private static LeaderTerm term(Member leader, long view, long sinceMillis) {
        return new LeaderTerm(leader.memberId(), leader.incarnation(), leader.leadOrder(), view, sinceMillis, null);
    }

    private @Nullable LeaderTerm last(GroupKey group) {
        ArrayDeque<LeaderTerm> terms = byGroup.get(group);
        return terms == null ? null : terms.getLast();
    }

    /** Adds the group's newest term. */
    void add(GroupKey group, LeaderTerm term) {
        ArrayDeque<LeaderTerm> terms = byGroup.computeIfAbsent(group, _ -> new ArrayDeque<>(1));
        terms.addLast(term);
        count(group, terms.size() - 1, terms.size());
        if (terms.size() > MAX_PER_GROUP || size > MAX_TERMS) {
            Length longest = lengths.last();
            // a copy, because a deque never shrinks
            ArrayDeque<LeaderTerm> shortened = new ArrayDeque<>(Objects.requireNonNull(byGroup.get(longest.group())));
            shortened.removeFirst();
            byGroup.put(longest.group(), shortened);
            count(longest.group(), longest.terms(), shortened.size());
        }
    }

    void forget(GroupKey group) {
        ArrayDeque<LeaderTerm> terms = byGroup.remove(group);
        count(group, terms == null ? 0 : terms.size(), 0);
    }

    private void count(GroupKey group, int before, int after) {
        size += after - before;
        lengths.remove(new Length(before, group));
        if (after > 0) {
            lengths.add(new Length(after, group));
        }
    }

    /** Returns the group's terms, oldest first. */
    List<LeaderTerm> of(GroupKey group) {
        ArrayDeque<LeaderTerm> terms = byGroup.get(group);
        return terms == null ? List.of() : List.copyOf(terms);
    }

    void write(WireWriter out, GroupKey group) {
        List<LeaderTerm> terms = of(group);
        out.putSize(terms.size());
        for (LeaderTerm term : terms) {
            out.putString(term.memberId())
                    .putLong(term.incarnation())
                    .putLong(term.token())
                    .putLong(term.view())
                    .putLong(term.sinceMillis());
            LeaderTerm.End end = term.end();
            out.putBoolean(end != null);
            if (end != null) {
                out.putLong(end.view())
                        .putLong(end.atMillis())
                        .putByte(end.reason().ordinal());
            }
        }
    }

    void read(WireReader in, GroupKey group) {
        for (int left = in.getSize(MAX_PER_GROUP); left > 0; left--) {
            add(
                    group,
                    new LeaderTerm(
                            in.getString(ID_BYTES),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getBoolean()
                                    ? new LeaderTerm.End(in.getLong(), in.getLong(), readChangeType(in))
                                    : null));
        }
    }

    static MemberChangeType readChangeType(WireReader in) {
        int ordinal = in.getByte();
        if (ordinal >= MemberChangeType.values().length) {
            throw new CorruptDataException("unknown kind of change: " + ordinal);
        }
        return MemberChangeType.values()[ordinal];
    }
}
