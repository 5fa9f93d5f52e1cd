package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.client.GroupWatch;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.WatchStream;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The leader is cut off from the other nodes, with half of the members on its side; clients reach all of them. */
@ExtendWith(StartedResources.class)
@Needs({"root", "iptables"})
class MinorityIT {
    private static final int MEMBERS = 200;
    private static final int OURS = 0;
    private static final int ITS = 1;

    /** The processes of node i are of the group of users with this number + i, by which their packets are known. */
    private static final int GROUP_ID = 54_300;

    private static final Map<String, Integer> POLICY = Map.of("intervalMillis", 2_000, "misses", 3, "seats", 1);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    /** A watch of the client library, which ends with the test class. */
    private record Library(GroupWatch watch) implements StartedResources.Part {
        @Override
        public void end() {
            watch.close();
        }

        @Override
        public String lastWords() {
            return "GroupWatch is at view " + watch.view().map(View::view);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Path java = directory.resolve("java-of-a-group");
        Files.writeString(java, """
                #!/bin/sh
                for argument; do case $argument in -Dgm.node-id=node-*) number=${argument#*=node-} ;; esac; done
                exec setpriv --regid $((%d + number)) --clear-groups %s "$@"
                """.formatted(GROUP_ID, NodeLaunch.currentJava()));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        cluster = ProcessCluster.ofJava(java, directory).startAll();
    }

    @Test
    void membersThatAMinorityAloneReachesAreFencedAndThenRemovedAndWatchersLeaveTheMinority() throws Exception {
        // given
        Group group = new Group(cluster, "halves").withPolicy(POLICY);
        Fleet fleet = Fleet.join(group, MEMBERS);
        long before = group.view().get("view").asLong();
        String minority = cluster.leader();
        List<String> majority = cluster.followers();
        Group ours = new Group(() -> majority.stream().map(cluster::api).toList(), group.name());
        NodeApi alone = cluster.api(minority);
        WatchStream watch = WatchStream.open(alone, group.path(), "");
        watch.awaitEvent("the view of today", event -> event.view() == before);
        List<URI> minorityFirst = Stream.concat(Stream.of(minority), majority.stream())
                .map(cluster::url)
                .toList();
        GroupWatch moving = GroupWatch.ofNodes(minorityFirst, group.namespace(), group.name());
        StartedResources.add(new Library(moving));
        moving.awaitView(ProcessCluster.TIMEOUT);
        GmRun.Running command = gmWatch(group, minorityFirst);

        // when
        List<PacketFilter> cut = cutOff(minority, majority, fleet.port(ITS));

        // then
        await("our half").atMost(ProcessCluster.TIMEOUT).until(() -> {
            saysNothingElseThan(before, alone.get(group.path()));
            return Group.incarnations(ours.view()).equals(fleet.at(OURS));
        });
        JsonNode after = ours.view();
        assertThat(fleet.leasesAt(ITS)).as("fenced before they were removed").isZero();
        assertThat(after.get("view").asLong() - before)
                .as("views: one or two for those whom the majority watched, as many for those whom it took over")
                .isBetween(1L, 4L);
        assertThat(alone.get(group.path()).status()).isEqualTo(503);
        // a write whose outcome is unknown may take effect after the partition, so it goes to a group of its own
        assertThat(alone.post(new Group(cluster, "other").members(), Group.joiner("late", "127.0.0.1:1", "tcp"))
                        .status())
                .isEqualTo(503);
        watch.awaitEnd();
        assertThat(watch.events()).allSatisfy(event -> assertThat(event.view()).isEqualTo(before));
        String reason = ours.awaitRemoval("m-1").get("reason").asText();
        assertThat(reason).isEqualTo("crashed");
        long newest = after.get("view").asLong();
        await("GroupWatch at another node")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> moving.view().orElseThrow().view() == newest);
        command.awaitOutput("\"view\":" + newest + ",");

        // when
        cut.forEach(PacketFilter::end);

        // then
        JsonNode healed = group.view();
        assertThat(Group.incarnations(healed)).containsExactlyInAnyOrderEntriesOf(fleet.at(OURS));
        assertThat(healed.get("view")).isEqualTo(after.get("view"));
        assertThat(fleet.leasesAt(OURS)).isEqualTo(MEMBERS / 2);
    }

    /** Starts {@code gm watch}, and waits for its first view. */
    private static GmRun.Running gmWatch(Group group, List<URI> nodes) throws IOException {
        String servers = nodes.stream().map(URI::toString).collect(Collectors.joining(","));
        GmRun.Running command =
                GmRun.start(directory, Map.of(), "watch", group.name(), "-o", "json", "--server", servers);
        command.awaitOutput("\n");
        return command;
    }

    /** Before a new view is agreed on, the old one is the truth; a node that can't know refuses. */
    private static void saysNothingElseThan(long view, Answer answer) throws IOException {
        if (answer.status() == 200) {
            assertThat(answer.json().get("view").asLong()).isEqualTo(view);
        } else {
            assertThat(answer.status()).isEqualTo(503);
        }
    }

    private static List<PacketFilter> cutOff(String minority, List<String> majority, int memberPort)
            throws IOException, InterruptedException {
        ClusterFile.Node node = cluster.place(minority);
        List<ClusterFile.Node> others = majority.stream().map(cluster::place).toList();
        int number = Integer.parseInt(minority.substring("node-".length()));
        List<PacketFilter> cut = new ArrayList<>();
        cut.add(PacketFilter.tcpTo(List.of(node.peerPort(), node.clientPort())));
        cut.add(PacketFilter.tcpOf(
                GROUP_ID + number,
                others.stream()
                        .flatMap(other -> Stream.of(other.peerPort(), other.clientPort()))
                        .toList()));
        for (ClusterFile.Node other : others) {
            String nodePort = String.valueOf(other.udpPort());
            cut.add(PacketFilter.udp("--sport", nodePort, "--dport", String.valueOf(memberPort)));
            cut.add(PacketFilter.udp("--sport", String.valueOf(memberPort), "--dport", nodePort));
        }
        return cut;
    }
}
