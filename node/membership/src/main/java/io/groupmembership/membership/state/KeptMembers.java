package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.List;
import java.util.Optional;

/**
 * Queries and commands for <em>kept members</em>: members without an agent that the nodes rejoin when they answer
 * again, because nobody else would notice their removal. {@link KeptMemberTable} stores them. This class tells who is
 * waited for.
 */
public final class KeptMembers {
    /**
     * The stored record of a kept member.
     *
     * @param key the key of its entry
     * @param version the version of its entry
     * @param heldBack present if it was drained or not ready when it was removed
     */
    public record KeptMember(
            String key, long version, GroupKey group, MemberSpec spec, Optional<LeadEligibility> heldBack) {}

    /** The state of a kept member. */
    public enum Status {
        PRESENT,
        /** It was removed as crashed, or by a restore or a recovery: it rejoins when it answers. */
        AWAITED,
        /** It has left, or another member has its name: it is no longer kept. */
        ENDED
    }

    private KeptMembers() {}

    /** Returns the command that deletes this entry, but not that of a later join. */
    public static Command forget(KeptMember kept) {
        return new Command.KvDelete(kept.key(), new KvCondition.VersionIs(kept.version()));
    }

    /** Returns the command that lets a member rejoin; empty if it is no longer waited for. */
    public static Optional<Command> rejoin(MembershipState state, KeptMember probed) {
        return state.tables()
                .kept()
                .find(probed.group(), probed.spec())
                .filter(kept -> status(state, kept) == Status.AWAITED)
                .map(kept -> new Command.Rejoin(kept.group(), kept.spec()));
    }

    public static boolean isKept(MembershipState state, GroupKey group, String memberId) {
        return state.kv(KeptMemberTable.key(group, memberId)).isPresent();
    }

    /**
     * Returns the kept members after a key, in the order of their keys.
     *
     * @param after the last key to skip; empty to start at the beginning
     */
    public static List<KeptMember> list(MembershipState state, String after, int max) {
        return state.tables().kept().list(after, max);
    }

    public static Status status(MembershipState state, KeptMember kept) {
        return status(state.tables(), kept);
    }

    static Status status(Tables tables, KeptMember kept) {
        String memberId = kept.spec().memberId();
        Optional<Member> current = tables.groups()
                .find(kept.group())
                .flatMap(group -> group.members().find(memberId));
        if (current.isPresent()) {
            return current.get().spec().equalsIgnoringMetadata(kept.spec()) ? Status.PRESENT : Status.ENDED;
        }
        return tables.removals()
                        .find(kept.group(), memberId)
                        .filter(removal -> !rejoinsAfter(removal.reason(), removal.evidence()))
                        .isPresent()
                ? Status.ENDED
                : Status.AWAITED;
    }

    /** Returns whether a kept member rejoins after this removal, which it does if nobody requested it. */
    static boolean rejoinsAfter(LeaveReason reason, Evidence evidence) {
        return reason == LeaveReason.CRASHED
                || (reason == LeaveReason.EVICTED
                        && (evidence.equals(BackupRestore.RESTORED)
                                || evidence.equals(RecoveryRule.UNPROVEN)
                                || evidence.equals(RecoveryRule.LEASE_OVER)));
    }
}
