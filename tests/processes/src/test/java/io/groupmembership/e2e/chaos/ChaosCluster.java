package io.groupmembership.e2e.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.AdjustableClocks;
import io.groupmembership.e2e.processes.CLibrary;
import io.groupmembership.e2e.processes.DefaultPod;
import io.groupmembership.e2e.processes.NodeMemoryUsage;
import io.groupmembership.e2e.processes.RaftFiles;
import io.groupmembership.e2e.processes.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of three node processes, with place for two more, each in a network namespace and on a small disk of its
 * own, with clocks and a disk that can be made to fail. It needs root, and a C compiler.
 *
 * <p>It does what an operator does and no more: it starts nodes that ended, admits those that are new, and takes out
 * those that are to go, one at a time.
 */
final class ChaosCluster implements Nodes, StartedResources.Part {
    static final int NODES = 3;
    static final int PLACES = 5;
    /** For nodes that start and come in, on a machine that has more to do. */
    static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(100);

    /** A node syncs its log several times a second. */
    private static final Duration POWER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PAST_THE_DNS_CACHE = Duration.ofSeconds(2);
    private static final Duration STALE_DNS_TIME = Duration.ofSeconds(5);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    final Network network;
    final LinkFaults links;
    private final Optional<NamedHosts> hosts;
    private final Path directory;
    private final AdjustableClocks clocks;
    private final Map<Integer, SmallDisk> disks = new LinkedHashMap<>();
    private final List<ChaosNode> nodes = new ArrayList<>();
    private final String clusterId = UUID.randomUUID().toString();
    private final Map<Integer, Boolean> wanted = new ConcurrentHashMap<>();
    private final Thread supervisor = Thread.ofVirtual().name("rig").unstarted(this::restartWhatEnded);
    private volatile boolean ended;
    private long nextBlockedLeaderNanos = System.nanoTime();

    private ChaosCluster(
            Network network, Optional<NamedHosts> hosts, Path directory, AdjustableClocks clocks, Path delay) {
        this.network = network;
        this.hosts = hosts;
        this.links = new LinkFaults(network, delay);
        this.directory = directory;
        this.clocks = clocks;
    }

    /** Makes one with small heaps, IP addresses and plain text, and waits until it serves. */
    static ChaosCluster start(Path directory) throws IOException, InterruptedException {
        return start(directory, ChaosNode.small(), Network.make(PLACES), Optional.empty());
    }

    /** Makes one with host names and TLS, and waits until it serves. */
    static ChaosCluster startWithNames(Path directory, NodeLaunch launch) throws IOException, InterruptedException {
        Network network = Network.make(PLACES);
        return start(directory, launch, network, Optional.of(NamedHosts.create(network, directory)));
    }

    /**
     * The same with the JVM of a {@link DefaultPod}.
     *
     * @param isFull whether the state gets large. Without Java's second compiler, TLS then needs minutes for a snapshot
     */
    static ChaosCluster startAsPods(Path directory, boolean isFull) throws IOException, InterruptedException {
        NodeLaunch launch = DefaultPod.launch().with(ChaosNode.QUICK_SETTINGS);
        return startWithNames(directory, isFull ? launch : launch.with(ChaosNode.QUICK_COMPILER));
    }

    private static ChaosCluster start(Path directory, NodeLaunch launch, Network network, Optional<NamedHosts> hosts)
            throws IOException, InterruptedException {
        AdjustableClocks clocks = AdjustableClocks.make(directory);
        Path delay = CLibrary.program(directory, "delay");
        ChaosCluster rig = StartedResources.add(new ChaosCluster(network, hosts, directory, clocks, delay));
        rig.build(launch);
        return rig;
    }

    private void build(NodeLaunch launch) throws IOException, InterruptedException {
        Path library = CLibrary.compile(directory, "disk");
        for (int place = 1; place <= PLACES; place++) {
            Path volume = Files.createDirectory(directory.resolve("volume-" + place));
            disks.put(place, SmallDisk.mount(volume, DefaultPod.volumeMegabytes()));
            Map<String, String> environment = new LinkedHashMap<>(clocks.environment("node-" + place));
            environment.merge("LD_PRELOAD", library.toString(), (one, other) -> one + " " + other);
            environment.put("DISK", faultOfDisk(place).toString());
            environment.put("VOLUME", volume.toString());
            nodes.add(new ChaosNode(place, launch, network, directory, volume, environment, hosts));
        }
        supervisor.start();
        for (int place = 1; place <= NODES; place++) {
            start(node(place));
        }
        if (!form(node(1), true, REPAIR_TIMEOUT)) {
            throw new IllegalStateException("the first node can't be formed");
        }
        repairAll();
    }

    // ---- who is who

    NamedHosts hosts() {
        return hosts.orElseThrow(() -> new IllegalStateException("this rig has no host names"));
    }

    ChaosNode node(int place) {
        return nodes.get(place - 1);
    }

    /** The nodes of which a cluster at rest consists. */
    List<ChaosNode> usual() {
        return nodes.subList(0, NODES);
    }

    /** The usual nodes, and the two more that have a place. */
    List<ChaosNode> all() {
        return List.copyOf(nodes);
    }

    /** The nodes that should run, paused or not. */
    List<ChaosNode> running() {
        return nodes.stream().filter(node -> wanted.containsKey(node.place)).toList();
    }

    @Override
    public List<NodeApi> apis() {
        return running().stream().map(ChaosNode::api).toList();
    }

    /** The node that leads in the highest term, as far as nodes can be asked. */
    Optional<ChaosNode> leader() throws InterruptedException {
        ChaosNode leader = null;
        long term = -1;
        for (ChaosNode node : running()) {
            if (node.isPaused() || !node.isRunning()) {
                continue;
            }
            Optional<JsonNode> state = state(node);
            if (state.isPresent()
                    && state.get().path("role").asText().equals("leader")
                    && state.get().path("term").asLong() > term) {
                leader = node;
                term = state.get().path("term").asLong();
            }
        }
        return Optional.ofNullable(leader);
    }

    /** Waits until the usual nodes agree on a leader, and returns them with the leader first. */
    List<ChaosNode> awaitLeaderFirst() {
        String leader = RaftStates.awaitAgreement(usual()).leader();
        return usual().stream()
                .sorted(Comparator.comparing(node -> !node.nodeId.equals(leader)))
                .toList();
    }

    private static Optional<JsonNode> state(ChaosNode node) throws InterruptedException {
        try {
            return Optional.of(node.raft());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Begins to watch the memory and the snapshots of all nodes. */
    NodeMemoryUsage watchStrain() {
        return NodeMemoryUsage.of(
                nodes.stream().map(ChaosNode::log).toList(),
                () -> nodes.stream().flatMap(node -> node.pid().stream()).toList());
    }

    /** Whether none of the running nodes has this entry in its log any more. */
    boolean hasPurged(long index) throws IOException {
        for (ChaosNode node : running()) {
            if (!new RaftFiles(node.data(), clusterId).hasPurged(index)) {
                return false;
            }
        }
        return true;
    }

    /** Returns true at most once in 75 s, because for a minute after a blocked leader has stepped down, the next stays. */
    boolean mayBlockLeader() {
        boolean isDue = System.nanoTime() - nextBlockedLeaderNanos >= 0;
        if (isDue) {
            nextBlockedLeaderNanos = System.nanoTime() + Duration.ofSeconds(75).toNanos();
        }
        return isDue;
    }

    // ---- life and death

    void start(ChaosNode node) throws IOException {
        wanted.put(node.place, true);
        node.start();
    }

    /** Ends it without asking; it stays so. */
    void kill(ChaosNode node) {
        wanted.remove(node.place);
        node.kill();
    }

    /** Unlike after a kill, nothing resets its connections or refuses new ones. */
    void loseMachine(ChaosNode node) throws IOException, InterruptedException {
        network.isolate(List.of(node.place));
        kill(node);
    }

    /** Returns when the nodes' cached answers have expired. */
    void breakDns(NameServers.State state) throws InterruptedException {
        hosts().dns().set(state);
        Thread.sleep(PAST_THE_DNS_CACHE);
    }

    /**
     * Restarts each of these nodes at the former address of the next. DNS has the old addresses until five seconds after
     * the nodes are up. If another fault keeps one from starting, DNS is corrected without it.
     */
    void exchangeAddresses(List<ChaosNode> moving) throws IOException, InterruptedException {
        moving.forEach(this::kill);
        network.rotateAddresses(moving.stream().map(node -> node.place).toList());
        for (ChaosNode node : moving) {
            start(node);
        }
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        for (ChaosNode node : moving) {
            while (System.nanoTime() - deadlineNanos < 0 && !node.passesProbe("live")) {
                Thread.sleep(POLL);
            }
        }
        Thread.sleep(STALE_DNS_TIME);
        hosts().dns().update(network);
    }

    /** As {@code gm up} and Kubernetes do. */
    private void restartWhatEnded() {
        while (!ended) {
            try {
                for (ChaosNode node : running()) {
                    if (!node.isRunning() && wanted.containsKey(node.place) && !ended) {
                        node.start();
                    }
                }
                TimeUnit.MILLISECONDS.sleep(500);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    // ---- disks and clocks

    private Path faultOfDisk(int place) {
        return directory.resolve("disk-" + place);
    }

    /** From now on what it writes is not kept. */
    void failDisk(ChaosNode node) throws IOException {
        Files.writeString(faultOfDisk(node.place), "fails");
    }

    /** From now on no write ends. */
    void hangDisk(ChaosNode node) throws IOException {
        Files.writeString(faultOfDisk(node.place), "hangs");
    }

    /** From now on each write takes so much longer. */
    void slowDisk(ChaosNode node, Duration longer) throws IOException {
        Files.writeString(faultOfDisk(node.place), String.valueOf(longer.toMillis()));
    }

    /** Their machines lose power at once: what they wrote and did not sync is gone. They start again. */
    void losePower(List<ChaosNode> losing) throws IOException, InterruptedException {
        for (ChaosNode node : losing) {
            wanted.remove(node.place);
            Files.writeString(faultOfDisk(node.place), "power");
        }
        for (ChaosNode node : losing) {
            // one that writes nothing, because it is paused for example, has nothing to lose
            if (!node.awaitEnd(POWER_TIMEOUT)) {
                node.kill();
            }
            Files.delete(faultOfDisk(node.place));
            start(node);
        }
    }

    void fillDisk(ChaosNode node) throws IOException {
        disk(node).fill();
    }

    private SmallDisk disk(ChaosNode node) {
        return Objects.requireNonNull(disks.get(node.place));
    }

    void setClock(ChaosNode node, Duration ahead) throws IOException {
        clocks.setTimeOfDay(node.nodeId, ahead);
    }

    // ---- the configuration

    /**
     * Tells a node with an empty volume that it is of this cluster; the configuration has to admit it yet.
     *
     * @return whether it knows at the limit
     */
    boolean form(ChaosNode node, boolean founder, Duration timeout) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            Optional<JsonNode> state = state(node);
            if (state.isPresent() && !state.get().path("role").asText().equals("unformed")) {
                return true;
            }
            if (state.isPresent()) {
                Map<String, Object> request = new LinkedHashMap<>();
                request.put("peerId", state.get().path("peerId").asText());
                request.put("clusterId", clusterId);
                request.put("clusterName", "rig");
                request.put("recoveryEpoch", 0);
                request.put("founder", founder);
                request.put("minimumPeers", NODES);
                node.admin().post("/v1/raft/form", request);
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return false;
    }

    /**
     * Has these nodes in the configuration and no others, by one step after the other: whoever is new, or new again, is
     * admitted; then the others are taken out.
     *
     * @return what is left to do at the limit; empty where it is done
     */
    Optional<String> bringIn(List<ChaosNode> members, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        String left = "nothing was tried";
        while (System.nanoTime() - deadlineNanos < 0) {
            try {
                for (ChaosNode member : members) {
                    start(member);
                    if (!form(member, false, Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
                        return Optional.of(member.nodeId + " was not formed in time; before that: " + left);
                    }
                }
                Optional<ChaosNode> leader = leader();
                Optional<String> step =
                        leader.isEmpty() ? Optional.of("nobody leads") : Configuration.step(leader.get(), members);
                if (step.isEmpty()) {
                    return Optional.empty();
                }
                left = step.get();
            } catch (IOException e) {
                left = e.toString();
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
        return Optional.of(left);
    }

    /** Adds nodes until the cluster has so many, and returns them all. */
    List<ChaosNode> growTo(int size) throws InterruptedException {
        List<ChaosNode> members = nodes.subList(0, size);
        Optional<String> left = bringIn(members, REPAIR_TIMEOUT);
        if (left.isPresent()) {
            throw new IllegalStateException("the rig did not grow: " + left.get());
        }
        return members;
    }

    // ---- healing

    /** Ends every fault but those of the configuration. */
    void heal() throws IOException, InterruptedException {
        network.heal();
        links.heal();
        hosts.ifPresent(named -> named.dns().set(NameServers.State.WORKING));
        for (ChaosNode node : nodes) {
            node.resume();
            node.unblockOutput();
            Files.deleteIfExists(faultOfDisk(node.place));
            disk(node).free();
            setClock(node, Duration.ZERO);
        }
        for (ChaosNode node : usual()) {
            start(node);
        }
    }

    /** Has the usual nodes in the configuration, all of them serving, and no others. */
    void repairAll() throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + REPAIR_TIMEOUT.toNanos();
        heal();
        Optional<String> left = bringIn(usual(), REPAIR_TIMEOUT);
        if (left.isPresent()) {
            throw new IllegalStateException("the rig is not whole: " + left.get());
        }
        for (ChaosNode spare : nodes.subList(NODES, PLACES)) {
            kill(spare);
            spare.wipe();
        }
        while (!isServing()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("the rig does not serve");
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
    }

    private boolean isServing() throws InterruptedException {
        for (ChaosNode node : usual()) {
            if (!node.passesProbe("ready")) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void end() {
        ended = true;
        supervisor.interrupt();
        links.end();
        nodes.forEach(ChaosNode::kill);
    }

    @Override
    public String lastWords() {
        return IntStream.rangeClosed(1, nodes.size())
                .mapToObj(place -> node(place).lastWords())
                .collect(Collectors.joining("\n"));
    }
}
