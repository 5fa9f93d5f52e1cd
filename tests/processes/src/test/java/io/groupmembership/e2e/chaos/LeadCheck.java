package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/** Never two leaders or two owners of a shard, and never none, as applications see it, during one {@link ChaosRun}. */
final class LeadCheck {
    private final Candidates candidates;
    private final MemberNemesis nemesis;
    private final int handoversBefore;
    private final Queue<String> surprises = new ConcurrentLinkedQueue<>();
    private final Thread thread = Thread.ofVirtual().name("member nemesis").unstarted(this::disturb);

    private LeadCheck(Candidates candidates, long seed) {
        this.candidates = candidates;
        this.nemesis = new MemberNemesis(candidates, new SplittableRandom(seed).split());
        this.handoversBefore = candidates.handovers();
    }

    /** Starts the group that all runs on this rig use. */
    static Candidates startGroup(Rig rig, Path directory) throws IOException, InterruptedException {
        String servers =
                rig.usual().stream().map(node -> node.api().base().toString()).collect(Collectors.joining(","));
        Candidates candidates = Candidates.of(new Group(rig, "candidates"), servers, directory);
        // a paused node may carry out the join of a killed agent after that of its successor
        String[] options = {"--when-replaced", "wait"};
        candidates.join(Home.PATH, "a", Readers.ALL, options);
        candidates.join(Home.PATH, "b", Readers.ACKNOWLEDGING, options);
        candidates.join(Home.PATH, "c", Readers.ALL, options);
        candidates.awaitLeader();
        candidates.divide(12);
        return candidates;
    }

    /** Begins to disturb the members. */
    static LeadCheck begin(Candidates candidates, long seed) {
        LeadCheck check = new LeadCheck(candidates, seed);
        check.thread.start();
        return check;
    }

    private void disturb() {
        try {
            nemesis.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            surprises.add(thread.getName() + ": " + e);
        }
    }

    /** Stops disturbing the members. */
    void stop() throws InterruptedException {
        nemesis.stop();
        if (!thread.join(Nodes.LIMIT.multipliedBy(2))) {
            surprises.add(thread.getName() + " does not end");
        }
    }

    /** Waits for a leader, and returns the violations. Call this after {@link #stop}, with the rig whole. */
    List<String> finish() {
        List<String> violations = new ArrayList<>(surprises);
        try {
            candidates.awaitLeaderAfterFaults();
            if (handovers() == 0) {
                // a short run may have had none, and then it has checked nothing
                candidates.handOver();
            }
            candidates.awaitShards();
            System.out.println(candidates.shardHandovers() + " shards have changed hands on this rig");
        } catch (ConditionTimeoutException e) {
            violations.add("after the faults: " + e.getMessage());
        }
        violations.addAll(candidates.newViolations());
        return violations;
    }

    int handovers() {
        return candidates.handovers() - handoversBefore;
    }

    List<String> strikes() {
        return nemesis.strikes();
    }
}
