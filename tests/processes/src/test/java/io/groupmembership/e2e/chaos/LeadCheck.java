package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.leaders.Candidate;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.BuildHome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.core.ConditionTimeoutException;

/** Never two leaders or two owners of a shard, and never none, as applications see it, during one {@link ChaosRun}. */
final class LeadCheck {
    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(20);

    private final Candidates candidates;
    private final GapRecorder gaps;
    private final Thread sampler =
            Thread.ofPlatform().name("gap sampler").daemon().unstarted(this::sample);
    private final MemberNemesis nemesis;
    private final int handoversBefore;
    private final Queue<String> surprises = new ConcurrentLinkedQueue<>();
    private final Thread thread =
            Thread.ofPlatform().name("member nemesis").daemon().unstarted(this::disturb);

    private LeadCheck(Candidates candidates, NameServers dns, GapClassifier judge, long seed) {
        this.gaps = new GapRecorder(judge, System::nanoTime);
        this.candidates = candidates;
        this.nemesis = new MemberNemesis(candidates, dns, gaps, new SplittableRandom(seed).split());
        this.handoversBefore = candidates.handovers();
    }

    /** Starts the groups that all runs on this rig use: one with applications and shards, and one with a command. */
    static List<Candidates> startGroups(ChaosCluster rig, Path directory) throws IOException, InterruptedException {
        String servers = NamedHosts.servers(rig.usual());
        List<String> prefix = rig.hosts().clientPrefix();
        Candidates candidates = Candidates.behind(prefix, new Group(rig, "candidates"), servers, directory);
        // a paused node may carry out the join of a killed agent after that of its successor
        String[] options = {"--when-replaced", "wait"};
        candidates.join(BuildHome.PATH, "a", Readers.ALL, options);
        candidates.join(BuildHome.PATH, "b", Readers.ACKNOWLEDGING, options);
        candidates.join(BuildHome.PATH, "c", Readers.ALL, options);
        candidates.awaitLeader();
        candidates.divide(12);
        candidates.awaitShards();
        Candidates commands = Candidates.behind(prefix, new Group(rig, "commands"), servers, directory);
        commands.joinWithCommand(List.of("d", "e", "f"), options);
        commands.awaitOneCopy();
        return List.of(candidates, commands);
    }

    /** Sets the policy, and begins to disturb the members. */
    static LeadCheck begin(Candidates candidates, NameServers dns, Map<String, Integer> policy, long seed)
            throws IOException {
        // DNS may fail from now on
        for (Candidate candidate : candidates.all()) {
            await("the member has joined").atMost(Nodes.TIMEOUT).until(candidate::hasJoined);
        }
        Group group = candidates.group();
        JsonNode times = await("the policy is set")
                .atMost(Nodes.TIMEOUT)
                .until(
                        () -> group.nodes().apis().getFirst().put(group.path() + "/policy", policy),
                        answer -> answer.status() == 200)
                .json();
        Duration interval = Duration.ofMillis(times.required("intervalMillis").asLong());
        GapClassifier judge = new GapClassifier(
                interval, interval.multipliedBy(times.required("misses").asLong()));
        LeadCheck check = new LeadCheck(candidates, dns, judge, seed);
        check.sampler.start();
        check.thread.start();
        return check;
    }

    private void sample() {
        try {
            while (true) {
                candidates.work().forEach(gaps::sample);
                Thread.sleep(BETWEEN_SAMPLES);
            }
        } catch (InterruptedException _) {
            // the run is over
        } catch (RuntimeException e) {
            surprises.add(sampler.getName() + ": " + e);
        }
    }

    GapRecorder gaps() {
        return gaps;
    }

    private void disturb() {
        try {
            nemesis.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            surprises.add(thread.getName() + ": " + e);
        }
    }

    /** Stops disturbing the members. */
    void stop() {
        nemesis.stop();
    }

    void awaitStop() throws InterruptedException {
        if (!thread.join(Nodes.TIMEOUT.multipliedBy(2))) {
            surprises.add(thread.getName() + " does not end");
        }
    }

    /** Waits for a leader, and returns the violations. Call this after {@link #awaitStop}, with the rig whole. */
    List<String> finish() {
        List<String> violations = new ArrayList<>(surprises);
        try {
            candidates.awaitLeaderAfterFaults();
            if (handovers() == 0) {
                gaps.memberStruck("drain");
                // a short run may have had none, and then it has checked nothing
                candidates.handOver();
            }
            candidates.awaitShards();
            candidates.awaitOneCopy();
            if (!candidates.hasCommand()) {
                System.out.println(candidates.shardHandovers() + " shards have changed hands on this rig");
            }
        } catch (ConditionTimeoutException e) {
            violations.add("after the faults: " + e.getMessage());
        }
        violations.addAll(candidates.newViolations());
        return violations;
    }

    void stopSampling() {
        sampler.interrupt();
    }

    int handovers() {
        return candidates.handovers() - handoversBefore;
    }

    List<String> strikes() {
        return nemesis.strikes();
    }
}
