package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

@Tag("slow")
class DivisionStatusTest {
    @TempDir
    private Path directory;

    @Test
    void aLeaderHasAStatusWhileItStepsDown() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftServer.Division division = leader.division().orElseThrow();
            long nextTerm = division.getInfo().getCurrentTerm() + 1;

            raiseTerm(division, nextTerm);

            assertThatThrownBy(division.getInfo()::getRoleInfoProto).hasMessageContaining("currentTerm");
            assertThat(leader.status().state().term()).isEqualTo(nextTerm);
            assertThat(DivisionStatus.knownFollowers(division)).isEmpty();
        }
    }

    /** Does the first half of stepping down. The second half follows too fast for a test to get in between. */
    private static void raiseTerm(RaftServer.Division division, long term) {
        Method getState =
                ReflectionSupport.findMethod(division.getClass(), "getState").orElseThrow();
        Object state = Objects.requireNonNull(ReflectionSupport.invokeMethod(getState, division));
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(state.getClass(), "updateCurrentTerm", long.class)
                        .orElseThrow(),
                state,
                term);
    }
}
