package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A member that loses HTTP while it runs shards keeps its lease, unless it holds others that it does not run. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class DisconnectedOwnersIT {
    private static final int SHARDS = 6;
    private static final Map<String, Integer> POLICY = Map.of("intervalMillis", 1_000, "misses", 6);

    /** Longer than it takes to remove a disconnected owner with that policy. */
    private static final Duration PAST_A_REMOVAL = Duration.ofSeconds(50);

    @TempDir
    static Path directory;

    private final List<SilencingRelay> relays = new ArrayList<>();

    private record Owner(AgentProcess agent, SilencingRelay relay) {}

    @AfterEach
    void closeRelays() throws IOException {
        for (SilencingRelay relay : relays) {
            relay.close();
        }
    }

    @TestFactory
    List<DynamicTest> ownersLoseHttp() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory).startAll();
        int port = cluster.url("node-1").getPort();
        FailoverTrials trials = new FailoverTrials(cluster, directory);
        trials.add("http-lost-as-another-stops", trial -> {
            List<Owner> owners = joinThree(trial, port);
            return () -> {
                AgentProcess stopping = owners.getFirst().agent();
                owners.get(1).relay().silenceAllConnections();
                stopping.terminate();
                trial.awaitThat("a has ended", () -> !stopping.isAlive());
                trial.awaitThat("all shards run", () -> trial.writers().size() == SHARDS);
            };
        });
        trials.add("http-lost-with-all-shards-running", trial -> {
            List<Owner> owners = joinThree(trial, port);
            return trial.keepsWorking(PAST_A_REMOVAL, owners.get(1).relay()::silenceAllConnections);
        });
        trials.add("http-slow-for-everybody", trial -> {
            List<Owner> owners = joinThree(trial, port);
            return () -> {
                owners.get(1).relay().delayAnswers(Duration.ofSeconds(20));
                owners.get(2).relay().delayAnswers(Duration.ofSeconds(3));
                owners.getFirst().agent().terminate();
                trial.assertHolds(
                        "b and c stay",
                        PAST_A_REMOVAL,
                        () -> !trial.wasRemoved(owners.get(1).agent())
                                && !trial.wasRemoved(owners.get(2).agent()));
            };
        });
        trials.add("no-new-connections-and-a-newcomer", trial -> {
            List<Owner> owners = join(trial, port, 20, "a", "b", "c", "d");
            // an agent reuses the connection of its last request for 45 s, so the newcomer joins later than that
            FailoverTrial.Step fault = trial.keepsWorking(
                    PAST_A_REMOVAL, () -> owners.forEach(owner -> owner.relay().silenceNewConnections()));
            return () -> {
                fault.take();
                AgentProcess newcomer = trial.join("e");
                trial.awaitThat("two shards have stopped", () -> trial.writers().size() == 18);
                List<ProcessHandle> running = trial.writers();
                trial.assertHolds(
                        "the others run on",
                        PAST_A_REMOVAL,
                        () -> trial.writers().equals(running));
                assertThat(trial.node()
                                .get(trial.group().path() + "/problems")
                                .json()
                                .findValuesAsText("reason"))
                        .contains("RebalancingBlocked");

                owners.forEach(owner -> owner.relay().reset());
                trial.awaitWriters(newcomer.pid(), 4);
            };
        });
        return trials.start();
    }

    private List<Owner> joinThree(FailoverTrial trial, int port) throws Exception {
        return join(trial, port, SHARDS, "a", "b", "c");
    }

    /** Starts the members behind a relay each, and waits until each runs its share. */
    private List<Owner> join(FailoverTrial trial, int port, int shards, String... ids) throws Exception {
        trial.group().withPolicy(POLICY);
        trial.divide(shards);
        List<Owner> owners = new ArrayList<>();
        for (String id : ids) {
            SilencingRelay relay = SilencingRelay.to(port);
            relays.add(relay);
            owners.add(new Owner(trial.joinThrough("http://127.0.0.1:" + relay.port(), id), relay));
        }
        owners.forEach(owner -> trial.awaitWriters(owner.agent().pid(), shards / ids.length));
        return owners;
    }
}
