package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupPolicy.Seats;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.LeadPriority;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The faults of {@link Plan#ofLiveness}. Half of those that can last never end. */
final class LivenessFaults extends Faults {
    private static final int ROOM = 1_000;
    private static final GroupPolicy OUTLASTING = GroupPolicy.outlasting(60_000, ROOM);
    private static final List<GroupPolicy> POLICIES = List.of(
            new GroupPolicy(1_000, 3, ROOM, Seats.THREE_IF_ROOM),
            new GroupPolicy(1_000, 5, ROOM, Seats.THREE_IF_ROOM),
            GroupPolicy.DEFAULT,
            GroupPolicy.DEFAULT,
            new GroupPolicy(5_000, 6, ROOM),
            OUTLASTING,
            OUTLASTING,
            OUTLASTING);

    private final GroundTruth conditions;

    LivenessFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
        conditions = simulation.groundTruth;
    }

    private void trace(String what) {
        world.trace(() -> "fault: " + what);
    }

    private void mayEnd(Runnable end) {
        if (chance(0.5)) {
            world.after(between(2 * World.SECOND, 100 * World.SECOND), end);
        }
    }

    private void changed(Agent agent, String what) {
        trace(agent.name() + " " + what);
        agent.host.changedNanos = world.now();
    }

    private void strike(String what, Consumer<Agent> fault) {
        Consumer<Agent> told = agent -> {
            changed(agent, what);
            fault.accept(agent);
        };
        leader().filter(_ -> chance(0.4)).ifPresentOrElse(told, () -> anyMember(client -> told.accept((Agent) client)));
    }

    // ---- the network

    void cutHttp() {
        Host.Http how = Host.Http.values()[1 + oneOf(3)];
        strike("loses HTTP: " + how, agent -> {
            agent.host.http = how;
            if (how == Host.Http.DROPPED) {
                agent.silenceStream();
            } else {
                agent.calls.breakStream();
            }
            mayEnd(() -> {
                changed(agent, "has HTTP again");
                agent.host.http = Host.Http.WORKS;
            });
        });
    }

    /** A firewall passes only the open streams of most members. It does not affect a member that joins afterwards. */
    void blockNewConnections() {
        List<Agent> agents = some(client -> client.alive, 0.8).stream()
                .map(Agent.class::cast)
                .toList();
        for (Agent agent : agents) {
            changed(agent, "can't open connections");
            agent.host.requestsTimeOut = true;
        }
        world.after(3 * World.SECOND, new MemberFaults(simulation, new SplittableRandom(oneOf(ROOM)))::begin);
        mayEnd(() -> agents.forEach(agent -> {
            changed(agent, "can open connections again");
            agent.host.requestsTimeOut = false;
        }));
    }

    void cutHeartbeats() {
        strike("loses its heartbeats", agent -> {
            agent.host.heartbeatsAreCut = true;
            mayEnd(() -> {
                changed(agent, "has heartbeats again");
                agent.host.heartbeatsAreCut = false;
            });
        });
    }

    // ---- the nodes and the API server

    void loseOnlyNode() {
        if (simulation.nodes().stream().allMatch(node -> node.alive)) {
            strike("knows only one node", agent -> {
                Node node = agent.calls.node();
                agent.host.onlyNode = Optional.of(node);
                crash(node);
                mayEnd(() -> restart(node));
            });
        }
    }

    /** For less time than the group can outlast. */
    void stopNodes() {
        if (world.now() - conditions.outageNanos > 30 * World.SECOND) {
            long nanos = between(5 * World.SECOND, 45 * World.SECOND);
            conditions.outageNanos = world.now();
            for (Node node : simulation.nodes()) {
                if (node.alive) {
                    crash(node);
                    world.after(nanos, () -> restart(node));
                }
            }
            if (chance(0.7)) {
                world.after(between(0, nanos), chance(0.5) ? this::endProgram : this::endAgent);
            }
        }
    }

    private void crash(Node node) {
        trace(node.name() + " is down");
        conditions.nodesChangedNanos = world.now();
        node.save();
        node.crash(false);
    }

    private void restart(Node node) {
        trace(node.name() + " is back");
        conditions.nodesChangedNanos = world.now();
        node.restart();
    }

    void stopApiServer() {
        setApiServer(true);
        mayEnd(() -> setApiServer(false));
        if (chance(0.5)) {
            world.after(between(0, 20 * World.SECOND), this::endProgram);
        }
    }

    private void setApiServer(boolean isDown) {
        trace("the API server is " + (isDown ? "down" : "back"));
        conditions.apiServerIsDown = isDown;
        simulation.pods.forEach(pod -> pod.operatorAway = isDown);
    }

    /** A full group stands for a full cluster, which would need 10,000 groups. The state remembers both refusals. */
    void fillCluster() {
        put(conditions.policy(), 1);
        world.after(3 * World.SECOND, new MemberFaults(simulation, new SplittableRandom(oneOf(ROOM)))::begin);
        mayEnd(() -> put(conditions.policy(), ROOM));
    }

    // ---- what people do

    void changePolicy() {
        int present = POLICIES.indexOf(conditions.policy().preempting(false));
        int next = present == 0 && chance(0.5) ? 1 : oneOf(POLICIES.size());
        put(POLICIES.get(next).preempting(chance(0.6)), conditions.isFull() ? 1 : ROOM);
    }

    private void put(GroupPolicy like, int maxMembers) {
        GroupPolicy policy = new GroupPolicy(
                like.intervalMillis(), like.misses(), maxMembers, like.seats(), like.preempts(), like.outlastMillis());
        trace(policy.toString());
        if (policy.seats() != conditions.policy().seats()) {
            conditions.seatsChangedNanos = world.now();
        }
        admin(new Command.PutPolicy(PAYMENTS, policy));
    }

    void prefer() {
        anyMember(client -> conditions.memberOf((Agent) client).ifPresent(member -> {
            Map<String, String> metadata = new HashMap<>(member.spec().metadata());
            metadata.put(LeadPriority.KEY, Integer.toString(1 + oneOf(9)));
            trace(client.name() + " gets priority " + metadata.get(LeadPriority.KEY));
            amend(client, new Amendment.Described(metadata));
            if (chance(0.3)) {
                world.after(between(0, 30 * World.SECOND), () -> lose((Agent) client));
            }
        }));
    }

    /** As in a node, the heir must answer a probe first. */
    void chooseLeader() {
        Node node = anyNode();
        List<Member> standbys = node.alive ? node.state.standbys(PAYMENTS, ROOM) : List.of();
        if (!standbys.isEmpty()) {
            Member transferee = standbys.get(oneOf(standbys.size()));
            long token = node.state.leader(PAYMENTS).orElseThrow().leadOrder();
            node.availability.prober(() -> {}).check(PAYMENTS, transferee, answer -> {
                trace(transferee.memberId() + " is to lead, and is " + answer);
                if (answer.isAvailable()) {
                    simulation.raft.propose(
                            node,
                            new Command.MoveLead(
                                    PAYMENTS, token, transferee.memberId(), transferee.incarnation(), true));
                }
            });
        }
    }

    void drain() {
        strike("is drained", agent -> {
            amend(agent, new Amendment.Drained(true));
            mayEnd(() -> {
                changed(agent, "is no longer drained");
                amend(agent, new Amendment.Drained(false));
            });
        });
    }

    private void amend(Client client, Amendment amendment) {
        admin(new Command.Amend(PAYMENTS, client.memberId, OptionalLong.empty(), List.of(amendment)));
    }

    void evict() {
        strike(
                "is evicted",
                agent -> admin(
                        new Command.Revoke(PAYMENTS, agent.memberId, OptionalLong.of(agent.heartbeat.incarnation()))));
    }

    // ---- processes

    void loseMachine() {
        anyMember(client -> lose((Agent) client));
    }

    private void lose(Agent agent) {
        changed(agent, "is lost with its machine");
        // nobody is left to say goodbye for an earlier agent of this machine either
        simulation.agents().stream()
                .filter(one -> one.equals(agent) || (!one.alive && one.host.equals(agent.host)))
                .forEach(one -> one.needsItsLease = true);
        if (agent instanceof PodAgent ofPod) {
            ofPod.ends = true;
            ofPod.endApplication();
            ofPod.die();
        } else {
            agent.dieWithApplication();
        }
    }

    /** In a pod, the whole container is killed, and the kubelet may take its time to start it again. */
    void endProgram() {
        strike("loses its program", agent -> {
            if (agent instanceof PodAgent ofPod) {
                ofPod.pod.applicationCrashes(skewedBetween(World.MILLI, 100 * World.SECOND));
            } else if (agent.options.hasCommand()) {
                agent.crashCommand();
                restartOnceEnded(agent);
            }
        });
    }

    void endAgent() {
        boolean kills = chance(0.4);
        strike(kills ? "is killed" : "gets SIGTERM", agent -> {
            if (kills) {
                agent.needsItsLease |= !agent.isPod() && !agent.options.hasSupervisor();
                agent.die();
            } else {
                agent.leave();
            }
            if (chance(0.7)) {
                restartOnceEnded(agent);
            }
        });
    }

    private void restartOnceEnded(Agent agent) {
        world.after(between(World.SECOND, 5 * World.SECOND), () -> {
            if (agent.alive) {
                restartOnceEnded(agent);
            } else if (simulation.agents().stream().noneMatch(other -> other.alive && other.host.equals(agent.host))) {
                simulation.addClient(between(0, Long.MAX_VALUE), PAYMENTS, agent.memberId);
            }
        });
    }

    void hangProgram() {
        strike(
                "fails its check, if it has one",
                agent -> agent.setHealthy(agent.options.check().isEmpty()));
    }
}
