package io.groupmembership.cli.up;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.cli.local.LocalNodes;
import io.groupmembership.cli.local.RestartDecision;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the nodes of a {@link LocalCluster} running as {@link RestartDecision} says, with one virtual thread per node.
 */
public final class NodeSupervisor {
    /** Called on the supervisor's threads. */
    public interface Listener {
        void onStarted(String nodeId);

        void onRestarting(String nodeId, int exitStatus, Duration backoff);

        /** The list of nodes has changed, and those that had to end have ended. */
        void onNodesChanged(String what);

        /** The node stays down; it is not restarted. */
        void onGaveUp(String nodeId, String lastMessage);
    }

    private static final Duration ONE_STOP_TIMEOUT = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final Listener listener;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Object startLock = new Object();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /** The nodes that are kept running, by id; guarded by {@link #startLock}. */
    private final Map<String, SupervisedNode> supervised = new HashMap<>();

    /**
     * A node from its first start until it is stopped or replaced, across restarts. Instances are compared by identity.
     */
    private static final class SupervisedNode {
        private final LocalNode node;

        private SupervisedNode(LocalNode node) {
            this.node = node;
        }

        private String nodeId() {
            return node.nodeId();
        }
    }

    public NodeSupervisor(LocalCluster cluster, Listener listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    /** Starts all nodes, and keeps them running. */
    public void start() throws IOException {
        List<LocalNode> nodes = cluster.nodes().running();
        for (LocalNode node : nodes) {
            begin(node);
        }
    }

    private void begin(LocalNode node) throws IOException {
        SupervisedNode entry = new SupervisedNode(node);
        synchronized (startLock) {
            if (isStopping()) {
                return;
            }
            supervised.put(node.nodeId(), entry);
            cluster.start(node.nodeId());
        }
        listener.onStarted(node.nodeId());
        threads.removeIf(thread -> !thread.isAlive());
        threads.add(Thread.ofVirtual().name("keeper-" + node.nodeId()).start(() -> supervise(entry)));
    }

    /**
     * Applies a new list of nodes: stops those that should end or restart, then starts those that should run. Call
     * this from one thread.
     */
    void apply(LocalNodes nodes) {
        List<LocalNode> ended = new ArrayList<>();
        List<LocalNode> added = new ArrayList<>();
        synchronized (startLock) {
            for (LocalNode before :
                    supervised.values().stream().map(entry -> entry.node).toList()) {
                boolean stays = nodes.node(before.nodeId())
                        .filter(node -> node.runs() && node.isSameProcess(before))
                        .isPresent();
                if (!stays) {
                    supervised.remove(before.nodeId());
                    ended.add(before);
                }
            }
            nodes.running().stream()
                    .filter(node -> !supervised.containsKey(node.nodeId()))
                    .forEach(added::add);
        }
        for (LocalNode node : ended) {
            cluster.stop(node.nodeId(), ONE_STOP_TIMEOUT);
        }
        cluster.setNodes(nodes);
        for (LocalNode node : added) {
            try {
                begin(node);
            } catch (IOException | CliFailure e) {
                listener.onGaveUp(node.nodeId(), "can't start: " + e.getMessage());
            }
        }
        listener.onNodesChanged(describe(ended, added));
    }

    private static String describe(List<LocalNode> ended, List<LocalNode> added) {
        List<String> words = new ArrayList<>();
        ended.forEach(node -> words.add(node.nodeId() + " ended"));
        added.forEach(node -> words.add(node.nodeId() + " started at " + node.http()));
        return String.join(", ", words);
    }

    /** Returns when every node is down for good. */
    public void awaitAllDown() throws InterruptedException {
        while (threads.stream().anyMatch(Thread::isAlive)) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** Whether {@link #stop} was called. */
    boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Stops restarting, asks the nodes to end, and kills them after the timeout. Returns how many were killed. */
    public int stop(Duration timeout) {
        synchronized (startLock) {
            stopping.countDown();
        }
        return cluster.stopAll(timeout);
    }

    private boolean isSupervised(SupervisedNode node) {
        synchronized (startLock) {
            return !isStopping() && supervised.get(node.nodeId()) == node;
        }
    }

    private void supervise(SupervisedNode node) {
        String nodeId = node.nodeId();
        Duration backoff = Duration.ZERO;
        try {
            while (true) {
                long sinceNanos = System.nanoTime();
                int exitStatus = cluster.exit(nodeId).get();
                if (!isSupervised(node)) {
                    return;
                }
                Duration ranFor = Duration.ofNanos(System.nanoTime() - sinceNanos);
                String lastMessage = cluster.lastLogLine(nodeId);
                switch (RestartDecision.after(exitStatus, lastMessage, ranFor, backoff)) {
                    case RestartDecision.GiveUp() -> {
                        listener.onGaveUp(nodeId, lastMessage);
                        return;
                    }
                    case RestartDecision.Restart(Duration next) -> backoff = next;
                }
                // Ctrl-C in a terminal reaches the nodes too: wait for a stop before reporting a restart
                if (stopping.await(RestartDecision.MIN_BACKOFF.toMillis() / 2, TimeUnit.MILLISECONDS)) {
                    return;
                }
                if (!isSupervised(node)) {
                    return;
                }
                listener.onRestarting(nodeId, exitStatus, backoff);
                if (stopping.await(backoff.toMillis(), TimeUnit.MILLISECONDS) || !restart(node)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IOException | CliFailure e) {
            listener.onGaveUp(nodeId, "can't start: " + e.getMessage());
        }
    }

    private boolean restart(SupervisedNode node) throws IOException {
        synchronized (startLock) {
            if (!isSupervised(node)) {
                return false;
            }
            cluster.start(node.nodeId());
        }
        listener.onStarted(node.nodeId());
        return true;
    }
}
