package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Six agents with the default policy, at the two places of a rig that have no node. Four run a command while they lead,
 * and two run one for each shard. The exposed place has the leader, the next in line and one shard. The safe place has
 * the two idle members and the other shard.
 */
final class Workers {
    static final int EXPOSED_PLACE = 4;
    static final int SAFE_PLACE = 5;

    private static final String LEADER = "leader";
    private static final int SHARDS = 2;

    private record Member(String id, int place, Group group, List<String> options) {}

    final Group leaders;
    private final Group shards;
    private final ChaosCluster rig;
    private final Path directory;
    private final List<Member> members;
    private final Map<Member, AgentProcess> agents = new LinkedHashMap<>();
    private final Map<String, Journal> journals = new LinkedHashMap<>();

    Workers(ChaosCluster rig, Path directory) throws IOException, InterruptedException {
        this.rig = rig;
        this.directory = directory;
        leaders = new Group(rig, "leaders");
        shards = new Group(rig, "shards");
        Journal lead = Journal.create(directory.resolve("lead"));
        journals.put("lead", lead);
        for (int shard = 0; shard < SHARDS; shard++) {
            journals.put("shard " + shard, Journal.create(directory.resolve("shard-" + shard)));
        }
        assertThat(rig.node(1)
                        .api()
                        .put(shards.path() + "/shards", Map.of("count", SHARDS))
                        .status())
                .isEqualTo(200);
        List<String> perShard =
                new ArrayList<>(List.of("--per-shard", "--", "sh", "-c", "exec \"$0\" \"$1$GM_SHARD\""));
        perShard.addAll(new Journal(directory.resolve("shard-")).writer("plain"));
        members = List.of(
                new Member(LEADER, EXPOSED_PLACE, leaders, whileLeader(lead, 2)),
                new Member("next", EXPOSED_PLACE, leaders, whileLeader(lead, 1)),
                new Member("idle-1", SAFE_PLACE, leaders, whileLeader(lead, 0)),
                new Member("idle-2", SAFE_PLACE, leaders, whileLeader(lead, 0)),
                new Member("owner-1", EXPOSED_PLACE, shards, perShard),
                new Member("owner-2", SAFE_PLACE, shards, perShard));
    }

    private static List<String> whileLeader(Journal journal, int priority) {
        List<String> options = new ArrayList<>(List.of("--priority", String.valueOf(priority), "--while-leader", "--"));
        options.addAll(journal.writer("plain"));
        return options;
    }

    /** Starts the agents that don't run, and waits until each member has its role. */
    void restoreRoles() throws IOException {
        for (Member member : members) {
            if (!agents.containsKey(member) || !agent(member).isAlive()) {
                agents.put(
                        member,
                        AgentProcess.behind(
                                rig.network.at(member.place, rig.hosts().clientPrefix()),
                                directory,
                                NamedHosts.servers(rig.usual()),
                                member.group.name(),
                                member.id,
                                member.options.toArray(String[]::new)));
                agent(member).incarnation();
            }
        }
        await("each member has its role")
                .pollInterval(Duration.ofMillis(500))
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .untilAsserted(() -> {
                    NodeApi node = rig.node(1).api();
                    if (!node.get(leaders.path()).json().path("leader").asText().equals(LEADER)) {
                        node.post(leaders.path() + "/leaders", Map.of("memberId", LEADER));
                    }
                    for (Member member : members) {
                        assertHasRole(member);
                    }
                });
    }

    private void assertHasRole(Member member) throws IOException, InterruptedException {
        AgentProcess agent = agent(member);
        assertThat(rig.node(1).api().get(member.group.path()).json().findValuesAsText("memberId"))
                .contains(member.id);
        if (member.id.startsWith("idle")) {
            assertThat(rig.links.connectionsOf(member.place, agent.pid()))
                    .as("connections of %s", member.id)
                    .isEmpty();
        } else if (member.id.equals(LEADER) || member.group.equals(shards)) {
            List<ProcessHandle> writers = journals.values().stream()
                    .flatMap(journal -> journal.currentWriter().stream())
                    .toList();
            assertThat(ProcessHandle.of(agent.pid()).orElseThrow().descendants().filter(writers::contains))
                    .as("commands of %s", member.id)
                    .hasSize(1);
        }
    }

    private AgentProcess agent(Member member) {
        return Objects.requireNonNull(agents.get(member));
    }

    List<AgentProcess> at(int place) {
        return members.stream()
                .filter(member -> member.place == place)
                .map(this::agent)
                .toList();
    }

    void sample(GapRecorder gaps) {
        journals.forEach(
                (work, journal) -> gaps.sample(work, journal.currentWriter().isPresent()));
    }

    /** Counts the commands that have ever begun beside another. */
    int overlaps() throws IOException {
        int overlaps = 0;
        for (Journal journal : journals.values()) {
            overlaps += journal.crowdedRuns().size();
        }
        return overlaps;
    }
}
