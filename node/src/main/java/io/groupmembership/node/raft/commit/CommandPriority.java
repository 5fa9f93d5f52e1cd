package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.Command;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which of the waiting commands go into the log first: those that end a lease, or move a monitor, the lead or
 * shards. Earlier commands about the same group move ahead with such a command, and so do earlier writes of the keys
 * that those touch. So the order within a group or a key never changes. Nothing overtakes a command about whole
 * namespaces.
 */
final class CommandPriority {
    /** @param subjects groups and keys; empty for commands that check an epoch, and are safe in any order */
    private record Scope(boolean isUrgent, List<?> subjects) {}

    private CommandPriority() {}

    /** Returns the positions of the commands that go first. The oldest is always one of them, so that none starves. */
    static BitSet prioritized(List<Command> waiting) {
        List<Scope> scopes = waiting.stream()
                .map(CommandPriority::scope)
                .takeWhile(Optional::isPresent)
                .map(Optional::get)
                .toList();
        BitSet first = new BitSet();
        Set<Object> subjects = new HashSet<>();
        for (int i = scopes.size() - 1; i > 0; i--) {
            Scope scope = scopes.get(i);
            if (scope.isUrgent || !Collections.disjoint(subjects, scope.subjects)) {
                first.set(i);
                subjects.addAll(scope.subjects);
            }
        }
        first.set(0);
        return first;
    }

    private static Optional<Scope> scope(Command command) {
        return switch (command) {
            case Command.Tick _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.Assign _,
                    Command.MoveSeats _,
                    Command.RevokeSuspected _ -> urgent();
            case Command.Remove remove ->
                urgent(remove.targets().stream()
                        .map(Command.Removal::group)
                        .distinct()
                        .toArray());
            case Command.Leave leave -> urgent(leave.group());
            case Command.Withdraw withdraw -> urgent(withdraw.group());
            case Command.Revoke revoke -> urgent(revoke.group());
            case Command.Amend amend -> urgent(amend.group());
            case Command.MoveLead move -> urgent(move.group());
            case Command.MoveShards move -> urgent(move.group());
            case Command.ReportShards report -> urgent(report.group());
            case Command.Join join -> ordinary(join.group());
            case Command.Rejoin rejoin -> ordinary(rejoin.group());
            case Command.PutPolicy put -> ordinary(put.group());
            case Command.PutShards put -> ordinary(put.group());
            case Command.DeleteGroup delete -> ordinary(delete.group());
            case Command.KvWrite write -> ordinary(write.key());
            case Command.IfLeader fenced ->
                ordinary(fenced.group(), fenced.write().key());
            case Command.IfOwner fenced ->
                ordinary(fenced.group(), fenced.write().key());
            case Command.PutLimits _, Command.DeleteNamespace _, Command.Recover _, Command.RaiseLevel _ ->
                Optional.empty();
        };
    }

    private static Optional<Scope> urgent(Object... subjects) {
        return Optional.of(new Scope(true, List.of(subjects)));
    }

    private static Optional<Scope> ordinary(Object... subjects) {
        return Optional.of(new Scope(false, List.of(subjects)));
    }
}
