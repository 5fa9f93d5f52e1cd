package io.groupmembership.membership.state;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Happening;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState.Applying;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The next view of a group, which a command is building. */
final class NextView {
    private final Tables tables;
    private final GroupState group;
    private final Applying applying;
    private final long joinsBefore;
    private final long leaderBefore;
    private final List<Member> joined = new ArrayList<>();
    private final List<ViewChange.Left> left = new ArrayList<>();
    private final List<Member> amended = new ArrayList<>();
    private final Map<Long, Happening> amendments = new HashMap<>();

    NextView(Tables tables, GroupState group, Applying applying) {
        this.tables = tables;
        this.joinsBefore = tables.numbers().lastIncarnation();
        this.group = group;
        this.applying = applying;
        this.leaderBefore = leader();
    }

    /** Its incarnation; 0 if nobody leads. */
    private long leader() {
        return group.leads().map(Member::incarnation).orElse(0L);
    }

    GroupState group() {
        return group;
    }

    Applying applying() {
        return applying;
    }

    /** The number of the next view. */
    long number() {
        return group.view() + 1;
    }

    /** Whether the member joins in this view, so that no earlier view shows it. */
    boolean isNew(Member member) {
        return member.incarnation() > joinsBefore;
    }

    /** The refusal by the namespace's limit that another member would get for three seats. */
    Optional<Result> refusalOfSeats() {
        return tables.namespaces().refusalOfSeats(group.key().namespace(), group.policy());
    }

    Member add(MemberSpec spec) {
        if (spec.isPodWithoutAgent()) {
            return add(spec, LeadEligibility.FOLLOWS);
        }
        return add(spec, spec.leadsWhenReady() ? LeadEligibility.NOT_YET : null);
    }

    /** @param leading null for a member that leads when its turn comes */
    Member add(MemberSpec spec, @Nullable LeadEligibility leading) {
        long incarnation = tables.numbers().nextIncarnation();
        tables.groups().addMembers(1);
        int slot = MonitorAssignment.choose(
                MonitorAssignment.place(group.key(), spec),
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
                spec.standsBy() ? LeadEligibility.NOT_YET.inOrder(incarnation) : leading,
                List.of());
        if (spec.joinsDrained() || tables.drains().has(group.key(), spec.memberId())) {
            member = member.leading(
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
        group.countIn(tables.namespaces());
        tables.kept().joined(group.key(), spec);
        joined.add(member.inHistory());
        applying.events().assigned(group.key(), member, policy);
        return member;
    }

    void remove(Member member, LeaveReason reason, Evidence evidence) {
        group.members().remove(member);
        Optional.ofNullable(group.shards()).ifPresent(shards -> shards.remove(member.incarnation()));
        tables.groups().addMembers(-1);
        tables.nodes().addLoad(member.monitorSlot(), -1);
        tables.groups().seatLoad().remove(group, member, group.policy());
        group.countIn(tables.namespaces());
        left.add(new ViewChange.Left(member.inHistory(), reason));
        tables.removals()
                .add(new RemovalRecord(
                        group.key(),
                        member.memberId(),
                        member.incarnation(),
                        number(),
                        reason,
                        tables.nodes().nodeId(member.monitorSlot()),
                        applying.entry().leader(),
                        applying.entry().leaderMillis(),
                        member.spec().instance(),
                        evidence));
        tables.kept().removed(group.key(), member, reason, evidence);
        applying.events().gone(group.key(), member);
    }

    /** Replaces a member with its changed version. */
    void amend(Member member) {
        Member before = group.members().byIncarnation(member.incarnation()).orElseThrow();
        amend(member, Happening.between(before, member));
    }

    void amend(Member member, Happening what) {
        amendments.put(member.incarnation(), what);
        group.members().replace(member);
        amended.add(member.inHistory());
    }

    void install() {
        if (joined.isEmpty() && left.isEmpty() && amended.isEmpty()) {
            return;
        }
        tables.groups().enter(group, applying);
        group.advance(applying.entry().leaderMillis(), applying.logIndex());
        ViewChange change = new ViewChange(
                tables.numbers().of(applying.logIndex()),
                group.key(),
                group.view(),
                group.leader(),
                List.copyOf(joined),
                List.copyOf(left),
                List.copyOf(amended),
                news());
        tables.history().add(change);
        applying.events().viewChanged(change);
        Set<Long> concerned = new HashSet<>(amendments.keySet());
        long leader = leader();
        if (leader != leaderBefore && leader != 0) {
            concerned.add(leader);
        }
        applying.events().concerned(group.key(), concerned, change.position());
        group.settleShards(applying, tables.numbers());
        group.countIn(tables.namespaces());
    }

    private ViewChange.News news() {
        TermTable terms = tables.groups().terms();
        return terms.isKept()
                ? new ViewChange.News(terms.follow(group, left, amendments), Map.copyOf(amendments))
                : ViewChange.News.UNKNOWN;
    }
}
