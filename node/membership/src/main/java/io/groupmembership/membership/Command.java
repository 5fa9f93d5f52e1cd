package io.groupmembership.membership;

import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** The commands of the replicated state. Each is checked against the limits before it is proposed. */
public sealed interface Command {
    /** Members that join one group together, in one view. */
    record Join(GroupKey group, List<Joiner> joiners) implements Command {}

    /**
     * One member that requests to join.
     *
     * @param replaces the current incarnation that the joiner replaces, if it named one
     * @param keep whether it rejoins after a crash; only for a member without an agent
     */
    record Joiner(MemberSpec spec, OptionalLong replaces, boolean keep) {
        public Joiner(MemberSpec spec, OptionalLong replaces) {
            this(spec, replaces, false);
        }
    }

    /**
     * Lets a kept member rejoin after it has answered a probe. It joins as it was when it was removed, but only if its
     * name is free and it is still kept.
     *
     * @param probed the member, with the address at which it answered
     */
    record Rejoin(GroupKey group, MemberSpec probed) implements Command {}

    /** Deletes a group and its policy, unless it has members, or kept members that may rejoin. */
    record DeleteGroup(GroupKey group) implements Command {}

    /**
     * Ends a membership on request.
     *
     * @param incarnation ensures that a successor is not removed by mistake; empty means the member that has the id now
     * @param evidence is recorded with the removal
     */
    record Leave(GroupKey group, String memberId, OptionalLong incarnation, Evidence evidence) implements Command {
        public Leave(GroupKey group, String memberId, OptionalLong incarnation) {
            this(group, memberId, incarnation, Evidence.NONE);
        }
    }

    /** Withdraws one instance's join, whether it is a member, waits to replace another, or is unknown. */
    record Withdraw(GroupKey group, String memberId, UUID instance) implements Command {}

    /** Removes several members together, with one new view for each of their groups. */
    record Remove(List<Removal> targets) implements Command {}

    /** One member to remove, and why. It is skipped if its incarnation or assignment epoch has changed. */
    record Removal(
            GroupKey group,
            String memberId,
            long incarnation,
            int assignmentEpoch,
            LeaveReason reason,
            Evidence evidence) {}

    /**
     * Revokes the leases of members that don't answer two of their three monitors, with the reason {@code CRASHED}. An
     * earlier revocation stays as it is.
     */
    record RevokeSuspected(List<SuspectedMember> members) implements Command {
        /** This many members fit into a log entry, even with the longest names. */
        public static final int MAX_MEMBERS = 10_000;
    }

    /** One member to revoke. It is skipped if its incarnation has changed, or if it now has only one seat. */
    record SuspectedMember(GroupKey group, String memberId, long incarnation) {}

    /** Sets a group's policy. */
    record PutPolicy(GroupKey group, GroupPolicy policy) implements Command {}

    /**
     * Sets limits of namespaces.
     *
     * @param replacesAll whether these settings replace all existing limits
     */
    record PutLimits(boolean replacesAll, List<NamespaceLimitSetting> settings) implements Command {}

    /**
     * One step in deleting a namespace's data. Repeat it until the namespace is unknown.
     *
     * @param evicts whether to evict its members; otherwise they prevent it
     */
    record DeleteNamespace(String namespace, boolean evicts) implements Command {}

    /** Raises the format level. Nodes know this command from level 10 on. */
    record RaiseLevel(FormatLevel level) implements Command {
        public RaiseLevel {
            if (!level.includes(FormatLevel.LEVEL_10)) {
                throw new IllegalArgumentException("level " + level.number() + " has a raising command of its own");
            }
        }
    }

    /** A change of one key. */
    sealed interface KvWrite extends Command {
        String key();

        KvCondition condition();
    }

    /** Writes a value if the condition holds. The key begins with its namespace and a slash. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed, and copying 512 KiB is expensive
    record KvPut(String key, byte[] value, KvCondition condition) implements KvWrite {}

    /** Deletes a key if the condition holds. */
    record KvDelete(String key, KvCondition condition) implements KvWrite {}

    /**
     * Changes a key only if the token is that of the group's current leader.
     *
     * @param token a fencing token, which is a member's {@link Member#leadOrder}
     */
    record IfLeader(GroupKey group, long token, KvWrite write) implements Command {}

    /** Changes a key only if the grant is the shard's current one. */
    record IfOwner(GroupKey group, Grant grant, KvWrite write) implements Command {}

    /** Sets the number of a group's shards. It applies once no shard of the old count has an owner. */
    record PutShards(GroupKey group, int count) implements Command {}

    /**
     * Grants free shards to their transferees, and asks the owners of the other shards to release them. Even a wrong or
     * outdated plan never gives a shard two owners.
     */
    record MoveShards(GroupKey group, List<ShardMove> moves) implements Command {}

    /**
     * Shards that should move to one member.
     *
     * @param transferee the member's incarnation; the move is skipped unless that member can get shards
     */
    record ShardMove(long transferee, List<Integer> shards) {}

    /**
     * An agent's report about its member's shards.
     *
     * @param capacity the maximum number of shards that the member accepts
     * @param released the grants that it gives back. Later grants are not affected, so the request may be retried or
     *     arrive late
     * @param failures the shards that have failed on it; these replace its earlier list
     */
    record ReportShards(
            GroupKey group,
            String memberId,
            long incarnation,
            int capacity,
            List<Grant> released,
            Optional<List<ShardFailure>> failures)
            implements Command {
        public ReportShards(GroupKey group, String memberId, long incarnation, int capacity, List<Grant> released) {
            this(group, memberId, incarnation, capacity, released, Optional.empty());
        }
    }

    /**
     * A node registers, or changes its addresses. A new node is live; one that was declared down becomes live only with
     * a beat, which proves that it receives the log.
     */
    record NodeUp(String nodeId, String address, String udpAddress, String hashKey) implements Command {}

    /** Declares a node down, unless it has become live again since; its members get other monitors. */
    record NodeDown(String nodeId, int liveness) implements Command {}

    /**
     * The beats that a leader received. Each of their nodes gets a lease, and becomes live if it was not.
     *
     * @param beats one for each node
     */
    record Tick(List<Beat> beats) implements Command {}

    /**
     * A node's heartbeat to the Raft leader.
     *
     * @param bootId a random number that the process generated when it started
     * @param nonce a new random number for each beat; the node's lease counts from its creation
     * @param appliedIndex the last log entry that the node had applied when it created the beat
     */
    record Beat(String nodeId, long bootId, long nonce, long appliedIndex) {}

    /** Members that get another monitor, or the same one with a new epoch. */
    record Assign(List<Assignment> assignments) implements Command {}

    /**
     * Gives one member a monitor. It is skipped if the member's incarnation or assignment epoch has changed, or if the
     * node is not live.
     *
     * @param to the nodeId of the new monitor
     * @param heard whether that node has reached the member; older nodes also send false if the monitor only suspects a
     *     fault of its own
     */
    record Assignment(
            GroupKey group, String memberId, long incarnation, int assignmentEpoch, String to, boolean heard) {}

    /**
     * Moves seats away from nodes that get no answers from their members. Without moves, this only raises the format
     * level.
     */
    record MoveSeats(List<SeatMove> moves) implements Command {}

    /**
     * Moves one seat. It is skipped if the member's incarnation or the seat's epoch has changed, if the member is
     * revoked, or if the node is not live or already has a seat of this member.
     *
     * @param to the nodeId of a node that has reached the member
     */
    record SeatMove(GroupKey group, String memberId, long incarnation, int seat, int epoch, String to) {}

    /**
     * Evicts a member: at once if it has no lease, otherwise when the lease has expired.
     *
     * @param incarnation empty means the member that has the id now
     */
    record Revoke(GroupKey group, String memberId, OptionalLong incarnation) implements Command {}

    /**
     * Changes a member in place.
     *
     * @param incarnation empty means the member that has the id now
     */
    record Amend(GroupKey group, String memberId, OptionalLong incarnation, List<Amendment> amendments)
            implements Command {
        public boolean keepsDrain() {
            return amendments.contains(new Amendment.KeepsDrain());
        }

        /** Returns the number of the report, if this is a numbered one. */
        public OptionalLong number() {
            return amendments.stream()
                    .filter(Amendment.Numbered.class::isInstance)
                    .mapToLong(one -> ((Amendment.Numbered) one).number())
                    .findFirst();
        }

        public Amend numbered(long number) {
            return new Amend(
                    group,
                    memberId,
                    incarnation,
                    Stream.concat(amendments.stream(), Stream.of(new Amendment.Numbered(number)))
                            .toList());
        }
    }

    /**
     * Makes a member next in line for the lead.
     *
     * @param token the leader's token; the command is refused if the leader has changed
     * @param now whether to ask the leader to hand over, too
     */
    record MoveLead(GroupKey group, long token, String memberId, long incarnation, boolean now) implements Command {
        /** The maximum number of standbys that one move may skip, because each of them requests a new token. */
        public static final int MAX_PASSED = 1_000;
    }

    /** A change of a member. */
    sealed interface Amendment {
        /** Whether an operator has drained it: it gets no more work. */
        record Drained(boolean drained) implements Amendment {}

        /** Whether its application is ready to lead. */
        record Ready(boolean ready) implements Amendment {}

        /** Sent by the member itself: it has given up the lead and its application knows, or it may lead again. */
        record Leads(boolean willing) implements Amendment {}

        /**
         * Sent by the member itself: it gives up the lead that it had with this token, and its application knows. Has
         * no effect on a later token, so the request may be retried or arrive late.
         */
        record GivesUp(long token) implements Amendment {}

        /** Replaces all of the member's metadata. */
        record Described(Map<String, String> metadata) implements Amendment {}

        /**
         * Changes nothing, but requires {@link FormatLevel#LEVEL_4}. Only from that level on does a kept member still
         * have its changes after it rejoins.
         */
        record SurvivesRejoin() implements Amendment {}

        /** Makes every later member with this id join drained, until the drain is undone. The member may be absent. */
        record KeepsDrain() implements Amendment {}

        /**
         * Marks the other amendments as the member's report with this number. Unless it is the incarnation's highest so
         * far, the report can't make the member ready or put it in line, because it may be a replay.
         */
        record Numbered(long number) implements Amendment {}
    }

    /**
     * The cluster continues from one survivor, after its majority was lost; skipped unless the epoch is a later one.
     *
     * @param recoveryEpoch the number of forced recoveries, including this one
     * @param provenIncarnation the highest that the survivor knew to be committed. Later joins in its log may never
     *     have been committed: the lost majority may have given the same incarnations to others
     * @param renewsTokens whether members with a lease must join again, and the others get new orders. False only in
     *     the form that nodes below {@link FormatLevel#LEVEL_3} can read
     */
    record Recover(long recoveryEpoch, long provenIncarnation, boolean renewsTokens) implements Command {
        /** The largest epoch whose numbers stay below 2^53, so that every JSON parser reads them exactly. */
        public static final int MAX_EPOCH = (1 << 13) - 1;
    }
}
