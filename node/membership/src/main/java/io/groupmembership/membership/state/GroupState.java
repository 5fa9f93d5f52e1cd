package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.NamespaceTable.Usage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One group: its members, its view number, its policy and its shards. */
final class GroupState {
    private final GroupKey key;
    private final MemberTable members = new MemberTable();
    private final SortedMap<Long, Long> lastReports = new TreeMap<>();
    private Optional<GroupPolicy> ownPolicy = Optional.empty();
    private @Nullable ShardState shards;
    private boolean leadNeedsLease;
    private long heartbeatParts;
    private Usage counted = Usage.NONE;
    private long view;
    private long changedAtMillis;
    private long changedAtIndex;

    /** The last known leader and its name, cached because unpacking it for each view is expensive. */
    private @Nullable Member cachedLeader;

    private @Nullable String cachedLeaderId;

    /** The last known next in line, cached because each change asks for it, and the search may visit all members. */
    private Optional<Member> cachedNextInLine = Optional.empty();

    /**
     * Creates an empty group.
     *
     * @param view the number before this group's first view
     */
    GroupState(GroupKey key, long view, long changedAtMillis, long changedAtIndex) {
        this.key = key;
        this.view = view;
        this.changedAtMillis = changedAtMillis;
        this.changedAtIndex = changedAtIndex;
    }

    GroupKey key() {
        return key;
    }

    MemberTable members() {
        return members;
    }

    /** Returns the highest number of a report, by the incarnation of each member that has sent one. */
    SortedMap<Long, Long> lastReports() {
        return lastReports;
    }

    long view() {
        return view;
    }

    /** Returns the time of the last change, by the clock of the Raft leader. It is only displayed. */
    long changedAtMillis() {
        return changedAtMillis;
    }

    /** Returns the log index of the last change, which rules use instead of the time. */
    long changedAtIndex() {
        return changedAtIndex;
    }

    GroupView.Summary summary() {
        return new GroupView.Summary(key, view, members.size(), leaderId(), changedAtMillis);
    }

    void advanceView(long atMillis, long atIndex) {
        view++;
        changedAtMillis = atMillis;
        changedAtIndex = atIndex;
    }

    /** Makes the current and all later view numbers larger than this. */
    void raiseView(long floor) {
        view = Math.max(view, floor) + 1;
    }

    GroupPolicy policy() {
        return ownPolicy.orElse(GroupPolicy.DEFAULT);
    }

    Optional<GroupPolicy> ownPolicy() {
        return ownPolicy;
    }

    void setOwnPolicy(Optional<GroupPolicy> policy) {
        ownPolicy = policy;
    }

    /**
     * Returns whether only members with a lease may lead, because the group has had one. A member without a lease never
     * learns that it leads, so it would keep the others from working.
     */
    boolean leadNeedsLease() {
        return leadNeedsLease;
    }

    void setLeadNeedsLease(boolean needs) {
        leadNeedsLease = needs;
    }

    /** Returns the shards, or null if the group has none and no member requests any. */
    @Nullable ShardState shards() {
        return shards;
    }

    ShardState shardsOrNew() {
        shards = shards == null ? new ShardState() : shards;
        return shards;
    }

    void setShards(ShardState restored) {
        shards = restored;
    }

    /**
     * Completes a change of the shards, and emits its events. Call this after a command has changed the shards, or who
     * may get them.
     */
    void publishShardChanges(ApplyContext context, EpochSequence sequence) {
        if (shards != null) {
            Set<Long> changed = shards.finishChanges(context.entry().leaderMillis());
            shards = shards.isBlank() ? null : shards;
            context.events().onShardsChanged(key, changed);
            context.events().onOwnStateChanged(key, changed, sequence.of(context.logIndex()));
        }
    }

    /** Returns the shards that count against limits: while their number changes, the larger one. */
    int shardCount() {
        return shards == null ? 0 : Math.max(shards.count(), shards.nextCount());
    }

    /** Returns the heartbeats of its members with three seats, in the unit of {@link SeatHeartbeatBudget}. */
    long heartbeatParts() {
        return heartbeatParts;
    }

    void addHeartbeatParts(long parts) {
        heartbeatParts += parts;
    }

    /**
     * Updates the group's share of its namespace's usage. Call this after a change of the members, the policy or the
     * number of shards.
     */
    void updateUsage(NamespaceTable namespaces) {
        Usage before = counted;
        counted = new Usage(0, 1, isBlank() ? 0 : 1, members.size(), shardCount(), heartbeatParts);
        namespaces.count(key.namespace(), before, counted);
    }

    /** Subtracts the group from its namespace's usage. Call this when the group is dropped. */
    void releaseUsage(NamespaceTable namespaces) {
        namespaces.count(key.namespace(), counted, Usage.NONE);
    }

    /** Returns whether the group has no members and no settings, so that it may be dropped. */
    boolean isBlank() {
        return members.size() == 0 && ownPolicy.isEmpty() && shards == null;
    }

    List<Member> standbys(int max) {
        if (members.candidates() < 2) {
            return List.of();
        }
        TreeMap<Long, Member> line = new TreeMap<>();
        for (Member member : members.inOrder()) {
            // no order is smaller than its member's incarnation
            if (line.size() > max && line.lastKey() < member.incarnation()) {
                break;
            }
            if (member.leadOrder() != LeadEligibility.NEVER) {
                line.put(member.leadOrder(), member);
            }
            if (line.size() > max + 1) {
                line.pollLastEntry();
            }
        }
        return line.values().stream().skip(1).toList();
    }

    /**
     * Returns the incarnation of the first standby, or 0. The cached one is valid while it keeps its order and has not
     * become the leader.
     */
    long nextInLine() {
        Optional<Member> found = cachedNextInLine
                .flatMap(last ->
                        members.byIncarnation(last.incarnation()).filter(now -> now.leadOrder() == last.leadOrder()))
                .filter(one -> one.incarnation() != leader().orElseThrow().incarnation())
                .or(() -> standbys(1).stream().findFirst());
        cachedNextInLine = found;
        return found.map(Member::incarnation).orElse(0L);
    }

    /** Returns the memberId of the member that leads. */
    Optional<String> leaderId() {
        Optional<Member> leader = leader();
        if (leader.isPresent() && cachedLeaderId == null) {
            cachedLeaderId = leader.get().memberId();
        }
        return Optional.ofNullable(cachedLeaderId);
    }

    /**
     * Returns the member with the smallest order. New orders are larger than all earlier ones, so the leader stays the
     * same as long as it keeps its order.
     */
    Optional<Member> leader() {
        if (cachedLeader != null) {
            Optional<Member> still = members.byIncarnation(cachedLeader.incarnation());
            if (still.isPresent() && still.get().leadOrder() == cachedLeader.leadOrder()) {
                return still;
            }
        }
        cachedLeaderId = null;
        Optional<Member> leader =
                members.candidates() > 0 ? LeadEligibility.findLeader(members.inOrder()) : Optional.empty();
        cachedLeader = leader.orElse(null);
        return leader;
    }
}
