package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Applies a forced recovery, in which a cluster that has lost its majority continues from one node's state. */
final class RecoveryRule {
    /**
     * Why a member must join again after a recovery. The text is part of the replicated state, so all releases must use
     * the same.
     */
    static final Evidence UNPROVEN = new Evidence(
            -1, List.of(new Evidence.Probe("recovery", "log", "the join was not known to be agreed on")), Map.of());

    static final Evidence LEASE_OVER = new Evidence(
            -1,
            List.of(new Evidence.Probe("recovery", "log", "the cluster continued from one node: join again")),
            Map.of());

    private final Tables tables;
    private final BatchResultCache batchResults;
    private final RequestResultCache requestResults;

    RecoveryRule(Tables tables, BatchResultCache batchResults, RequestResultCache requestResults) {
        this.tables = tables;
        this.batchResults = batchResults;
        this.requestResults = requestResults;
    }

    /**
     * Begins a new recovery epoch. The lost majority may have committed entries that this state does not have. So all
     * further numbers are larger than any that those entries can have used.
     *
     * <ol>
     *   <li>Members whose joins were perhaps never committed are removed: others may have the same incarnations, so no
     *       remembered answer may return them again.
     *   <li>The lead may have moved on in the lost entries, so every token in this state may be outdated. Members with
     *       a lease are removed too: the survivor has waited for their leases, and their agents join again.
     *   <li>The other members stay, because nothing would join them again. They get new orders, in the same sequence.
     * </ol>
     */
    Result recover(Command.Recover recover, ApplyContext context) {
        if (recover.recoveryEpoch() <= tables.sequence().recoveryEpoch()) {
            return new Result.Done();
        }
        tables.sequence().beginEpoch(recover.recoveryEpoch());
        long floor = tables.sequence().of(0);
        tables.groups().raiseViewFloor(floor);
        tables.store().raiseVersions(floor);
        tables.history().forgetAll(floor);
        tables.keyHistory().forgetUpTo(tables.sequence().of(context.logIndex()));
        batchResults.clear();
        requestResults.forgetUnproven(recover.renewsTokens() ? 0 : recover.provenIncarnation());
        for (GroupState group : tables.groups().all()) {
            group.raiseView(floor);
            ViewBuilder next = new ViewBuilder(tables, group, context);
            List<Member> renewed = new ArrayList<>();
            for (Member member : group.members().toArray()) {
                if (Math.max(member.incarnation(), member.leadOrder()) > recover.provenIncarnation()) {
                    next.remove(member, LeaveReason.EVICTED, UNPROVEN);
                } else if (recover.renewsTokens() && member.hasLease()) {
                    next.remove(member, LeaveReason.EVICTED, LEASE_OVER);
                } else if (recover.renewsTokens() && member.leadOrder() != LeadEligibility.NEVER) {
                    renewed.add(member);
                }
            }
            renewed.sort(Comparator.comparingLong(Member::leadOrder));
            for (Member member : renewed) {
                next.amend(member.withEligibility(
                        member.eligibility().withOrder(tables.sequence().nextIncarnation())));
            }
            next.install();
        }
        context.events().onRecovered();
        return new Result.Done();
    }
}
