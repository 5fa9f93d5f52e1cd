package io.groupmembership.membership;

import java.util.List;
import java.util.OptionalLong;

/**
 * The formats that a cluster writes into its log and its snapshots. Each level includes those before it, and a node can
 * take part only if it knows the cluster's level.
 *
 * <p>The level is part of the replicated state. It rises with the first log entry that needs a higher one, and never
 * falls, because that entry stays in the log. So a node proposes such an entry only if all nodes know its level.
 */
public enum FormatLevel {
    /** Joins, leaves, leases and keys. */
    LEASES(1, 2),
    /** Members can be changed in place. */
    AMENDMENTS(2, 3),
    /** A request to give up the lead names its token, and a forced recovery renews all tokens. */
    TOKENS(3, 4),
    /** The state itself keeps members, with their changes, and a group can be deleted. */
    KEEPING(4, 5),
    /** Writes can be conditional on a leader's token, a member can stand by, and a pod needs no agent. */
    CONDITIONS(5, 6),
    /** Members with a short lease have three seats. */
    SEATS(6, 7),

    /** Groups have shards. */
    SHARDS(7, 8),
    /**
     * A seat moves to another node if its own does not hear the member, and some heartbeats are reserved. Namespaces
     * have limits, and can be deleted. The state records who led, what each change did, how commands ended, and
     * which shards fail. The lead can be moved, drains can last, and groups can outlast outages.
     */
    SEAT_MOVES(8, 9);

    /** The highest level that this release knows. */
    public static final FormatLevel LATEST = SEAT_MOVES;

    /** No client can name this group, so it never exists. */
    private static final GroupKey NO_GROUP = new GroupKey("_", "_");

    private final int number;
    private final int snapshotVersion;

    FormatLevel(int number, int snapshotVersion) {
        this.number = number;
        this.snapshotVersion = snapshotVersion;
    }

    /** The lowest level whose nodes can read this command. */
    public static FormatLevel of(Command command) {
        return switch (command) {
            case Command.Amend amend when amend.keepsDrain() -> SEAT_MOVES;
            case Command.Amend amend when has(amend, Command.Amendment.Lasting.class) -> KEEPING;
            case Command.Amend amend -> has(amend, Command.Amendment.GivesUp.class) ? TOKENS : AMENDMENTS;
            case Command.Join join
            when join.joiners().stream()
                    .anyMatch(joiner ->
                            joiner.spec().runsWhileLeader() || joiner.spec().joinsDrained()) -> SEAT_MOVES;
            case Command.Join join
            when join.joiners().stream()
                    .anyMatch(
                            joiner -> joiner.spec().standsBy() || joiner.spec().isPodWithoutAgent()) -> CONDITIONS;
            case Command.Join join when join.joiners().stream().anyMatch(Command.Joiner::keep) -> KEEPING;
            case Command.Join join ->
                join.joiners().stream().anyMatch(joiner -> joiner.spec().leadsWhenReady()) ? AMENDMENTS : LEASES;
            case Command.IfLeader _ -> CONDITIONS;
            case Command.PutPolicy put
            when put.policy().preempts() || put.policy().outlasts() -> SEAT_MOVES;
            case Command.PutPolicy put -> put.policy().seats() == GroupPolicy.Seats.ONE ? LEASES : SEATS;
            case Command.Condemn _ -> SEATS;
            case Command.MoveSeats _, Command.MoveLead _, Command.PutLimits _, Command.DeleteNamespace _ -> SEAT_MOVES;
            case Command.PutShards _, Command.MoveShards _, Command.IfOwner _ -> SHARDS;
            case Command.ReportShards report -> report.failures().isPresent() ? SEAT_MOVES : SHARDS;
            case Command.Rejoin _, Command.DeleteGroup _ -> KEEPING;
            case Command.Recover recover -> recover.renewsTokens() ? TOKENS : LEASES;
            case Command.Leave leave -> leave.evidence().equals(Evidence.NONE) ? LEASES : SEAT_MOVES;
            // no default, so that a new command can't reach older nodes by mistake
            case Command.Withdraw _,
                    Command.Remove _,
                    Command.Revoke _,
                    Command.KvPut _,
                    Command.KvDelete _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.Tick _,
                    Command.Assign _ -> LEASES;
        };
    }

    private static boolean has(Command.Amend amend, Class<? extends Command.Amendment> kind) {
        return amend.amendments().stream().anyMatch(kind::isInstance);
    }

    /** A command whose only effect is that the cluster reaches this level. Every node that knows the level reads it. */
    public Command raisingCommand() {
        return switch (this) {
            case LEASES -> new Command.Remove(List.of());
            case AMENDMENTS -> amendNobody(new Command.Amendment.Drained(false));
            case TOKENS -> amendNobody(new Command.Amendment.GivesUp(1));
            case KEEPING -> new Command.DeleteGroup(NO_GROUP);
            case CONDITIONS -> new Command.IfLeader(NO_GROUP, 1, new Command.KvDelete("_/_", new KvCondition.Always()));
            case SEATS -> new Command.Condemn(List.of());
            case SHARDS -> new Command.MoveShards(NO_GROUP, List.of());
            case SEAT_MOVES -> new Command.MoveSeats(List.of());
        };
    }

    private static Command amendNobody(Command.Amendment amendment) {
        return new Command.Amend(NO_GROUP, "_", OptionalLong.empty(), List.of(amendment));
    }

    /** The level with a number that this release knows. */
    public static FormatLevel ofNumber(int number) {
        for (FormatLevel level : values()) {
            if (level.number == number) {
                return level;
            }
        }
        throw new IllegalArgumentException("unknown format level " + number);
    }

    /** The level of the state in a snapshot whose version this release can read. */
    public static FormatLevel ofSnapshot(int version) {
        for (FormatLevel level : values()) {
            if (version <= level.snapshotVersion) {
                return level;
            }
        }
        throw new IllegalArgumentException("unknown snapshot version " + version);
    }

    /** The number that people and other nodes see. */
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
