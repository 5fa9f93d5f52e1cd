package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.Command;
import io.groupmembership.protocol.Limits;
import java.util.List;

/** Estimates the size of a command in a log entry, too high rather than too low. */
final class CommandSize {
    private CommandSize() {}

    static int estimate(Command command) {
        return switch (command) {
            case Command.Join join ->
                40
                        + join.group().namespace().length()
                        + join.group().name().length()
                        + join.joiners().stream()
                                .mapToInt(j -> 16 + j.spec().packedBytes())
                                .sum();
            case Command.Remove remove -> 400 * remove.targets().size();
            case Command.RevokeSuspected revoke -> 400 * revoke.members().size();
            case Command.MoveSeats move -> 64 + 480 * move.moves().size();
            case Command.KvPut put -> 64 + put.key().length() + put.value().length;
            case Command.KvDelete delete -> 64 + delete.key().length();
            case Command.IfLeader leader -> 160 + estimate(leader.write());
            case Command.IfOwner owner -> 176 + estimate(owner.write());
            case Command.MoveShards move ->
                128
                        + move.moves().stream()
                                .mapToInt(one -> 12 + 3 * one.shards().size())
                                .sum();
            case Command.ReportShards report ->
                416
                        + 12 * report.released().size()
                        + 6 * report.failures().map(List::size).orElse(0);
            case Command.Leave leave ->
                64 + leave.memberId().length() + 24 * leave.evidence().itemCount();
            case Command.MoveLead move -> 160 + move.memberId().length();
            case Command.Withdraw withdraw -> 64 + withdraw.memberId().length();
            case Command.PutPolicy _,
                    Command.PutShards _,
                    Command.DeleteGroup _,
                    Command.DeleteNamespace _,
                    Command.RaiseLevel _ -> 128;
            case Command.PutLimits put -> 64 + 80 * put.settings().size();
            case Command.Rejoin rejoin -> 128 + rejoin.probed().packedBytes();
            case Command.NodeUp up -> 256;
            case Command.Revoke revoke -> 64 + revoke.memberId().length();
            case Command.Assign assign -> 256 * assign.assignments().size();
            case Command.Tick tick -> 64 * tick.beats().size();
            case Command.Amend amend ->
                64
                        + amend.memberId().length()
                        + amend.amendments().stream()
                                .mapToInt(amendment ->
                                        amendment instanceof Command.Amendment.Described ? Limits.METADATA_BYTES : 8)
                                .sum();
            case Command.NodeDown _, Command.Recover _ -> 64;
        };
    }
}
