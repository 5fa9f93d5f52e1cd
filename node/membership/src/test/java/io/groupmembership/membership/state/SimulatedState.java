package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/** Gives the simulator access to package-private parts: a state with replaced rules, and its snapshot. */
public final class SimulatedState {
    private SimulatedState() {}

    /** Which rules a state goes by: those of production, but for what a mutation changes. */
    public interface Mutation {
        default boolean endsAtOnce() {
            return false;
        }

        default boolean oneIncarnationForTwoInstances() {
            return false;
        }

        default boolean leaveIgnoresIncarnation() {
            return false;
        }

        default boolean removeIgnoresIncarnation() {
            return false;
        }

        default boolean removeIgnoresEpoch() {
            return false;
        }

        default boolean givingUpIgnoresToken() {
            return false;
        }

        default boolean acceptsOldReports() {
            return false;
        }

        default boolean leadNeedsNoLease() {
            return false;
        }

        default boolean bootKeepsEpoch() {
            return false;
        }

        default boolean registeringRevives() {
            return false;
        }

        default boolean condemnIgnoresIncarnation() {
            return false;
        }

        default boolean condemnDropsSuccessor() {
            return false;
        }

        default boolean deadNodeKeepsSeat() {
            return false;
        }

        /** Which rule about shards is broken. */
        default ShardRuleMutation shardMistake() {
            return ShardRuleMutation.NONE;
        }

        default LeadRuleMutation leadMistake() {
            return LeadRuleMutation.NONE;
        }

        /** Changes the member whose seats have just moved. */
        default Member afterMove(Member before, Member after) {
            return after;
        }
    }

    private static MembershipState.Rules rules(Mutation mutation) {
        return new MembershipState.Rules(
                tables -> new MutantMembers(tables, mutation),
                tables -> new NodeRules(tables) {
                    @Override
                    void onRestart(NodeRecord node, ApplyContext context) {
                        if (mutation.bootKeepsEpoch()) {
                            tables.nodes().put(node);
                        } else {
                            super.onRestart(node, context);
                        }
                    }

                    @Override
                    Member afterBoot(int slot, Member seated) {
                        return mutation.afterMove(seated, super.afterBoot(slot, seated));
                    }

                    @Override
                    Member withLiveNodes(GroupKey group, Member seated) {
                        return mutation.deadNodeKeepsSeat()
                                ? seated
                                : mutation.afterMove(seated, super.withLiveNodes(group, seated));
                    }

                    @Override
                    Result nodeUp(Command.NodeUp up, ApplyContext context) {
                        Result result = super.nodeUp(up, context);
                        if (mutation.registeringRevives()) {
                            tables.nodes()
                                    .find(up.nodeId())
                                    .ifPresent(node -> tick(
                                            new Command.Tick(List.of(
                                                    new Command.Beat(node.nodeId(), node.bootId(), 0, Long.MAX_VALUE))),
                                            context));
                        }
                        return result;
                    }
                },
                KeyRules::new,
                tables -> mutation.shardMistake().rules(tables),
                tables -> mutation.leadMistake().rules(tables));
    }

    private static final class MutantMembers extends MemberRules {
        private final Mutation mutation;
        private boolean isCondemning;

        MutantMembers(Tables tables, Mutation mutation) {
            super(tables);
            this.mutation = mutation;
        }

        @Override
        Result revoke(Member member, Revocation why, ViewBuilder next) {
            if (!mutation.endsAtOnce()) {
                return super.revoke(member, why, next);
            }
            next.remove(member, why.reason(), Evidence.NONE);
            why.successor().ifPresent(next::add);
            return new Result.Left(member.incarnation(), next.number());
        }

        @Override
        Result revokeSuspected(Command.RevokeSuspected condemn, ApplyContext context) {
            isCondemning = true;
            Result result = super.revokeSuspected(condemn, context);
            isCondemning = false;
            return result;
        }

        @Override
        boolean mayRevokeSuspected(Member member) {
            return super.mayRevokeSuspected(member) || (mutation.condemnDropsSuccessor() && member.hasSeats());
        }

        @Override
        boolean isCurrentToken(long token, LeadEligibility leading) {
            return mutation.givingUpIgnoresToken() || super.isCurrentToken(token, leading);
        }

        @Override
        boolean recordReport(Member member, long number, GroupState group) {
            return super.recordReport(member, number, group) || mutation.acceptsOldReports();
        }

        @Override
        boolean lacksLease(Member member, GroupState group) {
            return !mutation.leadNeedsNoLease() && super.lacksLease(member, group);
        }

        @Override
        boolean isSameJoin(MemberSpec current, MemberSpec joiner) {
            return mutation.oneIncarnationForTwoInstances() || super.isSameJoin(current, joiner);
        }

        @Override
        boolean matches(Member member, OptionalLong incarnation) {
            return mutation.leaveIgnoresIncarnation()
                    || (isCondemning && mutation.condemnIgnoresIncarnation())
                    || super.matches(member, incarnation);
        }

        @Override
        boolean matches(Member member, Command.Removal target) {
            return (mutation.removeIgnoresIncarnation() || member.incarnation() == target.incarnation())
                    && (mutation.removeIgnoresEpoch() || member.assignmentEpoch() == target.assignmentEpoch());
        }
    }

    /** Returns a state at the lowest level at which nodes serve clients. */
    public static MembershipState create(UUID clusterId, Mutation mutation) {
        MembershipState state = new MembershipState(clusterId, rules(mutation));
        state.raiseLevel(FormatLevel.FLOOR);
        return state;
    }

    public static byte[] snapshot(MembershipState state) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    public static MembershipState restore(byte[] snapshot, UUID clusterId, Mutation mutation) {
        try {
            return SnapshotCodec.read(new ByteArrayInputStream(snapshot), snapshot.length, clusterId, rules(mutation));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
