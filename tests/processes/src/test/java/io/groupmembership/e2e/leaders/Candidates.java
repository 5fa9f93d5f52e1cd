package io.groupmembership.e2e.leaders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group of real agents whose applications record when they lead. The methods that wait need working nodes. */
public final class Candidates implements StartedResources.Part {
    private static final int BELIEFS_SHOWN = 20;

    /** Plus an agent's port: the group id of its processes, by which a packet filter knows them. */
    private static final int GROUP_IDS = 30_000;

    private final List<String> prefix;
    private final Group group;
    private final String servers;
    private final Path directory;
    private final LeadershipRecords beliefs = new LeadershipRecords();
    private final ShardOwners owners = new ShardOwners();
    private final Map<String, URI> withoutShards = new ConcurrentHashMap<>();
    private int shards;
    private Optional<LeaderCommand> command = Optional.empty();
    private final List<Candidate> all = new CopyOnWriteArrayList<>();

    private Candidates(List<String> prefix, Group group, String servers, Path directory) {
        this.prefix = prefix;
        this.group = group;
        this.servers = servers;
        this.directory = directory;
    }

    /**
     * Gives the group short leases, and starts no agent yet.
     *
     * @param servers the nodes that the agents ask
     */
    public static Candidates of(Group group, String servers, Path directory) throws IOException, InterruptedException {
        return behind(List.of(), group, servers, directory);
    }

    /** The same for agents whose command lines begin with a prefix, such as one that enters a namespace. */
    public static Candidates behind(List<String> prefix, Group group, String servers, Path directory)
            throws IOException, InterruptedException {
        return StartedResources.add(new Candidates(prefix, group.withPolicy(Group.SEATED), servers, directory));
    }

    /**
     * Starts the agent of a build, and waits until it is a member.
     *
     * @param home the root of the build
     * @param options further options of the agent
     */
    public Candidate join(Path home, String memberId, Readers readers, String... options) throws IOException {
        int port = FreePorts.next();
        String[] arguments = arguments(port, Stream.of(options));
        return add(
                memberId,
                port,
                readers,
                () -> AgentProcess.ofBuild(prefix, home, directory, servers, group.name(), memberId, arguments));
    }

    /** Starts agents that run a command while they lead, which makes that command the group's work. Needs root. */
    public void joinWithCommand(List<String> memberIds, String... options) throws IOException {
        LeaderCommand shared = new LeaderCommand(directory.resolve(group.name()));
        command = Optional.of(shared);
        for (String memberId : memberIds) {
            int port = FreePorts.next();
            List<String> asGroup = new ArrayList<>(prefix);
            Collections.addAll(asGroup, "setpriv", "--regid", String.valueOf(GROUP_IDS + port), "--clear-groups");
            String[] arguments = arguments(port, Stream.concat(Stream.of(options), shared.arguments().stream()));
            add(
                    memberId,
                    port,
                    Readers.ACKNOWLEDGING,
                    () -> AgentProcess.piped(asGroup, directory, servers, group.name(), memberId, arguments));
        }
    }

    private static String[] arguments(int port, Stream<String> options) {
        return Stream.concat(Stream.of("--listen", "127.0.0.1:" + port), options)
                .toArray(String[]::new);
    }

    private Candidate add(String memberId, int port, Readers readers, Candidate.Launch launch) throws IOException {
        URI agent = URI.create("http://127.0.0.1:" + port);
        Candidate candidate =
                new Candidate(memberId, launch, new Application(memberId, agent, readers, beliefs), GROUP_IDS + port);
        all.add(candidate);
        withoutShards.put(memberId, agent);
        candidate.agent().incarnation();
        return candidate;
    }

    /** The applications that have joined so far take shards too. */
    public void divide(int count) throws IOException, InterruptedException {
        shards = count;
        assertThat(node().put(group.path() + "/shards", Map.of("count", count)).status())
                .isEqualTo(200);
        withoutShards.forEach(owners::add);
        withoutShards.clear();
    }

    /** Call this when some member may lead. */
    public void awaitShards() {
        await("all shards are being worked on").atMost(Nodes.TIMEOUT).until(() -> owners.started() == shards);
    }

    public boolean hasCommand() {
        return command.isPresent();
    }

    /** Waits until nothing is left of earlier runs of the command, or of killed agents. */
    public void awaitOneCopy() {
        command.ifPresent(LeaderCommand::awaitOneCopy);
        await("the launchers of killed agents have ended")
                .atMost(Nodes.TIMEOUT)
                .untilAsserted(() -> assertThat(all.stream().flatMap(one -> one.orphans().stream()))
                        .isEmpty());
    }

    /** Says for each piece of the group's work whether somebody does it now. Asks no node. */
    public Map<String, Boolean> work() {
        if (command.isPresent()) {
            return Map.of("command", command.get().runs());
        }
        Map<String, Boolean> work = new HashMap<>();
        work.put(
                "lead",
                all.stream().anyMatch(one -> one.application().leadership().isPresent()));
        for (int shard = 0; shard < shards; shard++) {
            work.put("shard " + shard, owners.isStarted(shard));
        }
        return work;
    }

    public int shardHandovers() {
        return owners.handovers();
    }

    public Group group() {
        return group;
    }

    public List<Candidate> all() {
        return List.copyOf(all);
    }

    // ---- what the applications believed

    /** The member whose application leads now, unless that is left over from an earlier agent. Asks no node. */
    public Optional<Candidate> believedLeader() throws IOException {
        for (Candidate candidate : all) {
            long token = candidate.application().leadership().orElse(0L);
            long incarnation = token == 0 ? 0 : candidate.agent().lastIncarnation();
            if (incarnation != 0 && token >= incarnation) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    public int handovers() {
        return beliefs.handovers();
    }

    /**
     * What broke the rules of {@link LeadershipRecords} since the last call, and the agents that have ended by
     * themselves.
     */
    public List<String> newViolations() {
        List<String> violations = new ArrayList<>(beliefs.newViolations());
        violations.addAll(owners.newViolations());
        command.map(LeaderCommand::newViolations).ifPresent(violations::addAll);
        all.stream()
                .filter(Candidate::hasEndedByItself)
                .forEach(ended -> violations.add(
                        "an agent has ended by itself: " + ended.agent().lastWords()));
        return violations;
    }

    // ---- who leads

    /** Waits until the view names a leader that is not drained, whose agent runs, and whose application knows. */
    public Candidate awaitLeader() {
        return awaitPresent("an application leads", () -> leader(view()));
    }

    /**
     * The same, but undrains the members if all are drained. A drain whose outcome was unknown may take effect at any
     * time.
     */
    public Candidate awaitLeaderAfterFaults() {
        return awaitPresent("an application leads", () -> {
            JsonNode view = view();
            if (view.path("members").valueStream().allMatch(Candidates::isDrained)) {
                undrainAll();
            }
            return leader(view);
        });
    }

    /** Drains the leader until another application leads, then lets it queue again. Returns the new leader. */
    public Candidate handOver() {
        Candidate before = awaitLeader();
        Candidate next = awaitPresent("another application than " + before.memberId() + " leads", () -> {
            JsonNode view = view();
            for (JsonNode member : view.path("members")) {
                boolean wanted = memberId(member).equals(before.memberId());
                if (isDrained(member) != wanted) {
                    setDrained(memberId(member), wanted);
                }
            }
            return leader(view).filter(leader -> !leader.equals(before));
        });
        await("all members may lead").atMost(Nodes.TIMEOUT).until(() -> {
            undrainAll();
            JsonNode members = view().path("members");
            return !members.isEmpty() && members.valueStream().allMatch(member -> token(member) != 0);
        });
        return next;
    }

    private Optional<Candidate> leader(JsonNode view) throws IOException {
        for (JsonNode member : view.path("members")) {
            if (memberId(member).equals(view.path("leader").asText()) && !isDrained(member)) {
                Candidate leader = named(memberId(member));
                // the lease of a killed agent is valid for some time
                boolean runs = leader.agent().lastIncarnation()
                        == member.path("incarnation").asLong();
                return runs && leader.application().leadsWith(token(member)) ? Optional.of(leader) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static Candidate awaitPresent(String what, Callable<Optional<Candidate>> candidate) {
        return await(what)
                .atMost(Nodes.TIMEOUT)
                .until(candidate, Optional::isPresent)
                .orElseThrow();
    }

    private Candidate named(String memberId) {
        return all.stream()
                .filter(candidate -> candidate.memberId().equals(memberId))
                .findFirst()
                .orElseThrow();
    }

    // ---- the nodes

    /** Has no members if the node can't answer now, or the group is empty. */
    private JsonNode view() throws IOException, InterruptedException {
        return node().get(group.path()).json();
    }

    private void undrainAll() throws IOException, InterruptedException {
        for (JsonNode member : view().path("members")) {
            if (isDrained(member)) {
                setDrained(memberId(member), false);
            }
        }
    }

    /** The callers check the result in the next view, and repeat the request if it failed. */
    private void setDrained(String memberId, boolean drained) throws IOException, InterruptedException {
        node().post(group.member(memberId), Map.of("drained", drained));
    }

    private NodeApi node() {
        return group.nodes().apis().getFirst();
    }

    private static String memberId(JsonNode member) {
        return member.path("memberId").asText();
    }

    private static boolean isDrained(JsonNode member) {
        return member.path("drained").asBoolean();
    }

    private static long token(JsonNode member) {
        return member.path("leadOrder").asLong(member.path("incarnation").asLong());
    }

    @Override
    public void end() {
        owners.end();
        all.forEach(Candidate::end);
    }

    @Override
    public String lastWords() {
        return beliefs.latest(BELIEFS_SHOWN).stream()
                .map(Object::toString)
                .collect(Collectors.joining("\n    ", "the last leaders of " + group.name() + ":\n    ", ""));
    }
}
