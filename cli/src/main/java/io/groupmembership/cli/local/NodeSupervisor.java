package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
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

/** Keeps the nodes of a {@link LocalCluster} running as {@link RestartRule} says, with one virtual thread per node. */
final class NodeSupervisor {
    /** Called on the supervisor's threads. */
    interface Listener {
        void started(String nodeId);

        void restarting(String nodeId, int exitStatus, Duration pause);

        /** The list of nodes has changed, and those that had to end have ended. */
        void changed(String what);

        /** The node stays down; lastWord is its last message. */
        void gaveUp(String nodeId, String lastWord);
    }

    private static final Duration ONE_STOP_LIMIT = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final Listener listener;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Object starts = new Object();
    private final List<Thread> keepers = new CopyOnWriteArrayList<>();

    /** Which life of each node is kept running; guarded by {@link #starts}. */
    private final Map<String, Keeping> kept = new HashMap<>();

    /** One life of a node: from its first start until it should not run any more, across restarts. */
    private static final class Keeping {
        private final LocalNode node;

        private Keeping(LocalNode node) {
            this.node = node;
        }

        private String nodeId() {
            return node.nodeId();
        }
    }

    NodeSupervisor(LocalCluster cluster, Listener listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    /** Starts all nodes, and keeps them running. */
    void start() throws IOException {
        List<LocalNode> nodes = cluster.nodes().running();
        for (LocalNode node : nodes) {
            begin(node);
        }
    }

    private void begin(LocalNode node) throws IOException {
        Keeping keeping = new Keeping(node);
        synchronized (starts) {
            if (isStopping()) {
                return;
            }
            kept.put(node.nodeId(), keeping);
            cluster.start(node.nodeId());
        }
        listener.started(node.nodeId());
        keepers.removeIf(keeper -> !keeper.isAlive());
        keepers.add(Thread.ofVirtual().name("keeper-" + node.nodeId()).start(() -> keep(keeping)));
    }

    /**
     * Applies a new list of nodes: stops those that should end or restart, then starts those that should run. Call
     * this from one thread.
     */
    void follow(LocalNodes nodes) {
        List<LocalNode> ended = new ArrayList<>();
        List<LocalNode> added = new ArrayList<>();
        synchronized (starts) {
            for (LocalNode before :
                    kept.values().stream().map(keeping -> keeping.node).toList()) {
                boolean stays = nodes.node(before.nodeId())
                        .filter(node -> node.runs() && node.isSameProcess(before))
                        .isPresent();
                if (!stays) {
                    kept.remove(before.nodeId());
                    ended.add(before);
                }
            }
            nodes.running().stream()
                    .filter(node -> !kept.containsKey(node.nodeId()))
                    .forEach(added::add);
        }
        for (LocalNode node : ended) {
            cluster.stop(node.nodeId(), ONE_STOP_LIMIT);
        }
        cluster.follow(nodes);
        for (LocalNode node : added) {
            try {
                begin(node);
            } catch (IOException | CliFailure e) {
                listener.gaveUp(node.nodeId(), "can't start: " + e.getMessage());
            }
        }
        listener.changed(words(ended, added));
    }

    private static String words(List<LocalNode> ended, List<LocalNode> added) {
        List<String> words = new ArrayList<>();
        ended.forEach(node -> words.add(node.nodeId() + " ended"));
        added.forEach(node -> words.add(node.nodeId() + " started at " + node.http()));
        return String.join(", ", words);
    }

    /** Returns when every node is down for good. */
    void awaitAllDown() throws InterruptedException {
        while (keepers.stream().anyMatch(Thread::isAlive)) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** Whether {@link #stop} was called. */
    boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Stops restarting, asks the nodes to end, and kills them after the limit. Returns how many were killed. */
    int stop(Duration limit) {
        synchronized (starts) {
            stopping.countDown();
        }
        return cluster.stopAll(limit);
    }

    private boolean isKept(Keeping node) {
        synchronized (starts) {
            return !isStopping() && kept.get(node.nodeId()) == node;
        }
    }

    private void keep(Keeping node) {
        String nodeId = node.nodeId();
        Duration pause = Duration.ZERO;
        try {
            while (true) {
                long sinceNanos = System.nanoTime();
                int exitStatus = cluster.exit(nodeId).get();
                if (!isKept(node)) {
                    return;
                }
                Duration ranFor = Duration.ofNanos(System.nanoTime() - sinceNanos);
                String lastWord = cluster.lastLogLine(nodeId);
                switch (RestartRule.after(exitStatus, lastWord, ranFor, pause)) {
                    case RestartRule.GiveUp() -> {
                        listener.gaveUp(nodeId, lastWord);
                        return;
                    }
                    case RestartRule.Restart(Duration next) -> pause = next;
                }
                // Ctrl-C in a terminal reaches the nodes too: wait for a stop before reporting a restart
                if (stopping.await(RestartRule.SHORTEST_PAUSE.toMillis() / 2, TimeUnit.MILLISECONDS)) {
                    return;
                }
                if (!isKept(node)) {
                    return;
                }
                listener.restarting(nodeId, exitStatus, pause);
                if (stopping.await(pause.toMillis(), TimeUnit.MILLISECONDS) || !startAgain(node)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IOException | CliFailure e) {
            listener.gaveUp(nodeId, "can't start: " + e.getMessage());
        }
    }

    private boolean startAgain(Keeping node) throws IOException {
        synchronized (starts) {
            if (!isKept(node)) {
                return false;
            }
            cluster.start(node.nodeId());
        }
        listener.started(node.nodeId());
        return true;
    }
}
