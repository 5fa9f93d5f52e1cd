package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.client.Shards;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** People choose where the work runs, with real agents and commands. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StartedResources.class)
@Needs("cc")
@Tag("long")
class ChoosingIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;
    private static AgentProcess preferred;
    private static AgentProcess passedOver;

    @BeforeAll
    static void startClusterAndRestartAPreferredLeader() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();

        // for the last test: a member preempts only after it has stood by for 30 s, and the other tests run meanwhile
        Group group = new Group(cluster, "ranked").withPolicy(Group.SLOW_HEARTBEATS);
        assertThat(gm("policy", "ranked", "--preempt").out()).contains("takes the lead back");
        AgentProcess a = join("ranked", "a", "--while-leader", "--priority", "9");
        passedOver = join("ranked", "b", "--while-leader");
        AgentProcess c = join("ranked", "c", "--while-leader", "--priority", "5");
        group.awaitView("b is passed over", view -> view.get("members").get(1).has("leadOrder"));

        a.terminate();
        awaitWork(c);
        preferred = join("ranked", "a", "--while-leader", "--priority", "9");
    }

    private static GmRun gm(String... arguments) throws IOException, InterruptedException {
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
    }

    /** Its command fails if another copy has the lock. */
    private static AgentProcess join(String group, String id, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--", "sh", "-c"));
        arguments.add("exec flock -n " + directory.resolve(group) + "$GM_SHARD sh -c 'echo works; exec sleep 600'");
        AgentProcess agent = AgentProcess.join(directory, cluster.urls(), group, id, arguments.toArray(String[]::new));
        agent.incarnation();
        return agent;
    }

    private static void awaitWork(AgentProcess agent) {
        agent.awaitOutput("works");
    }

    @Test
    void theLeadMovesToTheNamedMember() throws Exception {
        new Group(cluster, "named").withPolicy(Group.SLOW_HEARTBEATS);
        AgentProcess a = join("named", "a", "--while-leader");
        AgentProcess b = join("named", "b", "--while-leader");
        AgentProcess c = join("named", "c", "--while-leader");
        awaitWork(a);

        assertThat(gm("lead", "named", "c").out()).isEqualTo("c leads named with token " + c.incarnation() + "\n");

        awaitWork(c);
        a.awaitOutput("stopped named/a");
        assertThat(b.linesWith("leading")).isEmpty();
        assertThat(gm("history", "named", "--leaders").out()).contains("handed over the lead on request");
        assertThat(gm("drain", "named", "c", "--wait").out())
                .isEqualTo("c is drained: it neither leads nor owns a shard\n");
        c.awaitOutput("not-leading named/c");
        GmRun refused = gm("lead", "named", "c");
        assertThat(refused.status()).isEqualTo(4);
        assertThat(refused.err()).contains("can't lead now: it is drained");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theBestMemberIsNextAndTakesTheLeadBackIfThePolicySaysSo() throws Exception {
        await().atMost(ProcessCluster.TIMEOUT.multipliedBy(2))
                .until(() -> !preferred.linesWith("works").isEmpty());
        assertThat(passedOver.linesWith("leading")).isEmpty();
    }

    @Test
    void twoOfThreeMembersAreActiveAndADrainWaitsForTheSpareOne() throws Exception {
        new Group(cluster, "active").withPolicy(Group.SLOW_HEARTBEATS);
        gm("shards", "active", "--count", "2");
        awaitWork(join("active", "a", "--per-shard", "--max-shards", "1"));
        awaitWork(join("active", "b", "--per-shard", "--max-shards", "1"));

        GmRun stuck = gm("drain", "active", "a", "--wait", "--max-wait", "1s");
        assertThat(stuck.status()).isOne();
        assertThat(stuck.err()).contains("a still ");

        AgentProcess spare = join("active", "c", "--per-shard", "--max-shards", "1");
        assertThat(gm("drain", "active", "a", "--wait").status()).isZero();
        awaitWork(spare);
        assertThat(gm("shards", "active").out()).containsPattern("b +\\S+ +1 ").containsPattern("c +\\S+ +1 ");
    }

    @Test
    void theNextCopyStartsWithoutTheLeaseIfAnAgentIsKilled() throws Exception {
        Group group = new Group(cluster, "killed").withPolicy(Group.SLOW_HEARTBEATS);
        AgentProcess a = join("killed", "a", "--while-leader");
        AgentProcess standby = join("killed", "b", "--while-leader");
        AgentProcess c = join("killed", "c", "--while-leader");
        awaitWork(a);

        standby.signal(Signal.KILL);
        a.signal(Signal.KILL);

        awaitWork(c);
        assertThat(group.awaitRemoval("a").path("reason").asText()).isEqualTo("crashed");
        assertThat(gm("explain", "killed", "a").out()).contains("its agent was killed");
    }

    @Test
    void aKilledAgentStaysIfItsStopCommandFailsUntilAPersonDeclaresItDead() throws Exception {
        Group group = new Group(cluster, "declared").withPolicy(Map.of("intervalMillis", 5_000, "misses", 10));
        AgentProcess a = join("declared", "a", "--while-leader", "--stop-command", "false");
        AgentProcess b = join("declared", "b", "--while-leader");
        awaitWork(a);
        assertThat(gm("declare-dead", "declared", "a", "--yes").err())
                .contains("a is not missing heartbeats, so it stays");

        a.signal(Signal.KILL);
        await().atMost(ProcessCluster.TIMEOUT)
                .until(() -> gm("members", "declared").out(), out -> out.contains("silent"));

        assertThat(gm("declare-dead", "declared", "a").err())
                .contains("two copies run", "not confirmed: nothing was changed");
        assertThat(gm("declare-dead", "declared", "a", "--yes").out()).endsWith("is removed from default/declared\n");
        awaitWork(b);
        assertThat(group.awaitRemoval("a").at("/probes/0/path").asText()).isEqualTo("person");
    }

    @Test
    void aMemberThatHasJustComeBackIsNotDeclaredDead() throws Exception {
        new Group(cluster, "back").withPolicy(Map.of("intervalMillis", 5_000, "misses", 10));
        AgentProcess a = join("back", "a", "--while-leader");
        awaitWork(a);
        a.signal(Signal.STOP);
        await().atMost(ProcessCluster.TIMEOUT).until(() -> gm("members", "back").out(), out -> out.contains("silent"));

        a.signal(Signal.CONT);

        assertThat(gm("declare-dead", "back", "a", "--yes").err()).contains("so it stays");
    }

    @Test
    void aDrainOutlastsAnEvictionAndAKeptOneARestart() throws Exception {
        Group group = new Group(cluster, "lasting").withPolicy(Group.QUICK);
        AgentProcess a = join("lasting", "a", "--while-leader");
        awaitWork(a);
        long first = a.incarnation();
        gm("drain", "lasting", "a", "--wait");

        gm("leave", "lasting", "a");
        a.incarnationAfter(first);

        assertThat(group.view().at("/members/0/drained").asBoolean()).isTrue();
        a.terminate();
        a.exitStatus();
        assertThat(gm("drain", "lasting", "a", "--keep").out())
                .isEqualTo("a is not in default/lasting now. When it joins, it is drained\n");

        AgentProcess again = join("lasting", "a", "--while-leader");

        GmRun members = gm("members", "lasting");
        assertThat(members.err()).contains("nobody leads", "drained until gm drain --undo: a\n");
        gm("drain", "lasting", "a", "--undo");
        awaitWork(again);
    }

    @Test
    void aJavaApplicationTakesNoMoreShardsThanItAsksFor() throws Exception {
        new Group(cluster, "few").withPolicy(Group.SLOW_HEARTBEATS);
        gm("shards", "few", "--count", "4");
        String api = "127.0.0.1:" + FreePorts.next();
        AgentProcess.join(directory, cluster.urls(), "few", "a", "--listen", api)
                .incarnation();
        Set<Integer> started = ConcurrentHashMap.newKeySet();

        try (Shards _ = Shards.of(URI.create("http://" + api), 1, new Shards.Handler() {
            @Override
            public void start(int shard, long token) {
                started.add(shard);
            }

            @Override
            public void stop(int shard) {}
        })) {
            await().atMost(ProcessCluster.TIMEOUT).until(() -> !started.isEmpty());

            assertThat(gm("shards", "few").out()).containsPattern("a +\\S+ +1 ");
            assertThat(started).hasSize(1);
        }
    }
}
