package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.leaders.Candidate;
import io.groupmembership.e2e.leaders.Candidates;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A short case of the guarantees for the lead and for shards. A frozen agent can't tell its application anything. */
@ExtendWith(StartedResources.class)
@Tag("essential")
class GuaranteesIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<Runnable> endings = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterEach
    void end() {
        endings.forEach(Runnable::run);
    }

    @Test
    void twoSeatsRemoveAFrozenLeaderAndItsLeadAndShardsMoveWithoutAnOverlap() throws Exception {
        Group group = new Group(cluster, "applications");
        Candidates candidates = Candidates.of(group, cluster.urls(), directory);
        endings.add(candidates::end);
        candidates.join(BuildHome.PATH, "a", Readers.ALL);
        candidates.divide(8);
        candidates.awaitShards();
        candidates.join(BuildHome.PATH, "b", Readers.ALL);
        candidates.divide(8);
        Candidate frozen = candidates.awaitLeader();

        frozen.pause();

        assertThat(group.awaitRemoval(frozen.memberId())
                        .path("probes")
                        .valueStream()
                        .filter(probe -> probe.path("result").asText().startsWith("no answer to"))
                        .map(probe -> probe.path("by").asText())
                        .distinct())
                .hasSizeGreaterThanOrEqualTo(2);
        assertThat(candidates.awaitLeader()).isNotSameAs(frozen);
        await("each shard has started twice").atMost(Nodes.TIMEOUT).until(() -> candidates.shardHandovers() >= 16);
        frozen.revive();
        group.awaitView("it is back", view -> view.get("members").size() == 2);
        candidates.awaitShards();
        assertThat(candidates.newViolations()).isEmpty();
    }
}
