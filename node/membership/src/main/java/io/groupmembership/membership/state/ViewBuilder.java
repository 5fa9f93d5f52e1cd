package io.groupmembership.membership.state;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects one command's changes of a group into its next view. The tables change at once, and {@link #install} then
 * advances the view number and publishes the change.
 */
final class ViewBuilder {
    private final Tables tables;
    private final GroupState group;
    private final ApplyContext context;
    private final long joinsBefore;
    private final long leaderBefore;
    private final List<Member> joined = new ArrayList<>();
    private final List<ViewChange.Left> left = new ArrayList<>();
    private final List<Member> amended = new ArrayList<>();
    private final Map<Long, MemberChangeType> amendments = new HashMap<>();

    ViewBuilder(Tables tables, GroupState group, ApplyContext context) {
        this.tables = tables;
        this.joinsBefore = tables.sequence().lastIncarnation();
        this.group = group;
        this.context = context;
        this.leaderBefore = leader();
    }

    /** Returns the leader's incarnation, or 0 if nobody leads. */
    private long leader() {
        return group.leader().map(Member::incarnation).orElse(0L);
    }

    GroupState group() {
        return group;
    }

    ApplyContext context() {
        return context;
    }

    /** Returns the number of the next view. */
    long number() {
        return group.view() + 1;
    }

    /** Returns whether the member joins in this view, so that no earlier view shows it. */
    boolean isNew(Member member) {
        return member.incarnation() > joinsBefore;
    }

    /** Returns the refusal if another member with three seats would exceed the namespace's heartbeat limit. */
    Optional<Result> refusalOfSeats() {
        return tables.namespaces().refusalOfSeats(group.key().namespace(), group.policy());
    }

    Member add(MemberSpec spec) {
        if (spec.isPodWithoutAgent()) {
            return add(spec, LeadEligibility.FOLLOWER_ONLY);
        }
        return add(spec, spec.leadsWhenReady() ? LeadEligibility.NOT_READY : null);
    }

    /**
     * Adds a member with a new incarnation, and chooses its monitors.
     *
     * @param eligibility null if it may lead in join order
     */
    Member add(MemberSpec spec, @Nullable LeadEligibility eligibility) {
        long incarnation = tables.sequence().nextIncarnation();
        tables.groups().addMembers(1);
        int slot = MonitorAssignment.choose(
                MonitorAssignment.memberHash(group.key(), spec),
                tables.nodes(),
                tables.groups().memberCount());
        GroupPolicy policy = group.policy();
        Member member = new Member(
                spec,
                incarnation,
                1,
                slot,
                Math.toIntExact(policy.forMember(spec).leaseMillis()),
                0,
                null,
                spec.standsBy() ? LeadEligibility.NOT_READY.withOrder(incarnation) : eligibility,
                List.of());
        if (spec.hasStandbyCheck() || (group.leadNeedsLease() && !member.hasLease())) {
            member = member.withEligibility(member.eligibility().withOrder(LeadEligibility.NEVER));
        }
        if (spec.joinsDrained() || tables.drains().has(group.key(), spec.memberId())) {
            member = member.withEligibility(
                    new LeadEligibility(true, member.eligibility().unready(), LeadEligibility.NEVER));
        }
        if (policy.wantsSeatsFor(spec)
                && tables.groups().seatLoad().hasRoomForMember(policy)
                && (policy.seats() == GroupPolicy.Seats.THREE
                        || refusalOfSeats().isEmpty())) {
            member = SeatAssignment.seat(group.key(), member, member.assignmentEpoch(), tables.nodes());
        }
        tables.nodes().addLoad(member.monitorSlot(), 1);
        tables.groups().seatLoad().add(group, member, policy);
        group.members().add(member);
        group.updateUsage(tables.namespaces());
        tables.kept().onJoined(group.key(), spec);
        joined.add(member.forHistory());
        context.events().onAssigned(group.key(), member, policy);
        return member;
    }

    void remove(Member member, LeaveReason reason, Evidence evidence) {
        group.members().remove(member);
        group.lastReports().remove(member.incarnation());
        Optional.ofNullable(group.shards()).ifPresent(shards -> shards.remove(member.incarnation()));
        tables.groups().addMembers(-1);
        tables.nodes().addLoad(member.monitorSlot(), -1);
        tables.groups().seatLoad().remove(group, member, group.policy());
        group.updateUsage(tables.namespaces());
        left.add(new ViewChange.Left(member.forHistory(), reason));
        tables.removals()
                .add(new RemovalRecord(
                        group.key(),
                        member.memberId(),
                        member.incarnation(),
                        number(),
                        reason,
                        tables.nodes().nodeId(member.monitorSlot()),
                        context.entry().leader(),
                        context.entry().leaderMillis(),
                        member.spec().instance(),
                        evidence));
        tables.kept().onRemoved(group.key(), member, reason, evidence);
        context.events().onRemoved(group.key(), member);
    }

    /** Replaces a member with its changed version. */
    void amend(Member member) {
        Member before = group.members().byIncarnation(member.incarnation()).orElseThrow();
        amend(member, MemberChangeType.between(before, member));
    }

    void amend(Member member, MemberChangeType type) {
        amendments.put(member.incarnation(), type);
        group.members().replace(member);
        amended.add(member.forHistory());
    }

    /** Takes all members without a lease out of line for good, if one of these members is the first to have a lease. */
    void requireLeaseIfAnyHasOne(Iterable<Member> members) {
        if (group.leadNeedsLease() || !tables.groups().prefersLeases()) {
            return;
        }
        for (Member member : members) {
            if (member.hasLease()) {
                requireLease();
                return;
            }
        }
    }

    private void requireLease() {
        group.setLeadNeedsLease(true);
        for (Member member : group.members().toArray()) {
            if (member.hasLease() || member.leadOrder() == LeadEligibility.NEVER) {
                continue;
            }
            Member follower = member.withEligibility(member.eligibility().withOrder(LeadEligibility.NEVER));
            if (isNew(member)) {
                group.members().replace(follower);
            } else {
                amend(
                        follower,
                        member.incarnation() == leaderBefore
                                ? MemberChangeType.HANDED_OVER
                                : MemberChangeType.PASSED_OVER);
            }
        }
        // members of this very view are listed as they are now
        joined.replaceAll(member -> group.members()
                .byIncarnation(member.incarnation())
                .map(Member::forHistory)
                .orElse(member));
    }

    /** Makes this the current view, records it in the history and emits its events, unless nothing has changed. */
    void install() {
        if (joined.isEmpty() && left.isEmpty() && amended.isEmpty()) {
            return;
        }
        requireLeaseIfAnyHasOne(joined);
        tables.groups().addIfAbsent(group, context);
        group.advanceView(context.entry().leaderMillis(), context.logIndex());
        ViewChange change = new ViewChange(
                tables.sequence().of(context.logIndex()),
                group.key(),
                group.view(),
                group.leaderId(),
                List.copyOf(joined),
                List.copyOf(left),
                List.copyOf(amended),
                recordDetails());
        tables.history().add(change);
        context.events().onViewChanged(change);
        Set<Long> changed = new HashSet<>(amendments.keySet());
        long leader = leader();
        if (leader != leaderBefore && leader != 0) {
            changed.add(leader);
        }
        context.events().onOwnStateChanged(group.key(), changed, change.position());
        group.publishShardChanges(context, tables.sequence());
        group.updateUsage(tables.namespaces());
    }

    private ViewChange.Details recordDetails() {
        TermTable terms = tables.groups().terms();
        return terms.isEnabled()
                ? new ViewChange.Details(terms.recordView(group, left, amendments), Map.copyOf(amendments))
                : ViewChange.Details.UNKNOWN;
    }
}
