package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.Limits;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** All nodes lose power at once, so none can get from another what it had not synced. */
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "iptables", "cc"})
class PowerLossIT {
    private static final int KEYS = 10;

    @TempDir
    static Path directory;

    private static ChaosCluster rig;

    private final List<String> acknowledged = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        rig = ChaosCluster.start(directory);
    }

    @Test
    void acknowledgedWritesSurviveInTheLog() throws Exception {
        writeKeys();
        // only a node that does not wait for its sync can acknowledge the last write
        for (ChaosNode node : rig.usual()) {
            rig.hangDisk(node);
        }
        writeKey();

        rig.losePower(rig.usual());

        assertAllNodesHaveTheAcknowledgedKeys();
    }

    @Test
    void acknowledgedWritesSurviveInASnapshot() throws Exception {
        writeKeys();
        long lastIndex = await().until(rig::leader, Optional::isPresent)
                .orElseThrow()
                .raft()
                .required("lastLogIndex")
                .asLong();
        await("only snapshots have the keys")
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .until(() -> {
                    rig.node(1).api().putBytes(WrittenKeys.path("filler"), new byte[Limits.VALUE_BYTES]);
                    return rig.hasPurged(lastIndex);
                });

        rig.losePower(rig.usual());

        assertAllNodesHaveTheAcknowledgedKeys();
    }

    private void writeKeys() {
        await("acknowledged writes").atMost(Nodes.TIMEOUT).until(() -> {
            writeKey();
            return acknowledged.size() == KEYS;
        });
    }

    private void writeKey() throws IOException, InterruptedException {
        String key = UUID.randomUUID().toString();
        if (rig.node(1).api().putText(WrittenKeys.path(key), key).status() == 201) {
            acknowledged.add(key);
        }
    }

    private void assertAllNodesHaveTheAcknowledgedKeys() {
        for (ChaosNode node : rig.usual()) {
            for (String key : acknowledged) {
                NodeApi.Answer answer = await("an answer of " + node.nodeId)
                        .atMost(ChaosCluster.REPAIR_TIMEOUT)
                        .failFast(
                                "data was lost, so the node refuses its volume",
                                () -> node.lastWords().contains("gm nodes replace"))
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> node.api().get(WrittenKeys.path(key)), one -> one.status() != 503);
                assertThat(answer.text()).as("data was lost on %s", node.nodeId).isEqualTo(key);
            }
        }
    }
}
