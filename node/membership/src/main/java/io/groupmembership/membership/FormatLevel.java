package io.groupmembership.membership;

import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.HeartbeatMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The formats that a cluster writes into its log and its snapshots. Each level includes those before it, and a node can
 * take part only if it knows the cluster's level.
 *
 * <p>The level is part of the replicated state. It rises with the first log entry that needs a higher one, and never
 * falls, because that entry stays in the log. So a node proposes such an entry only if all nodes know its level.
 */
public enum FormatLevel {
    /** The base level has joins, leaves, leases and keys. */
    LEVEL_1(1, 2),
    /** Members can be changed in place. */
    LEVEL_2(2, 3),
    /** A request to give up the lead names its token, and a forced recovery renews all tokens. */
    LEVEL_3(3, 4),
    /** The state itself keeps members, with their changes, and a group can be deleted. */
    LEVEL_4(4, 5),
    /** Writes can be conditional on a leader's token, a member can stand by, and a pod needs no agent. */
    LEVEL_5(5, 6),
    /** Members with a short lease have three seats. */
    LEVEL_6(6, 7),

    /** Groups have shards. */
    LEVEL_7(7, 8),
    /**
     * A seat moves to another node if its holder gets no answers from the member, and some heartbeats are reserved.
     * Namespaces have limits, and can be deleted. The state records who led, what each change did, how commands ended,
     * and which shards fail. The lead can be moved, drains can last, and groups can outlast outages.
     */
    LEVEL_8(8, 9),
    /** A standby can have a check of its own. */
    LEVEL_9(9, 10),
    /** Once a group has had a member with a lease, members without one don't lead it. Reports have numbers. */
    LEVEL_10(10, 11);

    /** The highest level that this release knows. */
    public static final FormatLevel LATEST = LEVEL_10;

    /** The lowest level at which a node serves clients. It raises an older cluster to this one. */
    public static final FormatLevel FLOOR = LEVEL_8;

    /** No client can name this group, so it never exists. */
    private static final GroupKey NO_GROUP = new GroupKey("_", "_");

    private final int number;
    private final int snapshotVersion;

    FormatLevel(int number, int snapshotVersion) {
        this.number = number;
        this.snapshotVersion = snapshotVersion;
    }

    /** Returns the lowest level whose nodes can read this command. */
    public static FormatLevel of(Command command) {
        return switch (command) {
            case Command.RaiseLevel(FormatLevel level) -> level;
            case Command.Join join
            when join.joiners().stream().anyMatch(joiner -> joiner.spec().hasStandbyCheck()) -> LEVEL_9;
            case Command.Rejoin rejoin when rejoin.probed().hasStandbyCheck() -> LEVEL_9;
            case Command.Amend amend when amend.number().isPresent() -> LEVEL_10;
            case Command.Amend amend when amend.keepsDrain() -> LEVEL_8;
            case Command.Amend amend when has(amend, Command.Amendment.SurvivesRejoin.class) -> LEVEL_4;
            case Command.Amend amend -> has(amend, Command.Amendment.GivesUp.class) ? LEVEL_3 : LEVEL_2;
            case Command.Join join
            when join.joiners().stream()
                    .anyMatch(joiner ->
                            joiner.spec().runsWhileLeader() || joiner.spec().joinsDrained()) -> LEVEL_8;
            case Command.Join join
            when join.joiners().stream()
                    .anyMatch(
                            joiner -> joiner.spec().standsBy() || joiner.spec().isPodWithoutAgent()) -> LEVEL_5;
            case Command.Join join when join.joiners().stream().anyMatch(Command.Joiner::keep) -> LEVEL_4;
            case Command.Join join ->
                join.joiners().stream().anyMatch(joiner -> joiner.spec().leadsWhenReady()) ? LEVEL_2 : LEVEL_1;
            case Command.IfLeader _ -> LEVEL_5;
            case Command.PutPolicy put
            when put.policy().preempts() || put.policy().outlasts() -> LEVEL_8;
            case Command.PutPolicy put -> put.policy().seats() == GroupPolicy.Seats.ONE ? LEVEL_1 : LEVEL_6;
            case Command.RevokeSuspected _ -> LEVEL_6;
            case Command.MoveSeats _, Command.MoveLead _, Command.PutLimits _, Command.DeleteNamespace _ -> LEVEL_8;
            case Command.PutShards _, Command.MoveShards _, Command.IfOwner _ -> LEVEL_7;
            case Command.ReportShards report -> report.failures().isPresent() ? LEVEL_8 : LEVEL_7;
            case Command.Rejoin _, Command.DeleteGroup _ -> LEVEL_4;
            case Command.Recover recover -> recover.renewsTokens() ? LEVEL_3 : LEVEL_1;
            case Command.Leave leave -> leave.evidence().equals(Evidence.NONE) ? LEVEL_1 : LEVEL_8;
            // no default, so that a new command can't reach older nodes by mistake
            case Command.Withdraw _,
                    Command.Remove _,
                    Command.Revoke _,
                    Command.KvPut _,
                    Command.KvDelete _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.Tick _,
                    Command.Assign _ -> LEVEL_1;
        };
    }

    private static boolean has(Command.Amend amend, Class<? extends Command.Amendment> kind) {
        return amend.amendments().stream().anyMatch(kind::isInstance);
    }

    /**
     * Returns a command whose only effect is that the cluster reaches this level. Every node that knows the level reads
     * it.
     */
    public Command raisingCommand() {
        return switch (this) {
            case LEVEL_1 -> new Command.Remove(List.of());
            case LEVEL_2 -> noOpAmend(new Command.Amendment.Drained(false));
            case LEVEL_3 -> noOpAmend(new Command.Amendment.GivesUp(1));
            case LEVEL_4 -> new Command.DeleteGroup(NO_GROUP);
            case LEVEL_5 -> new Command.IfLeader(NO_GROUP, 1, new Command.KvDelete("_/_", new KvCondition.Always()));
            case LEVEL_6 -> new Command.RevokeSuspected(List.of());
            case LEVEL_7 -> new Command.MoveShards(NO_GROUP, List.of());
            case LEVEL_8 -> new Command.MoveSeats(List.of());
            case LEVEL_9 ->
                new Command.Rejoin(
                        NO_GROUP,
                        MemberSpec.of("_", "_:1", HeartbeatMode.TCP, "_:1", Optional.empty(), Map.of())
                                .withStandbyCheck());
            case LEVEL_10 -> new Command.RaiseLevel(this);
        };
    }

    private static Command noOpAmend(Command.Amendment amendment) {
        return new Command.Amend(NO_GROUP, "_", OptionalLong.empty(), List.of(amendment));
    }

    /** Returns the level with this number, which this release must know. */
    public static FormatLevel ofNumber(int number) {
        for (FormatLevel level : values()) {
            if (level.number == number) {
                return level;
            }
        }
        throw new IllegalArgumentException("unknown format level " + number);
    }

    /** Returns the level that writes this snapshot version, which this release must know. */
    public static FormatLevel ofSnapshot(int version) {
        for (FormatLevel level : values()) {
            if (version <= level.snapshotVersion) {
                return level;
            }
        }
        throw new IllegalArgumentException("unknown snapshot version " + version);
    }

    /** Returns the number that people and other nodes see. */
    public int number() {
        return number;
    }

    public int snapshotVersion() {
        return snapshotVersion;
    }

    public boolean includes(FormatLevel other) {
        return number >= other.number;
    }
}
