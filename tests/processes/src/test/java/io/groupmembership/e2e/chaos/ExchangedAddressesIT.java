package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes restart at each other's addresses while DNS is stale, so a node that calls a peer reaches itself. As on
 * Kubernetes, TLS does not notice that.
 */
@ExtendWith(StartedResources.class)
@Isolated
@Tag("long")
@Needs({"root", "ip", "iptables", "cc"})
class ExchangedAddressesIT {
    private static final String KEY = "/v1/namespaces/default/kv/key";

    @TempDir
    static Path directory;

    private ChaosCluster rig;

    /** Each test has its own cluster, because the damage would last as long as a node's process. */
    @BeforeEach
    void start() throws Exception {
        rig = ChaosCluster.startWithNames(
                Files.createTempDirectory(directory, "rig"),
                ChaosNode.smallWithDefaultSettings().with("-Dgm.election-timeout=1500ms"));
    }

    @AfterEach
    void end() {
        rig.end();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aLeaderIsElectedAfterAllNodesHaveExchangedAddresses(int size) throws Exception {
        List<ChaosNode> nodes = rig.growTo(size);

        rig.exchangeAddresses(nodes);

        RaftStates.awaitAgreement(nodes);
        nodes.forEach(ExchangedAddressesIT::awaitWrite);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aLeaderAtTheFormerAddressOfAPeerServesNoReadInAMinority(int size) throws Exception {
        // given
        List<ChaosNode> nodes = rig.growTo(size);
        ChaosNode moved = nodes.getFirst();
        rig.exchangeAddresses(nodes.subList(0, 2));
        nodes.forEach(ExchangedAddressesIT::awaitWrite);
        await("the node leads").ignoreExceptions().until(() -> {
            ChaosNode leader = rig.leader().orElseThrow();
            Configuration.transfer(leader, moved);
            return leader == moved;
        });
        await("its reads no longer go through the log, as they do after an election")
                .until(() -> {
                    List<String> before = batches(moved);
                    return moved.api().get(KEY).status() == 200
                            && batches(moved).equals(before);
                });
        List<ChaosNode> majority = nodes.subList(1, size / 2 + 2);
        for (ChaosNode companion : nodes.subList(size / 2 + 2, size)) {
            cutOff(companion, majority);
        }

        // when: it lacks one node for a majority, and has three seconds until it steps down
        cutOff(moved, majority);
        NodeApi.Answer read = moved.api().get(KEY);

        // then
        assertThat(read.status()).as("%s", read).isEqualTo(503);
    }

    private static List<String> batches(ChaosNode node) throws IOException, InterruptedException {
        return node.api()
                .get("/q/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("gm_commit_batches_total"))
                .toList();
    }

    private void cutOff(ChaosNode node, List<ChaosNode> peers) throws IOException, InterruptedException {
        for (ChaosNode peer : peers) {
            rig.network.part(node.place, peer.place);
        }
    }

    private static void awaitWrite(ChaosNode node) {
        await("a write at " + node.nodeId)
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> node.api().putText(KEY, "value").status() < 300);
    }
}
