package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster, its members, and a time of faults followed by a time without, as a plan says. */
final class Simulation {

    /** A node that is further behind gets a snapshot. */
    static final int KEPT_ENTRIES = 12;

    /** As far apart as clocks may run: (1+r)/(1-r) is 1.2 then. */
    private static final double MAX_RATE_ERROR = 0.0909;

    private static final int NODE_PLACES = 8;
    private static final int MAX_CLIENTS = 64;

    /** Each agent of a pod has a place of its own. */
    private static final int ROOM_FOR_PODS = 12;

    static final long FAULTS_NANOS = Plan.FAULTS_MILLIS * World.MILLI;
    private static final long SETTLED_NANOS = 30 * World.SECOND;
    private static final long CALM_NANOS = 32 * World.SECOND;
    private static final long QUIET_NANOS = 60 * World.SECOND;
    private static final long SUCCESSION_NANOS = 10 * World.SECOND;

    final Plan plan;
    final Parts parts;
    final ClusterTiming timing;
    final World world;
    final Log log = new Log();
    final Raft raft;
    final MembershipChecks checks;
    final LeadChecks leadChecks = new LeadChecks(this);
    final ReplayCheck replayCheck = new ReplayCheck();
    final ShardChecks shardChecks = new ShardChecks(this);
    final StopCommands stopCommands = new StopCommands(this);
    final GroundTruth groundTruth = new GroundTruth(this);
    final Optional<LivenessChecks> liveness;

    /** Whether new members have applications, and follow views. */
    boolean hasApplications;
    /** Whether those applications may have checks, and may run only on the leader. */
    boolean hasCommands;

    /** Whether most of those that run only on the leader have a standby check. */
    boolean hasStandbyChecks;

    boolean hasJobs;

    /** Whether those applications ask for shards. */
    boolean hasShards;

    /** Whether people move the lead, and members have priorities. */
    boolean hasChoices;

    /** Whether the changes of the state reach the monitors late and in portions: see {@link MonitorLoop}. */
    boolean delaysMonitorUpdates;

    /** Lets a scenario choose what its agents run. */
    UnaryOperator<SimulatedAgentOptions> agentOptions = UnaryOperator.identity();

    UUID cluster = new UUID(1, 2);
    long recoveryEpoch;
    /** When a member last got another monitor. */
    long takeoverNanos;
    /** The first state of a cluster that began from a backup. */
    Optional<MembershipState> restored = Optional.empty();

    /** Are told who suspects. */
    final List<Consumer<Node>> whenSuspected = new ArrayList<>();

    final List<Pod> pods = new ArrayList<>();

    private final int maxClients;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Agent> agents = new ArrayList<>();
    private boolean healed;
    private Optional<Node> faultyNode = Optional.empty();

    /**
     * What a run came to.
     *
     * @param falseRemovals how many were removed as crashed that lived
     */
    record Outcome(
            Plan plan,
            long virtualNanos,
            long events,
            int removals,
            int falseRemovals,
            int handovers,
            Optional<String> violation) {}

    Simulation(Plan plan, Parts parts, @Nullable Consumer<String> tracer) {
        this(
                plan,
                parts,
                tracer,
                plan.hasCurrentAgents() ? ClusterTiming.DEFAULT : ClusterTiming.FAST,
                plan.checksLiveness() ? 2 * MAX_CLIENTS : MAX_CLIENTS);
    }

    Simulation(Plan plan, Parts parts, @Nullable Consumer<String> tracer, ClusterTiming timing, int maxClients) {
        this.plan = plan;
        this.parts = parts;
        this.timing = timing;
        this.maxClients = maxClients;
        this.world = new World(plan.seed(), NODE_PLACES + maxClients, tracer);
        this.checks = new MembershipChecks(this);
        this.raft = new Raft(this);
        this.liveness = plan.checksLiveness() ? Optional.of(new LivenessChecks(this)) : Optional.empty();
        for (int i = 0; i < plan.nodes(); i++) {
            nodes.add(new Node(this, i, clock(parts.nodeClockStops())));
            log.configured().add(i);
        }
    }

    static Outcome run(long seed, Parts parts) {
        return run(Plan.of(seed), parts, null);
    }

    static Outcome run(Plan plan, Parts parts) {
        return run(plan, parts, null);
    }

    /** An exception out of the rules is a violation too. */
    static Outcome run(Plan plan, Parts parts, @Nullable Consumer<String> tracer) {
        return run(new Simulation(plan, parts, tracer));
    }

    static Outcome run(Simulation simulation) {
        Plan plan = simulation.plan;
        Optional<String> violation = Optional.empty();
        try {
            simulation.run();
        } catch (Violation broken) {
            violation = Optional.of(broken.what());
        } catch (RuntimeException | StackOverflowError | AssertionError failed) {
            StackTraceElement[] trace = failed.getStackTrace();
            violation = Optional.of("exception: " + failed + (trace.length > 0 ? " at " + trace[0] : ""));
        }
        return new Outcome(
                plan,
                simulation.world.now(),
                simulation.world.events(),
                simulation.checks.removals(),
                simulation.checks.falseRemovals(),
                simulation.leadChecks.handovers() + simulation.shardChecks.handovers(),
                violation);
    }

    private void run() {
        delaysMonitorUpdates = Math.floorMod(plan.seed(), 6) == 5;
        start();
        Faults.setUp(this);
        plan.faults().forEach(fault -> world.at(fault.atMillis() * World.MILLI, () -> fault.inject(this)));
        if (liveness.isPresent()) {
            hasApplications = true;
            hasCommands = true;
            hasChoices = true;
            // this has no effect, but keeps the schedules of known seeds
            world.at(5 * World.SECOND, () -> raft.propose(nodes.getFirst(), FormatLevel.FLOOR.raisingCommand()));
            liveness.get().run();
            return;
        }
        world.runUntil(FAULTS_NANOS);
        heal();
        world.runUntil(FAULTS_NANOS + quietNanos() + successionNanos());
        awaitBackoffs();
        checks.checkFinalState();
    }

    /** A member that the nodes could not reach stays out for five minutes at most, and must then be back. */
    private void awaitBackoffs() {
        agents().stream()
                .filter(agent -> agent.alive && agent.backoffEndsNanos > world.now() && !checks.excused.contains(agent))
                .mapToLong(agent -> agent.backoffEndsNanos)
                .max()
                .ifPresent(endNanos ->
                        world.runUntil(Math.min(endNanos, world.now() + 300 * World.SECOND) + 5 * World.SECOND));
    }

    private long quietNanos() {
        if (plan.outlasts()) {
            return OutlastFaults.SETTLED_NANOS + OutlastFaults.TRIAL_NANOS;
        }
        return QUIET_NANOS + (plan.isMixed() ? LinkTrials.NANOS : 0);
    }

    /** Several live processes of one name take its place one after the other, each after the lease of the one before. */
    long successionNanos() {
        long most = clients().stream()
                .filter(client -> client.alive && client.wantsMembership)
                .collect(Collectors.groupingBy(client -> List.of(client.group, client.memberId), Collectors.counting()))
                .values()
                .stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        return Math.max(0, most - (plan.outlasts() ? 1 : 2)) * SUCCESSION_NANOS * (plan.outlasts() ? 4 : 1);
    }

    void start() {
        nodes.forEach(Node::start);
        raft.start();
    }

    /** Whether all has been well for so long that nobody may be removed by mistake any more. */
    boolean isCalm() {
        long settledNanos = plan.outlasts() ? OutlastFaults.SETTLED_NANOS - 1 + successionNanos() : SETTLED_NANOS;
        return healed && world.now() > FAULTS_NANOS + settledNanos;
    }

    /** Whether another fault would take the majority away that is to stay up while faults last. */
    boolean hasFaultsEnough() {
        return healed && plan.ending().lasts();
    }

    private void heal() {
        healed = true;
        world.trace(() -> "all is well from here on");
        world.healAll();
        raft.commitNanos = World.MILLI;
        for (Node node : nodes) {
            log.configured().add(node.place);
            node.lagNanos = World.MILLI;
            if (!node.alive) {
                node.restart();
            }
            node.resume(world.now(), false);
        }
        clients.forEach(client -> client.resume(world.now(), false));
        clients.forEach(checks::checkStaysFenced);
        agents.forEach(agent -> agent.applications.forEach(application -> application.resume(world.now(), false)));
        whenSuspected.clear();
        applyEnding(plan.ending(), nodes.get(world.random.nextInt(nodes.size())));
    }

    /** What goes on to be wrong, and nobody may come to harm by. */
    private void applyEnding(Plan.Ending ending, Node node) {
        switch (ending) {
            case ALL_IS_WELL -> {
                if (plan.outlasts()) {
                    world.after(
                            OutlastFaults.SETTLED_NANOS,
                            () -> new OutlastFaults(this, world.random.split()).runTrial());
                    return;
                }
                if (hasShards) {
                    // a trial would leave too little time for the balance
                    return;
                }
                if (hasChoices) {
                    world.after(CALM_NANOS, () -> new LeaderChoiceFaults(this, world.random.split()).timeMove());
                } else if (plan.isMixed()) {
                    world.after(CALM_NANOS, () -> new LinkTrials(this, world.random.split()).runOne());
                } else if (plan.hasCurrentAgents()) {
                    world.after(CALM_NANOS, () -> new SeatTrials(this, world.random.split()).runOne());
                } else if (hasApplications && successionNanos() == 0) {
                    world.after(CALM_NANOS, () -> new LeadFaults(this, world.random.split()).timeHandover());
                }
            }
            case ONE_NODE_KEEPS_RESTARTING, ALL_NODES_KEEP_STALLING -> startPermanentFaults(ending, node);
            case NOTHING_HEALS -> throw new IllegalStateException("this plan has no time without faults");
            case ONE_NODE_RESTARTS ->
                world.after(CALM_NANOS, () -> {
                    world.trace(() -> node.name() + " is restarted");
                    node.save();
                    node.crash(false);
                    world.after(world.between(50 * World.MILLI, 4 * World.SECOND), node::restart);
                });
            case ONE_NODE_LEFT_OUT -> {
                if (markFaulty(node)) {
                    world.trace(() -> node.name() + " is out of the configuration for good");
                    log.configured().remove(node.place);
                }
            }
            case ONE_NODE_COMES_BACK_EMPTY -> {
                if (markFaulty(node)) {
                    world.trace(() -> node.name() + " is back without its disk, and applies nothing any more");
                    node.crash(true);
                    node.lagNanos = 3_600 * World.SECOND;
                    node.restart();
                }
            }
            case ONE_NODE_APPLIES_NOTHING -> {
                if (markFaulty(node)) {
                    world.trace(() -> node.name() + " applies nothing any more");
                    node.lagNanos = 3_600 * World.SECOND;
                }
            }
        }
    }

    private void startPermanentFaults(Plan.Ending ending, Node node) {
        PermanentFaults faults = new PermanentFaults(this);
        if (ending == Plan.Ending.ALL_NODES_KEEP_STALLING) {
            faults.allKeepStalling();
        } else if (markFaulty(node)) {
            faults.keepsRestarting(node, 3 * World.SECOND, 9 * World.SECOND, 3 * World.SECOND);
        }
        faults.killHalf();
    }

    private boolean markFaulty(Node node) {
        if (nodes.size() < 3) {
            return false;
        }
        faultyNode = Optional.of(node);
        if (log.leader == node.place) {
            log.leader = -1;
        }
        return true;
    }

    /** Whether this is the node that is not to be counted on. */
    boolean isFaulty(Node node) {
        return faultyNode.filter(one -> one == node).isPresent();
    }

    // ---- who there is

    private Clock clock(boolean stops) {
        double error = plan.clocksDrift() ? MAX_RATE_ERROR : 0;
        double rate = 1 + error * (world.chance(0.3) ? 1 : world.chance(0.4) ? -1 : world.random.nextDouble(-1, 1));
        return new Clock(world.between(0, 1_000_000 * World.SECOND), rate, stops);
    }

    Clock memberClock() {
        return clock(parts.memberClockStops());
    }

    List<Node> nodes() {
        return nodes;
    }

    List<Client> clients() {
        return clients;
    }

    List<Agent> agents() {
        return agents;
    }

    Candidacy newCandidacy(long incarnation, Candidacy.Role role, LongSupplier clock) {
        if (hasCommands) {
            return parts.checkedCandidacy(incarnation, role);
        }
        return parts.candidacy(incarnation, clock);
    }

    Optional<Node> mostRecent() {
        return nodes.stream().filter(node -> node.alive).max(Comparator.comparingInt(node -> node.appliedTo));
    }

    /** The node that monitors it, as far as anybody knows. */
    Optional<Node> monitorOf(Client client) {
        return mostRecent()
                .flatMap(judge -> judge.state
                        .member(client.group, client.memberId)
                        .filter(member -> member.incarnation() == client.heartbeat.incarnation())
                        .flatMap(member -> judge.state.nodes().stream()
                                .filter(record -> record.slot() == member.monitorSlot())
                                .map(NodeRecord::nodeId)
                                .findFirst())
                        .flatMap(nodeId -> nodes.stream()
                                .filter(node -> node.nodeId.equals(nodeId))
                                .findFirst()));
    }

    /** @param number tells it from all others, and all that is chance about it comes from that */
    Optional<Client> addClient(long number, GroupKey group, String memberId) {
        // the names of pods are protected by their identities
        if (clients.size() >= maxClients - ROOM_FOR_PODS * pods.size()
                || isTaken(number)
                || pods.stream().anyMatch(pod -> pod.name.equals(memberId))) {
            return Optional.empty();
        }
        int place = NODE_PLACES + clients.size();
        Clock clock = memberClock();
        Client client = hasApplications
                ? new Agent(this, place, number, group, memberId, clock)
                : new Client(this, place, number, group, memberId, clock);
        if (client instanceof Agent agent) {
            agents.add(agent);
        }
        clients.add(client);
        client.start();
        return Optional.of(client);
    }

    /** A new agent of a pod, on the pod's machine. Its number is one that makes it have a lease. */
    PodAgent addPodAgent(Pod pod) {
        long number = world.between(0, Long.MAX_VALUE / 2);
        while (new SplittableRandom(number).nextInt(10) == 0 || isTaken(number)) {
            number++;
        }
        PodAgent agent = new PodAgent(this, NODE_PLACES + clients.size(), number, pod);
        clients.add(agent);
        agents.add(agent);
        agent.start();
        return agent;
    }

    private boolean isTaken(long number) {
        return clients.stream().anyMatch(client -> client.number == number);
    }

    // ---- messages

    void request(Client client, Command command, Consumer<Result> answer) {
        Node node = nodes.get(world.random.nextInt(nodes.size()));
        world.message(client.place, node.place, node, () -> {
            if (node.accepts(command)) {
                raft.propose(
                        node,
                        command,
                        result -> world.message(node.place, client.place, client, () -> answer.accept(result)));
            }
        });
    }

    /** What goes to the leader may go to one that was deposed and does not know it. */
    void toLeader(Node from, Consumer<Node> arrival) {
        for (Node node : nodes) {
            if (node.leads() && (node.place == log.leader || world.chance(0.2))) {
                world.message(from.place, node.place, node, () -> arrival.accept(node));
            }
        }
    }

    void toOthers(Node from, Consumer<Node> arrival) {
        for (Node node : nodes) {
            if (node != from) {
                world.message(from.place, node.place, node, () -> arrival.accept(node));
            }
        }
    }

    void toNode(Node from, Node to, Runnable arrival) {
        world.message(from.place, to.place, to, arrival);
    }

    void toNodeByUdp(Client from, Node to, Runnable arrival) {
        world.datagram(from.place, to.place, to, true, arrival);
    }

    Client clientOf(Member member) {
        return clients.get(Client.placeOf(member) - NODE_PLACES);
    }

    void toMember(Node from, Client client, Consumer<Client> arrival) {
        if (!client.host.heartbeatsAreCut) {
            world.datagram(from.place, client.place, client, false, () -> arrival.accept(client));
        }
    }
}
