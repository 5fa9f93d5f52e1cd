package io.groupmembership.operator.cluster.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.RaftState;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterNamesTest {
    private static RaftState stateOf(String namespace, String nodeId) {
        return RaftState.withoutServer(
                "",
                null,
                0,
                nodeId,
                new ClusterNames(namespace, "demo").peer(nodeId + "." + UUID.randomUUID()),
                "unformed");
    }

    @Test
    void anotherNodeAtAPodsAddressIsNotTakenForThatPod() {
        ClusterNames names = new ClusterNames("shop", "demo");

        assertThat(names.isStateOf("demo-0", stateOf("shop", "demo-0"))).isTrue();
        assertThat(names.isStateOf("demo-0", stateOf("shop", "demo-1"))).isFalse();
        assertThat(names.isStateOf("demo-0", stateOf("bank", "demo-0"))).isFalse();
    }
}
