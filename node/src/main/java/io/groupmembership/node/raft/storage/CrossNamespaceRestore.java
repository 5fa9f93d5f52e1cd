package io.groupmembership.node.raft.storage;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.api.RaftState;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles a volume that was restored into another Kubernetes namespace. Its cluster may still run in the first one,
 * with the same id, certificates and secrets. So the copy must contact neither that cluster's nodes nor its members,
 * which would take it for one of their own nodes.
 */
final class CrossNamespaceRestore {
    private static final Pattern IN_NAMESPACE = Pattern.compile(".*\\.([a-z0-9-]+)\\.svc:[0-9]+");

    private CrossNamespaceRestore() {}

    /** Returns the namespace in which the volume was written; empty unless the node runs in another one now. */
    static Optional<String> originalNamespace(RaftState.Peer before, RaftState.Peer now) {
        Optional<String> current = namespace(now);
        return namespace(before).filter(former -> current.isPresent() && !former.equals(current.get()));
    }

    private static Optional<String> namespace(RaftState.Peer peer) {
        Matcher host = IN_NAMESPACE.matcher(peer.address());
        return host.matches() ? Optional.of(host.group(1)) : Optional.empty();
    }

    /** Removes all members, as if by an entry with this index. Only the single node of a cluster may do this. */
    static void removeMembers(MembershipState state, long logIndex, String nodeId, long nowMillis) {
        Evidence evidence = new Evidence(
                -1, List.of(new Evidence.Probe(nodeId, "backup", "the volume is from another namespace")), Map.of());
        List<Command.Removal> all = state.groups().stream()
                .flatMap(group -> state.view(group.group()).stream())
                .flatMap(view -> view.members().stream().map(member -> target(view.group(), member, evidence)))
                .toList();
        CommandRequest removal = new CommandRequest(Optional.empty(), new Command.Remove(all));
        Batch batch = new Batch(new SecureRandom().nextLong(), 1, 1, List.of(removal));
        var _ = state.apply(new LogEntry(nodeId, nowMillis, batch), logIndex, EventSink.NONE);
    }

    private static Command.Removal target(GroupKey group, Member member, Evidence evidence) {
        return new Command.Removal(
                group,
                member.memberId(),
                member.incarnation(),
                member.assignmentEpoch(),
                LeaveReason.EVICTED,
                evidence);
    }
}
