import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JointConsensusTest {
    @Test
    void onlyOneSideOfAPartitionCommits(@TempDir Path directory) throws Exception {
        try (Servers servers = new Servers(directory)) {
            for (String id : new String[] {"a", "b", "c"}) {
                servers.start(id, "abc", 1);
            }
            servers.start("d", "", 1);
            servers.start("e", "", 1);
            assertTrue(Servers.eventually(() -> servers.leads("a")));
            assertTrue(servers.write("a", "first"));
            long term = servers.get("a").getInfo().getCurrentTerm();

            // b and c get no entries from the joint configuration on, but they still vote
            AtomicBoolean isJoint = new AtomicBoolean();
            servers.network = (from, to, append) -> {
                if (append != null && hasJointConfiguration(append)) {
                    isJoint.set(true);
                }
                return from.equals("a") && !(append != null && isJoint.get() && "bc".contains(to));
            };
            servers.get("a")
                    .getRaftServer()
                    .setConfigurationAsync(new SetConfigurationRequest(
                            ClientId.randomId(), servers.get("a").getId(), servers.group, 1, servers.peers("abcde")));
            // without the old majority, a steps down, and is then elected again
            assertTrue(Servers.eventually(() -> servers.get("a").getInfo().isLeader()
                    && servers.get("a").getInfo().getCurrentTerm() > term));

            servers.network = (from, to, append) -> "bc".contains(from) == "bc".contains(to);
            assertTrue(Servers.eventually(() -> servers.leads("b") || servers.leads("c")));
            assertTrue(servers.write(servers.leads("b") ? "b" : "c", "left"));

            assertFalse(servers.write("a", "right"), "both sides have committed a write");
        }
    }

    private static boolean hasJointConfiguration(AppendEntriesRequestProto append) {
        return append.getEntriesList().stream()
                .anyMatch(entry -> entry.getConfigurationEntry().getOldPeersCount() > 0);
    }
}
