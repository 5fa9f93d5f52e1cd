package io.groupmembership.sidecar.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NodeListTest {
    private static final List<ServerUrl> THREE = ServerUrls.parseEach("n:1,proxy:2/a,proxy:2/b", false);

    @Test
    void theAgentsOfANodeThatDiesSpreadOverTheOthers() {
        Map<ServerUrl, Integer> first = new HashMap<>();
        Map<ServerUrl, Integer> afterTheFirstNodeDied = new HashMap<>();
        Random random = new Random(1);
        for (int agent = 0; agent < 3_000; agent++) {
            NodeList nodes = new NodeList(THREE, NodeTransport.PLAIN, random);
            first.merge(nodes.current(), 1, Integer::sum);
            nodes.onFailure(THREE.getFirst());
            afterTheFirstNodeDied.merge(nodes.current(), 1, Integer::sum);
        }
        assertThat(first.values()).hasSize(3).allMatch(count -> count > 900 && count < 1_100);
        assertThat(afterTheFirstNodeDied)
                .containsOnlyKeys(THREE.get(1), THREE.get(2))
                .allSatisfy((node, count) -> assertThat(count).isBetween(1_400, 1_600));
    }

    @Test
    void aFailureThatWasReportedBeforeMovesNothing() {
        NodeList nodes = new NodeList(THREE, NodeTransport.PLAIN, new Random(1));
        ServerUrl failed = nodes.current();
        nodes.onFailure(failed);
        ServerUrl next = nodes.current();
        nodes.onFailure(failed);
        assertThat(nodes.current()).isEqualTo(next);
        assertThat(nodes.currentFirst()).startsWith(next).containsExactlyInAnyOrderElementsOf(THREE);
    }

    @Test
    void theOnlyNodeIsAskedAgain() {
        NodeList nodes = new NodeList(THREE.subList(0, 1), NodeTransport.PLAIN, new Random(1));
        nodes.onFailure(THREE.getFirst());
        assertThat(nodes.current()).isEqualTo(THREE.getFirst());
    }
}
