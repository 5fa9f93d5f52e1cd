package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is written to a file, and another one begins from it: with its values, and only its kept members. */
@ExtendWith(StartedResources.class)
class BackupIT {
    private static final long EPOCH_1 = 1L << 40;
    private static final String KEY = "/v1/namespaces/default/kv/kept";

    @TempDir
    static Path directory;

    private static Path backup;
    private static String admin;
    private static Map<String, Long> before;

    /** Where the members with {@code keep} answer. */
    private static Listener site;

    @BeforeAll
    static void backUp() throws Exception {
        ProcessCluster cluster =
                ProcessCluster.create(directory.resolve("cluster")).startAll();
        Group group = new Group(cluster, "kept").withPolicy(Group.SLOW_HEARTBEATS);
        for (int i = 0; i < 3; i++) {
            group.join(cluster.apis().get(i), "m-" + i, "127.0.0.1:9", "tcp");
        }
        before = Group.incarnations(group.view());
        site = new Listener();
        Group sites = new Group(cluster, "sites");
        NodeApi node = cluster.apis().getFirst();
        for (String memberId : List.of("changed", "plain")) {
            Map<String, Object> joiner = Group.joiner(memberId, site.address(), "tcp");
            joiner.putAll(Map.of("keep", true, "metadata", Map.of("v", "1")));
            assertThat(node.post(sites.members(), joiner).status()).isEqualTo(201);
        }
        Map<String, Object> change = Map.of("drained", true, "metadata", Map.of("v", "2"));
        assertThat(node.post(sites.member("changed"), change).status()).isEqualTo(200);
        done("limits", "default", "--key-bytes", "1Mi", "--server", cluster.urls());
        // acknowledged by one node, and asked for at another at once
        assertThat(cluster.api(cluster.leader()).putText(KEY, "through it all").status())
                .isLessThan(300);
        admin = "127.0.0.1:" + cluster.place(cluster.followers().getFirst()).adminPort();
        backup = directory.resolve("cluster.gmbackup");
        String said = done("backup", backup.toString(), "--admin", admin);
        // the entries of kept members are not the user's keys
        assertThat(said).contains(": cluster local (", "2 groups, 5 members, 1 key,");
        cluster.killAll();
    }

    @AfterAll
    static void closeSite() throws IOException {
        site.close();
    }

    private static String done(String... arguments) throws IOException, InterruptedException {
        GmRun run = GmRun.of(directory, Map.of(), arguments);
        assertThat(run.status()).as("%s", run).isZero();
        return run.out();
    }

    private static String refused(int status, String... arguments) throws IOException, InterruptedException {
        GmRun run = GmRun.of(directory, Map.of(), arguments);
        assertThat(run.status()).as("%s", run).isEqualTo(status);
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines()).hasSize(1);
        return run.err();
    }

    private static String[] restore(Path file, Path to) {
        String base = String.valueOf(FreePorts.clusterBase());
        return new String[] {"restore", file.toString(), "--data", to.toString(), "--base-port", base};
    }

    @Test
    void theFileIsPrivateToItsOwnerAndIsNotReplacedUnasked() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
        assertThat(refused(4, "backup", backup.toString(), "--admin", admin)).contains("exists", "--force");
        assertThat(done("backup", "--verify", backup.toString())).contains("is intact: cluster local (");
        // a restored cluster may have got the ports of the one that was killed
        String nobody = "127.0.0.1:" + FreePorts.next();
        assertThat(refused(5, "backup", directory.resolve("none").toString(), "--admin", nobody))
                .contains("no node answers at http://" + nobody);
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .doesNotContain("none")
                    .noneMatch(name -> name.endsWith(".part"));
        }
    }

    @Test
    void aNewClusterHasTheValuesAndOnlyTheKeptMembers() throws Exception {
        Path to = directory.resolve("restored");
        assertThat(done(restore(backup, to))).contains("3 nodes, recovery epoch ", "gm up --data " + to);

        ProcessCluster cluster = ProcessCluster.open(to).startAll();

        Group group = new Group(cluster, "kept");
        JsonNode view = group.view();
        assertThat(view.get("members")).isEmpty();
        assertThat(view.get("view").asLong()).isGreaterThan(EPOCH_1);
        JsonNode removal = group.awaitRemoval("m-1");
        assertThat(removal.get("reason").asText()).isEqualTo("evicted");
        assertThat(removal.get("incarnation").asLong()).isEqualTo(before.get("m-1"));
        assertThat(done("explain", "kept", "m-1", "--server", cluster.urls()))
                .contains("the cluster was restored from a backup");
        for (NodeApi node : cluster.apis()) {
            assertThat(node.get(KEY).text()).isEqualTo("through it all");
            assertThat(node.get(group.path() + "/policy")
                            .json()
                            .get("intervalMillis")
                            .asInt())
                    .isEqualTo(60_000);
        }
        assertThat(group.join(cluster.apis().getFirst(), "m-1", "127.0.0.1:9", "tcp"))
                .isGreaterThan(EPOCH_1);
        Map<String, Object> withLease = Group.joiner("agent", "127.0.0.1:9", "udp");
        withLease.put("instance", UUID.randomUUID().toString());
        Answer tooEarly = cluster.apis().getFirst().post(group.members(), withLease);
        assertThat(tooEarly.status())
                .as("the old cluster's leases last for minutes")
                .isEqualTo(503);
        assertThat(tooEarly.text()).contains("may still hold leases");
        assertKeptMembersRejoinWithTheirChanges(new Group(cluster, "sites"));

        cluster.killAll();
        cluster.startAll();

        assertThat(done("namespaces", "--server", cluster.urls())).containsPattern("default +\\d+/1Mi ");
        assertThat(group.view().get("members")).hasSize(1);
        assertThat(cluster.apis().getLast().get(KEY).text()).isEqualTo("through it all");
        for (String nodeId : cluster.nodeIds()) {
            assertThat(cluster.data(nodeId).resolve("restore.gmbackup")).doesNotExist();
        }
    }

    private static void assertKeptMembersRejoinWithTheirChanges(Group sites) {
        JsonNode view =
                sites.awaitView("both kept members", one -> one.path("members").size() == 2);
        assertThat(view.path("leader").asText()).isEqualTo("plain");
        for (JsonNode member : view.path("members")) {
            boolean changed = member.path("memberId").asText().equals("changed");
            assertThat(member.path("incarnation").asLong()).isGreaterThan(EPOCH_1);
            assertThat(member.path("drained").asBoolean()).isEqualTo(changed);
            assertThat(member.at("/metadata/v").asText()).isEqualTo(changed ? "2" : "1");
        }
    }

    @Test
    void anIncompleteBackupCreatesNoCluster() throws Exception {
        Path to = directory.resolve("never");
        Path damaged = directory.resolve("damaged");
        Files.copy(backup, damaged);
        RaftFiles.flipBit(damaged, Files.size(damaged) - 20);
        Path cut = directory.resolve("cut");
        Files.copy(backup, cut);
        RaftFiles.cutTail(cut, 100);
        Path foreign = Files.writeString(directory.resolve("foreign"), "something else\n");
        Path newer = Files.writeString(directory.resolve("newer"), "gm-backup 2\n");

        assertThat(refused(1, restore(damaged, to))).contains("is damaged", "checksum");
        assertThat(refused(1, restore(cut, to))).contains("is truncated");
        assertThat(refused(1, restore(foreign, to))).contains("is not a backup");
        assertThat(refused(1, restore(newer, to))).contains("has the format 'gm-backup 2'");
        assertThat(refused(3, restore(directory.resolve("nowhere"), to))).contains("does not exist");
        assertThat(to).doesNotExist();
        assertThat(refused(4, restore(backup, directory.resolve("cluster")))).contains("is not empty");
        assertThat(refused(2, "restore", backup.toString(), "--data", to.toString(), "--recovery-epoch", "0"))
                .contains("must be 1 to 8191");
    }

    /** The others have the same from the same file; this one must not begin with anything else. */
    @Test
    void aNodeWhoseCopyIsDamagedDoesNotBegin() throws Exception {
        Path to = directory.resolve("one-damaged");
        done(restore(backup, to));
        ProcessCluster cluster = ProcessCluster.open(to);
        Path copy = cluster.data("node-3").resolve("restore.gmbackup");
        RaftFiles.flipBit(copy, Files.size(copy) - 20);

        for (String nodeId : cluster.nodeIds()) {
            cluster.start(nodeId);
        }

        assertThat(cluster.exitStatus("node-3")).isEqualTo(4);
        assertThat(cluster.lastWord("node-3")).contains("restore.gmbackup", "is damaged");
        for (String nodeId : new String[] {"node-1", "node-2"}) {
            await(nodeId + " is ready").atMost(ProcessCluster.TIMEOUT).until(() -> cluster.isReady(nodeId));
            assertThat(cluster.api(nodeId).get(KEY).text()).isEqualTo("through it all");
        }
    }
}
