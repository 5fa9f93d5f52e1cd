package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Who leads, and what comes into the log. Whoever leads has a majority of the configuration when it appends. */
final class Raft {
    /** For how long a request is sent again, and how soon. */
    static final long REQUEST_NANOS = 5 * World.SECOND;

    private static final long RETRY_NANOS = 100 * World.MILLI;

    /** As measured on real nodes. */
    static final long MAX_ELECTION_NANOS = 2 * World.SECOND;

    private final Simulation simulation;
    private final World world;
    private final Log log;
    private boolean electing;
    private long ableNanos;
    private boolean stopped;
    /** Counts the Raft groups: what was proposed to one never reaches the next. */
    private int group;

    /** For how long a leader may lack a majority and keeps its office. */
    long patienceNanos;

    /** How long it takes about to agree on an entry. */
    long commitNanos = World.MILLI;

    /** Whether commands that reach the leader during a commit share its entry. */
    boolean batches;

    /** The entry that further commands can still get into. */
    private @Nullable Open open;

    private record Open(int leader, int group, List<Log.Proposal> proposals, List<Runnable> otherwise) {}

    Raft(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.log = simulation.log;
    }

    void start() {
        elect();
        world.after(0, this::checkLeader);
    }

    /** The group has ended. Nothing is committed until the next one begins. */
    void stop() {
        stopped = true;
        group++;
    }

    void resume() {
        stopped = false;
        group++;
    }

    // ---- leading

    private void checkLeader() {
        world.after(100 * World.MILLI, this::checkLeader);
        if (log.leader < 0 || hasMajority(log.leader)) {
            ableNanos = world.now();
        } else if (world.now() - ableNanos >= patienceNanos) {
            log.leader = -1;
        }
        if (log.leader < 0 && !electing) {
            electing = true;
            long longestNanos = simulation.plan.hasCurrentAgents() ? MAX_ELECTION_NANOS : World.SECOND;
            world.after(world.between(200 * World.MILLI, longestNanos), this::elect);
        }
        for (Node node : simulation.nodes()) {
            boolean hearsOfLeader = log.leader >= 0 && world.reaches(log.leader, node.place);
            if (node.leads() && node.place != log.leader && node.isRunning() && (hearsOfLeader || world.chance(0.1))) {
                node.setLeads(false);
            }
        }
    }

    private boolean hasMajority(int place) {
        List<Node> nodes = simulation.nodes();
        if (stopped
                || !log.configured().contains(place)
                || !nodes.get(place).isRunning()
                || simulation.isFaulty(nodes.get(place))) {
            return false;
        }
        int reached = 0;
        for (int other : log.configured()) {
            if (other == place
                    || (nodes.get(other).isRunning() && world.reaches(place, other) && world.reaches(other, place))) {
                reached++;
            }
        }
        return 2 * reached > log.configured().size();
    }

    private void elect() {
        electing = false;
        List<Integer> able =
                log.configured().stream().filter(this::hasMajority).sorted().toList();
        if (!able.isEmpty()) {
            lead(able.get(world.random.nextInt(able.size())));
        }
    }

    private void lead(int place) {
        log.leader = place;
        Node leader = simulation.nodes().get(place);
        world.trace(() -> leader.name() + " leads");
        leader.setLeads(true);
        leader.fetch();
    }

    void transferLeadership() {
        List<Integer> able = log.configured().stream()
                .filter(place -> place != log.leader && hasMajority(place))
                .sorted()
                .toList();
        if (!able.isEmpty() && log.leader >= 0) {
            lead(able.get(world.random.nextInt(able.size())));
        }
    }

    // ---- the log

    void propose(Node from, Command command) {
        propose(from, command, result -> {});
    }

    /** It is sent to whoever leads, again and again, until it is in the log or the request's time is over. */
    void propose(Node from, Command command, Consumer<Result> answer) {
        propose(from, command, answer, world.now() + REQUEST_NANOS);
    }

    private void propose(Node from, Command command, Consumer<Result> answer, long untilNanos) {
        int proposedTo = group;
        Runnable again = () -> {
            if (world.now() < untilNanos) {
                world.after(RETRY_NANOS, () -> {
                    if (proposedTo == group) {
                        propose(from, command, answer, untilNanos);
                    }
                });
            }
        };
        int leader = log.leader;
        if (leader < 0 || !from.isRunning() || !world.reaches(from.place, leader)) {
            again.run();
            return;
        }
        world.message(from.place, leader, simulation.nodes().get(leader), () -> commit(leader, command, answer, again));
    }

    /** What a node found out as the leader is not sent on to the next one. */
    void proposeAsLeader(Node leader, Command command, Runnable done) {
        if (log.leader == leader.place) {
            commit(leader.place, command, _ -> done.run(), done);
        } else {
            done.run();
        }
    }

    private void commit(int leader, Command command, Consumer<Result> answer, Runnable otherwise) {
        Open entry = open;
        if (!batches || entry == null || entry.leader() != leader || entry.group() != group) {
            Open next = new Open(leader, group, new ArrayList<>(), new ArrayList<>());
            world.after(world.between(commitNanos / 2, commitNanos * 2), () -> append(next));
            entry = next;
            open = next;
        }
        entry.proposals().add(new Log.Proposal(command, answer));
        entry.otherwise().add(otherwise);
    }

    private void append(Open entry) {
        open = entry.equals(open) ? null : open;
        int leader = entry.leader();
        if (entry.group() != group || log.leader != leader || !hasMajority(leader)) {
            entry.otherwise().forEach(Runnable::run);
            return;
        }
        Node appender = simulation.nodes().get(leader);
        log.append(appender.nodeId, world.now(), entry.proposals());
        if (world.chance(world.duplicates)) {
            // whoever proposed it asked twice, because the first answer was late
            log.append(
                    appender.nodeId,
                    world.now(),
                    entry.proposals().stream()
                            .map(first -> new Log.Proposal(first.command(), _ -> {}))
                            .toList());
        }
        appender.fetch();
        for (Node node : simulation.nodes()) {
            if (node.place != leader) {
                world.after(world.between(node.lagNanos / 4, node.lagNanos), () -> node.deliver(true, node::fetch));
            }
        }
    }
}
