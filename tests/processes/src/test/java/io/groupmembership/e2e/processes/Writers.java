package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** The agents of one group, whose commands write to one {@link Journal}. */
final class Writers implements StartedResources.Part {
    /** Plus a member's port: the group id of its processes, by which a packet filter knows them. */
    private static final int GROUP_IDS = 30_000;

    private final ProcessCluster cluster;
    private final Group group;
    private final Path directory;
    private final Journal journal;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final List<PacketFilter> filters = new CopyOnWriteArrayList<>();

    record Member(AgentProcess agent, NodeApi api, int heartbeatPort) {}

    /** One run of a member's command. */
    record Run(Member member, long token) {
        AgentProcess agent() {
            return member.agent;
        }
    }

    private Writers(ProcessCluster cluster, Group group, Path directory) throws IOException {
        this.cluster = cluster;
        this.group = group;
        this.directory = directory;
        this.journal = Journal.create(directory.resolve(group.name() + ".journal"));
    }

    /** Starts no agent yet. */
    static Writers of(ProcessCluster cluster, Group group, Path directory) throws IOException {
        return StartedResources.add(new Writers(cluster, group, directory));
    }

    Group group() {
        return group;
    }

    Journal journal() {
        return journal;
    }

    /** Starts an agent with {@code --while-leader} and this kind of writer, and returns at once. */
    Member join(String id, String kind, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--while-leader", "--"));
        arguments.addAll(journal.writer(kind));
        return join(id, arguments);
    }

    /** Starts an agent with any options and command, and returns at once. */
    Member join(String id, List<String> more) throws IOException {
        int heartbeatPort = FreePorts.next();
        String api = "127.0.0.1:" + FreePorts.next();
        List<String> arguments =
                new ArrayList<>(List.of("--heartbeat-address", "127.0.0.1:" + heartbeatPort, "--listen", api));
        arguments.addAll(more);
        AgentProcess agent = AgentProcess.behind(
                List.of("setpriv", "--regid", String.valueOf(GROUP_IDS + heartbeatPort), "--clear-groups"),
                directory,
                cluster.urls(),
                group.name(),
                id,
                arguments.toArray(String[]::new));
        Member member = new Member(agent, new NodeApi(URI.create("http://" + api)), heartbeatPort);
        members.add(member);
        return member;
    }

    void awaitMembers() {
        members.forEach(member -> member.agent.incarnation());
    }

    /** Waits for a run with a larger token, in which so many processes write. */
    Run awaitRun(long afterToken, int processes) throws IOException {
        long token = await("a writer after token " + afterToken)
                .atMost(Nodes.TIMEOUT)
                .until(
                        () -> journal.tokens().stream().reduce(0L, Math::max),
                        latest -> latest > afterToken && processesOf(latest) >= processes);
        return await("an agent that announces token " + token)
                .atMost(Nodes.TIMEOUT)
                .until(
                        () -> members.stream()
                                .filter(member -> member.agent.hasAnnounced(token))
                                .findFirst(),
                        Optional::isPresent)
                .map(member -> new Run(member, token))
                .orElseThrow();
    }

    private int processesOf(long token) {
        try {
            return journal.pids(token).size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the next run has begun and this one has ended, and checks that they never overlapped. */
    Run awaitSuccessor(Run run) throws IOException {
        Run next = awaitRun(run.token, 1);
        await("the next writer has tried its lock")
                .atMost(Nodes.TIMEOUT)
                .until(() -> journal.lines().stream()
                                .filter(line -> line.token() >= next.token)
                                .count()
                        > 1);
        assertThat(journal.crowdedRuns()).as("runs that began beside another").isEmpty();
        assertThat(journal.alive(run.token)).as("processes of the old run").isEmpty();
        assertThat(journal.lateLines()).as("lines after the next writer's").isEmpty();
        return next;
    }

    // ---- faults

    /** The process that the agent has started. */
    long commandOf(Run run) throws IOException {
        return journal.pids(run.token).getFirst();
    }

    /** The agent and all below it, as on a machine that fails as a whole. */
    List<Long> everythingOf(Run run) {
        List<Long> pids = new ArrayList<>(List.of(run.agent().pid()));
        ProcessHandle.of(run.agent().pid()).orElseThrow().descendants().forEach(one -> pids.add(one.pid()));
        return pids;
    }

    /** Returns the paused processes. Some may have started others just before their signal, so it looks again. */
    List<Long> pauseEverythingOf(Run run) throws InterruptedException {
        List<Long> paused = List.of();
        for (List<Long> all = everythingOf(run); !paused.containsAll(all); all = everythingOf(run)) {
            Signal.STOP.to(all);
            paused = all;
        }
        return paused;
    }

    void cutOff(Member member) throws IOException, InterruptedException {
        List<Integer> nodes = cluster.nodeIds().stream()
                .map(node -> cluster.url(node).getPort())
                .toList();
        filters.add(PacketFilter.udp("--dport", String.valueOf(member.heartbeatPort)));
        filters.add(PacketFilter.tcpTo(List.of(member.heartbeatPort)));
        filters.add(PacketFilter.tcpOf(GROUP_IDS + member.heartbeatPort, nodes));
    }

    void reconnect() {
        filters.forEach(PacketFilter::end);
    }

    void drain(Member member) throws IOException, InterruptedException {
        NodeApi.Answer answer =
                cluster.apis().getFirst().post(group.member(member.agent.id()), Map.of("drained", true));
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    }

    void drainAllBut(Member spared) throws IOException, InterruptedException {
        for (Member member : members) {
            if (!member.equals(spared)) {
                drain(member);
            }
        }
    }

    @Override
    public void end() {
        members.forEach(member -> member.agent.kill());
        reconnect();
        try {
            for (long token : journal.tokens()) {
                journal.alive(token).forEach(ProcessHandle::destroyForcibly);
            }
        } catch (IOException _) {
            // the journal is deleted, and that ends its writers
        }
    }

    /** What all its agents printed last. */
    String outputs() {
        return members.stream().map(member -> member.agent.lastWords()).collect(Collectors.joining("\n"));
    }

    @Override
    public String lastWords() {
        return "the writers of " + group.name() + " append to " + journal.file();
    }
}
