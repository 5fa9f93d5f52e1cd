package io.groupmembership.node.raft.adversary;

import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.configuration.RaftAdministrator;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs one cluster through episodes of faults, while clients write and read. It then ends the faults, and waits until
 * all nodes agree. It fails at the first broken rule, and if the cluster does not recover.
 */
final class Adversary implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(10);

    /** Ratis gives a new peer a minute, in which no other change of the configuration can begin. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(150);

    private final Path directory;
    private final Random random;
    private final String clusterId = UUID.randomUUID().toString();
    private final Findings findings = new Findings();
    private final Observer observer = new Observer(findings);
    private final Workload workload = new Workload(findings);
    private final Scheduler scheduler;

    /** The wanted nodes, and those that are still being removed. */
    private final List<ObservedNode> nodes = new CopyOnWriteArrayList<>();

    private final List<ObservedNode> wanted = new ArrayList<>();
    private final List<CompletableFuture<?>> closing = new ArrayList<>();
    private CompletableFuture<?> change = CompletableFuture.completedFuture(null);
    private boolean isChanging;
    private int createdNodes;

    private Adversary(Path directory, long seed) {
        this.directory = directory;
        this.random = new Random(seed);
        this.scheduler = new Scheduler(random.nextLong(), observer, findings, this::crash);
    }

    /** Returns how often each kind of event happened. */
    static Map<String, Long> run(Path directory, long seed, int size, Duration duration) throws Exception {
        try (Adversary adversary = new Adversary(directory, seed)) {
            adversary.form(size);
            long endNanos = System.nanoTime() + duration.toNanos();
            while (System.nanoTime() - endNanos < 0) {
                adversary.runEpisode();
            }
            adversary.recover();
            return adversary.findings.counts();
        } catch (AssertionError e) {
            throw new AssertionError(size + " nodes, seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private void form(int size) throws Exception {
        while (wanted.size() < size) {
            addNode();
            await("admit a node", () -> !isChanging);
        }
        // a state of this size makes a snapshot take several chunks
        if (random.nextBoolean()) {
            workload.write(anyNode(), Limits.VALUE_BYTES);
        }
    }

    private void runEpisode() throws Exception {
        scheduler.beginEpisode();
        for (int faults = random.nextInt(3); faults >= 0; faults--) {
            startFault();
        }
        for (int steps = 10 + random.nextInt(70); steps > 0; steps--) {
            stepWithClients();
        }
        // a cluster that never has a leader can't break many rules
        if (random.nextBoolean()) {
            scheduler.heal();
            long commit = workload.lastCommittedWrite();
            for (int steps = 200; steps > 0 && workload.lastCommittedWrite() < commit + 5; steps--) {
                stepWithClients();
            }
        }
    }

    private void stepWithClients() throws InterruptedException {
        step();
        workload.write(random.nextBoolean() ? leader().orElseGet(this::anyNode) : anyNode(), 1);
        workload.read(anyNode());
    }

    private void startFault() throws Exception {
        ObservedNode other = anyNode();
        ObservedNode leader = leader().orElse(other);
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> nodes.forEach(node -> scheduler.block(leader.id(), node.id()));
            case 3 -> isolate(leader);
            case 4 -> isolate(other);
            case 5 -> scheduler.block(anyNode().id(), other.id());
            case 6 -> scheduler.slowDown(other.id());
            case 7 -> (random.nextBoolean() ? leader : other).crash();
            case 8, 9 ->
                leader.running().ifPresent(raft -> {
                    var _ = new RaftAdministrator(raft)
                            .transferLeadership(other.id())
                            .thenRun(() -> findings.count("transfers"));
                });
            case 10 -> replace(other);
            default -> {}
        }
    }

    private void isolate(ObservedNode isolated) {
        for (ObservedNode node : nodes) {
            scheduler.block(isolated.id(), node.id());
            scheduler.block(node.id(), isolated.id());
        }
    }

    private void crash(String id) {
        nodes.stream().filter(node -> node.id().equals(id)).forEach(ObservedNode::crash);
    }

    private void recover() throws InterruptedException {
        scheduler.heal();
        await("complete its change of the configuration", () -> !isChanging);
        await("bring all nodes to the same entry", () -> {
            try {
                return workload.checkIfSettled(nodes);
            } catch (CompletionException _) {
                return false; // a read has timed out
            }
        });
        findings.assertNone();
    }

    private void await(String what, BooleanSupplier isDone) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                List<RaftState> states = nodes.stream()
                        .flatMap(node -> node.running().stream())
                        .map(raft -> raft.status().state())
                        .toList();
                findings.require(false, "the cluster did not %s: %s, %s", what, change, states);
            }
            step();
        }
    }

    private void step() throws InterruptedException {
        Thread.sleep(STEP);
        workload.pollCommits(nodes);
        findings.assertNone();
        if (isChanging && change.isDone()) {
            continueChange();
        }
    }

    // ---- changes of the configuration

    private void replace(ObservedNode node) throws Exception {
        if (!isChanging) {
            findings.record("replace", node.id());
            findings.count("replacements");
            node.allowRemoval();
            wanted.remove(node);
            addNode();
        }
    }

    private void addNode() throws IOException, ReflectiveOperationException {
        String id = "node-" + ++createdNodes;
        ClusterFormation formation = new ClusterFormation(clusterId, "test", 0, nodes.isEmpty(), 1);
        ObservedNode node = new ObservedNode(id, directory.resolve(id), formation, observer, scheduler, findings);
        node.start();
        nodes.add(node);
        wanted.add(node);
        isChanging = true;
        change = CompletableFuture.failedFuture(new IllegalStateException("the change has not begun"));
    }

    /** Repeats the change until it succeeds, as the operator does, and then stops the removed node. */
    private void continueChange() {
        if (change.isCompletedExceptionally()) {
            List<RaftState.Peer> peers = wanted.stream().map(ObservedNode::peer).toList();
            leader().flatMap(ObservedNode::running)
                    .ifPresent(raft -> change = new RaftAdministrator(raft)
                            .changeConfiguration(Optional.empty(), peers)
                            // a deposed leader may still have the wanted configuration, and lose it
                            .thenCompose(_ -> raft.barrier())
                            .thenRun(() -> requireCommitted(raft, peers))
                            .orTimeout(3, TimeUnit.SECONDS));
            return;
        }
        isChanging = false;
        nodes.stream().filter(node -> !wanted.contains(node)).forEach(this::closeInBackground);
    }

    private static void requireCommitted(RaftNode raft, List<RaftState.Peer> peers) {
        RaftState state = raft.status().state();
        if (!state.oldPeers().isEmpty() || !Set.copyOf(state.peers()).equals(Set.copyOf(peers))) {
            throw new IllegalStateException("another leader has undone the change");
        }
    }

    private void closeInBackground(ObservedNode node) {
        nodes.remove(node);
        closing.add(CompletableFuture.runAsync(node::close, Thread.ofPlatform().name("close")::start));
    }

    private ObservedNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Returns one of the nodes that take themselves for the leader. */
    private Optional<ObservedNode> leader() {
        List<ObservedNode> leaders = nodes.stream()
                .filter(node ->
                        node.running().filter(raft -> raft.role().isLeader()).isPresent())
                .toList();
        return leaders.stream()
                .skip(random.nextInt(Math.max(1, leaders.size())))
                .findFirst();
    }

    @Override
    public void close() {
        scheduler.heal();
        nodes.forEach(this::closeInBackground);
        closing.forEach(CompletableFuture::join);
        scheduler.close();
    }
}
