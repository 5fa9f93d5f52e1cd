package io.groupmembership.cli.up;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalNodes;
import io.groupmembership.cli.local.UpPidFile;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Plural;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs a cluster in the foreground: starts the nodes, reports when each is ready, keeps them running, and stops them
 * when this process is told to end (Ctrl-C, SIGTERM).
 */
final class ForegroundUp implements NodeSupervisor.Listener {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHANGES_POLL = Duration.ofMillis(250);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The largest exit status of a program that was not ended by a signal. */
    private static final int MAX_EXIT_STATUS = 128;

    private final LocalCluster cluster;
    private final PrintStream out;
    private final UsageHints nextSteps;
    private final boolean detached;
    private final NodeSupervisor supervisor;
    private final Instant began;
    private final Set<String> down = new LinkedHashSet<>();
    private boolean ready;
    private boolean stopped;

    ForegroundUp(LocalCluster cluster, PrintStream out, UsageHints nextSteps, boolean detached) {
        this.cluster = cluster;
        this.out = out;
        this.nextSteps = nextSteps;
        this.detached = detached;
        this.supervisor = new NodeSupervisor(cluster, this);
        this.began = ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }

    /** Returns when no node runs any more, because they were told to stop or are down for good. */
    int run(Duration readyTimeout) throws IOException, InterruptedException {
        Thread stop = new Thread(this::stopAndEndProcess, "stop");
        Runtime.getRuntime().addShutdownHook(stop);
        List<String> nodeIds = cluster.nodeIds();
        out.println("starting " + Plural.of(nodeIds.size(), "node") + " in "
                + cluster.directory().path());
        supervisor.start();
        Thread changes = Thread.ofVirtual().name("changes").start(this::followChanges);
        int readyNodes = awaitReady(readyTimeout);
        if (readyNodes < nodeIds.size()) {
            out.println("not all nodes are ready; see their logs in "
                    + cluster.directory().path().resolve("logs"));
        }
        if (readyNodes > nodeIds.size() / 2) {
            out.println("ready in " + DurationText.seconds(sinceBegin()));
            printHints();
            synchronized (this) {
                ready = true;
            }
            writeUpFile();
        }
        supervisor.awaitAllDown();
        changes.interrupt();
        if (supervisor.isStopping()) {
            return ExitCode.OK;
        }
        out.println("no node is running any more: stopping");
        stop();
        return ExitCode.ERROR;
    }

    /** Carries out the changes that {@code gm nodes} saves, because this process is the parent of the nodes. */
    private void followChanges() {
        try {
            while (!supervisor.isStopping()) {
                TimeUnit.NANOSECONDS.sleep(CHANGES_POLL.toNanos());
                try {
                    LocalNodes wanted = cluster.directory().nodes(cluster.file());
                    if (wanted.revision() != cluster.nodes().revision()) {
                        supervisor.apply(wanted);
                    }
                } catch (IOException | CliFailure e) {
                    out.println("  can't read which nodes to run: " + e.getMessage());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how many nodes became ready; does not wait for nodes that stay down. */
    private int awaitReady(Duration timeout) throws InterruptedException {
        Set<String> waiting = new LinkedHashSet<>(cluster.nodeIds());
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        int readyNodes = 0;
        while (!waiting.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            for (String nodeId : List.copyOf(waiting)) {
                if (isDown(nodeId) || !cluster.nodeIds().contains(nodeId)) {
                    waiting.remove(nodeId);
                } else if (cluster.isReady(nodeId)) {
                    waiting.remove(nodeId);
                    readyNodes++;
                    out.println("  " + nodeId + " ready after " + DurationText.seconds(sinceBegin()) + "   "
                            + cluster.url(nodeId));
                }
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
        return readyNodes;
    }

    private void printHints() throws IOException {
        cluster.directory().policyError(cluster.nodes()).ifPresent(out::println);
        out.println();
        nextSteps.lines(cluster.urls(), detached).forEach(out::println);
        out.flush();
    }

    @Override
    public void onStarted(String nodeId) {
        writeUpFile();
    }

    @Override
    public void onRestarting(String nodeId, int exitStatus, Duration backoff) {
        // after a signal, the node's last log line does not explain its end
        String reason = exitStatus == 0 || exitStatus > MAX_EXIT_STATUS ? "" : " (" + cluster.lastLogLine(nodeId) + ")";
        out.println("  " + nodeId + " ended with status " + exitStatus + reason + ": starting it again in "
                + DurationText.seconds(backoff));
    }

    @Override
    public void onNodesChanged(String what) {
        if (!what.isEmpty()) {
            out.println("  " + what);
        }
        writeUpFile();
    }

    @Override
    public void onGaveUp(String nodeId, String lastMessage) {
        synchronized (this) {
            down.add(nodeId);
        }
        out.println("  " + nodeId + " stays down: " + lastMessage);
    }

    private synchronized boolean isDown(String nodeId) {
        return down.contains(nodeId);
    }

    private synchronized void writeUpFile() {
        if (stopped) {
            return;
        }
        try {
            UpPidFile.of(cluster, ready).write(cluster.directory().upFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs when this process gets a signal. The status is 0, because stopping was requested. */
    private void stopAndEndProcess() {
        synchronized (this) {
            if (stopped) {
                return;
            }
        }
        out.println();
        out.println("stopping");
        int killed = stop();
        out.println(
                killed == 0
                        ? "stopped; the state is kept in " + cluster.directory().path()
                        : "stopped, " + killed + " of the nodes by force; the state is kept in "
                                + cluster.directory().path());
        out.flush();
        Runtime.getRuntime().halt(ExitCode.OK);
    }

    private int stop() {
        int killed = supervisor.stop(STOP_TIMEOUT);
        synchronized (this) {
            stopped = true;
            try {
                Files.deleteIfExists(cluster.directory().upFile());
            } catch (IOException e) {
                out.println("can't remove " + cluster.directory().upFile() + ": " + e.getMessage());
            }
        }
        return killed;
    }

    private Duration sinceBegin() {
        return Duration.between(began, Instant.now());
    }
}
