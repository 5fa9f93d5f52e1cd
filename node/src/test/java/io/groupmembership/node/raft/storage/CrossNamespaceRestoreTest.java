package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrossNamespaceRestoreTest {
    private static RaftState.Peer at(String host) {
        return NodePorts.ofBase(7700).peer("demo-0.6a0f7f0e-3c1d-4f0a-8a30-0d6f8f1b2c3d", host);
    }

    @ParameterizedTest
    @CsvSource({
        "demo-0.demo-nodes.shop.svc, demo-0.demo-nodes.staging.svc, shop",
        "demo-0.demo-nodes.shop.svc, demo-0.other-nodes.shop.svc,",
        "demo-0.demo-nodes.shop.svc, 10.0.0.1,",
        "10.0.0.1, demo-0.demo-nodes.shop.svc,"
    })
    void onlyAMoveBetweenNamespacesIsACopy(String before, String now, @Nullable String origin) {
        assertThat(CrossNamespaceRestore.originalNamespace(at(before), at(now))).isEqualTo(Optional.ofNullable(origin));
    }
}
