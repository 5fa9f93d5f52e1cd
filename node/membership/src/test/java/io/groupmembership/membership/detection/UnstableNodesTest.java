package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.NodeRecord;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnstableNodesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeRecord A = new NodeRecord(0, "a", "", "", "", true, 1, 0, 1, -1);
    private static final NodeRecord B = new NodeRecord(1, "b", "", "", "", true, 1, 0, 1, -1);
    private static final Set<String> BOTH = Set.of("a", "b");

    private final UnstableNodes nodes = new UnstableNodes();

    private List<String> at(long seconds, NodeRecord b, Set<String> configured) {
        return nodes.observe(List.of(A, b), configured, seconds * SECOND);
    }

    @Test
    void aNodeSettlesSixSecondsAfterItsReturn() {
        assertThat(at(0, B, BOTH)).containsExactly("a", "b");
        assertThat(at(6, B.withMembers(9), BOTH)).isEmpty();
        assertThat(at(7, B.down(5), BOTH)).containsExactly("b");
        assertThat(at(60, B.down(5), BOTH)).containsExactly("b");
        assertThat(at(61, B.withBootId(2), BOTH)).containsExactly("b");
        assertThat(at(66, B.withBootId(2), BOTH)).containsExactly("b");
        assertThat(at(67, B.withBootId(2), BOTH)).isEmpty();
    }

    @Test
    void aRemovedNodeSettlesSixSecondsAfterItIsDeclaredDown() {
        at(0, B, BOTH);

        assertThat(at(10, B, Set.of("a"))).containsExactly("b");
        assertThat(at(12, B.down(5), Set.of("a"))).containsExactly("b");
        assertThat(at(18, B.down(5), Set.of("a"))).isEmpty();
    }
}
