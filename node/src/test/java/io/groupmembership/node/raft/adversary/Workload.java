package io.groupmembership.node.raft.adversary;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftRole;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Writes and reads through the nodes, and checks what clients see. Only one thread may call it. */
final class Workload {
    private final Findings findings;
    private final Deque<String> acknowledged = new ConcurrentLinkedDeque<>();
    private long keys;
    private long lastCommittedWrite = -1;

    Workload(Findings findings) {
        this.findings = findings;
    }

    void pollCommits(Collection<ObservedNode> nodes) {
        nodes.forEach(node -> lastCommittedWrite = Math.max(lastCommittedWrite, node.reportCommits()));
    }

    long lastCommittedWrite() {
        return lastCommittedWrite;
    }

    /**
     * Writes a new key, and does not wait. A leader appends it as an entry of its own, so that its log grows long even
     * while it is cut off.
     */
    void write(ObservedNode node, int bytes) {
        String key = "default/" + keys++;
        Command put = new Command.KvPut(key, new byte[bytes], new KvCondition.Always());
        node.running().ifPresent(raft -> {
            RaftRole role = raft.role();
            CompletableFuture<?> written = role.isLeader()
                    ? raft.submitInTerm(role.term(), put)
                    : raft.submit(new CommandRequest(Optional.empty(), put));
            whenAnswered(node, raft, written, () -> {
                acknowledged.add(key);
                findings.count("writes");
            });
        });
    }

    /** Begins a linearizable read, and does not wait. */
    void read(ObservedNode node) {
        long committed = lastCommittedWrite;
        Optional<String> key = Optional.ofNullable(acknowledged.peekLast());
        node.running()
                .ifPresent(raft -> whenAnswered(node, raft, raft.barrier(), () -> {
                    long applied = raft.read(MembershipState::appliedIndex);
                    findings.require(
                            applied >= committed,
                            "%s answered a read at entry %d, after entry %d was committed",
                            node.id(),
                            applied,
                            committed);
                    key.ifPresent(written -> checkHas(node, raft, written));
                    findings.count("reads");
                }));
    }

    private static void whenAnswered(ObservedNode node, RaftNode raft, CompletableFuture<?> answer, Runnable action) {
        var _ = answer.thenRunAsync(
                () -> node.running().filter(raft::equals).ifPresent(_ -> action.run()), Thread::startVirtualThread);
    }

    private void checkHas(ObservedNode node, RaftNode raft, String key) {
        findings.require(raft.read(state -> state.kv(key).isPresent()), "%s lacks the acknowledged %s", node.id(), key);
    }

    /** Whether all nodes run and have applied the same entries. If so, checks that they have the same, complete state. */
    boolean checkIfSettled(List<ObservedNode> nodes) {
        List<String> expected = List.copyOf(acknowledged);
        List<RaftNode> running =
                nodes.stream().flatMap(node -> node.running().stream()).toList();
        running.stream().map(RaftNode::barrier).toList().forEach(CompletableFuture::join);
        List<State> states = running.stream().map(raft -> raft.read(State::of)).toList();
        if (states.size() < nodes.size()
                || states.stream().map(State::index).distinct().count() > 1) {
            return false;
        }
        for (int i = 0; i < nodes.size(); i++) {
            findings.require(
                    states.get(i).equals(states.getFirst()),
                    "%s ends with another state than %s",
                    nodes.get(i).id(),
                    nodes.getFirst().id());
        }
        expected.forEach(key -> checkHas(nodes.getFirst(), running.getFirst(), key));
        return true;
    }

    private record State(long index, ByteBuffer bytes) {
        static State of(MembershipState state) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try {
                SnapshotCodec.write(state, out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new State(state.appliedIndex(), ByteBuffer.wrap(out.toByteArray()));
        }
    }
}
