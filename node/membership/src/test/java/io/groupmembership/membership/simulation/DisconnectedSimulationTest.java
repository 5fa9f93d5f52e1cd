package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that answers heartbeats but has no HTTP keeps no work from being done. */
@Tag("slow")
class DisconnectedSimulationTest {
    private static final List<GroupPolicy> POLICIES = List.of(
            GroupPolicy.DEFAULT,
            new GroupPolicy(1_000, 3, 10, GroupPolicy.Seats.THREE),
            GroupPolicy.outlasting(100_000, 10));

    /** The bound for the longest of these policies. */
    private static final int BOUND_SECONDS = 245;

    private static final Parts HIDES_ITS_WORK = says(_ -> RunningWork.UNKNOWN);

    private static final Parts SKIPS_THE_API_CHECK = new Parts() {
        @Override
        Availability availability(Availability real) {
            return real.isAvailable() ? Availability.RESPONSIVE : real;
        }
    };

    @Test
    void aDisconnectedStandbyThatRunsShardsIsPassedOverBeforeTheLeaderCrashes() {
        Parts mutation = new Parts() {
            @Override
            FailoverCoordinator failoverCoordinator(FailoverCoordinator.Log log, AvailabilityProber prober) {
                return new FailoverCoordinator(log, prober) {
                    @Override
                    public List<PeerMessage.ProbeRequest> onDisconnected(
                            Map<PeerMessage.ProbeRequest, Disconnection> members, LongConsumer replaceable) {
                        Map<PeerMessage.ProbeRequest, Disconnection> stalled = new HashMap<>(members);
                        stalled.values().removeIf(said -> !said.availability().isStalled());
                        return super.onDisconnected(stalled, replaceable);
                    }
                };
            }
        };
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            group.setShards(3);
            Agent a = group.joinApplication("a");
            Agent b = group.joinApplication("b");
            Agent c = group.joinApplication("c");
            group.run(40);
            long incarnation = group.member(b).incarnation();
            group.dropHttp(b);
            group.run(30);

            a.dieWithApplication();
            group.run(25);

            assertThat(c.knowsThatItLeads()).isTrue();
            group.run(120);
            assertThat(group.member(b).incarnation()).isEqualTo(incarnation);
        });
    }

    @Test
    void aShardThatItsOwnerHasNotHeardOfMovesOn() {
        POLICIES.forEach(policy -> Scenario.check(policy, HIDES_ITS_WORK, group -> {
            List<Agent> agents = shareSixShards(group);
            stopAsHttpIsLost(group, agents);

            group.run(BOUND_SECONDS);

            assertThat(shardsOf(agents.getLast())).isEqualTo(6);
        }));
    }

    @Test
    void aShardThatItsOwnerCannotReleaseMovesOn() {
        POLICIES.forEach(policy -> Scenario.check(policy, HIDES_ITS_WORK, group -> {
            List<Agent> agents = shareSixShards(group);
            agents.get(1).host.requestsTimeOut = true;
            recallOneShard(group, agents.get(1), agents.getLast());

            group.run(BOUND_SECONDS);

            assertThat(shardsOf(agents.getFirst()) + shardsOf(agents.getLast())).isEqualTo(6);
        }));
    }

    @Test
    void aLeadThatItsHolderHasNotHeardOfMovesOn() {
        Parts mutation = says(real -> new RunningWork(RunningWork.Lead.UNUSED, real.shards()));
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            group.setShards(2);
            Agent a = group.joinApplication("a");
            Agent b = group.joinApplication("b");
            Agent c = group.joinApplication("c");
            group.run(40);
            assertThat(shardsOf(b)).isEqualTo(1);
            group.dropHttp(b);
            group.resign(a);
            group.run(3);
            assertThat(group.simulation.groundTruth.state().leader(Faults.PAYMENTS))
                    .contains(group.member(b));

            group.run(60);

            assertThat(c.knowsThatItLeads()).isTrue();
        });
    }

    @Test
    void aDisconnectedOwnerDoesNotBlockAChangeOfTheCount() {
        Scenario.check(GroupPolicy.DEFAULT, HIDES_ITS_WORK, group -> {
            List<Agent> agents = shareSixShards(group);
            group.dropHttp(agents.get(1));
            group.setShards(8);
            group.run(20);
            // the liveness checks don't know that shards without an owner wait for the change of the count
            group.simulation.world.runUntil(group.simulation.world.now() + 40 * World.SECOND);

            assertThat(shardsOf(agents.getFirst()) + shardsOf(agents.getLast())).isEqualTo(8);
        });
    }

    @Test
    void anOwnerThatRunsAllItsShardsIsLeftAlone() {
        Parts mutation = says(real -> new RunningWork(real.lead(), real.shards() - 1));
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            List<Agent> agents = shareSixShards(group);
            group.dropHttp(agents.get(1));
            recallOneShard(group, agents.get(1), agents.getLast());

            group.run(300);

            assertThat(shardsOf(agents.get(1))).isEqualTo(2);
        });
    }

    @Test
    void aNewcomerGetsNoOwnerRemovedIfMostAreDisconnected() {
        POLICIES.forEach(policy -> Scenario.check(policy, SKIPS_THE_API_CHECK, group -> {
            List<Agent> owners = joinNewcomerDuringFault(group, 4);
            assertThat(runningShards(group)).isEqualTo(18);

            owners.forEach(owner -> owner.host.requestsTimeOut = false);
            group.run(60);

            assertThat(group.simulation.agents())
                    .map(DisconnectedSimulationTest::shardsOf)
                    .containsOnly(4);
            assertThat(group.simulation.checks.removals()).isZero();
        }));
    }

    @Test
    void noFurtherShardIsRecalledWhileADisconnectedOwnerHoldsARecalledOne() {
        Parts mutation = new Parts() {
            @Override
            ShardPlanner shardPlanner(TransfereeCheck transferees) {
                return new ShardPlanner(transferees) {
                    @Override
                    protected boolean hasBlockedRecall(ShardMap map) {
                        return false;
                    }
                };
            }
        };
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            // with so many shards, three may be recalled at a time
            List<Agent> owners = shareAmongFour(group, 24);
            owners.forEach(owner -> owner.host.requestsTimeOut = true);
            recallOneShard(group, owners.getFirst(), owners.getLast());
            recallOneShard(group, owners.getLast(), owners.getFirst());
            group.run(30);
            group.joinPerShard("e");

            group.run(BOUND_SECONDS);

            assertThat(runningShards(group)).isEqualTo(22);
        });
    }

    @Test
    void disconnectedOwnersAreRemovedIfTheyAreOnlyHalfOfAll() {
        POLICIES.forEach(policy -> Scenario.check(policy, HIDES_ITS_WORK, group -> {
            joinNewcomerDuringFault(group, 2);

            assertThat(runningShards(group)).isEqualTo(20);
        }));
    }

    @Test
    void aDrainedOwnerIsRemovedAlthoughMostAreDisconnected() {
        Scenario.check(GroupPolicy.DEFAULT, HIDES_ITS_WORK, group -> {
            Agent drained = joinNewcomerDuringFault(group, 4).getFirst();
            // it does not hear of the drain, so only the shard that it has stopped is idle
            group.dropHttp(drained);
            group.amend(drained, new Command.Amendment.Drained(true));

            group.run(60);

            assertThat(group.simulation.groundTruth.memberOf(drained)).isEmpty();
            assertThat(group.simulation.checks.removals()).isEqualTo(1);
        });
    }

    @Test
    void anOverloadStopsNoWork() {
        POLICIES.forEach(policy -> Scenario.check(policy, SKIPS_THE_API_CHECK, group -> {
            List<Agent> agents = shareSixShards(group);
            agents.forEach(agent -> agent.host.requestsTimeOut = true);
            recallOneShard(group, agents.get(1), agents.getLast());

            group.run(BOUND_SECONDS);

            assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsExactly(2, 1, 2);
        }));
    }

    @Test
    void anOverloadOfOnlyTheWritesStopsNoWork() {
        Parts mutation = new Parts() {
            @Override
            RunningWork runningWork(RunningWork real) {
                return new RunningWork(RunningWork.Lead.UNUSED, 1);
            }
        };
        POLICIES.forEach(policy -> Scenario.check(policy, mutation, group -> {
            List<Agent> agents = shareSixShards(group);
            agents.forEach(agent -> agent.host.writesAreRefused = true);
            recallOneShard(group, agents.get(1), agents.getLast());

            group.run(BOUND_SECONDS);

            assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsExactly(2, 1, 2);
        }));
    }

    @Test
    void aMemberWhoseStreamHasJustEndedGetsNoShard() {
        Parts mutation = new Parts() {
            @Override
            Availability availability(Availability real) {
                return real == Availability.CONNECTING ? Availability.AVAILABLE : real;
            }
        };
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            List<Agent> agents = shareSixShards(group);
            agents.get(1).host.http = Host.Http.REFUSED;
            agents.get(1).calls.breakStream();
            agents.getFirst().leave();

            group.run(10);

            assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsExactly(0, 2, 4);
        });
    }

    private static List<Agent> shareSixShards(Scenario group) {
        group.setShards(6);
        List<Agent> agents = Stream.of("a", "b", "c").map(group::joinPerShard).toList();
        group.run(40);
        assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsOnly(2);
        return agents;
    }

    private static List<Agent> shareAmongFour(Scenario group, int shards) {
        group.setShards(shards);
        List<Agent> agents =
                Stream.of("a", "b", "c", "d").map(group::joinPerShard).toList();
        group.run(60);
        assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsOnly(shards / 4);
        return agents;
    }

    /** The first so many of four owners can't open connections, and then a healthy member joins. Returns the owners. */
    private static List<Agent> joinNewcomerDuringFault(Scenario group, int disconnected) {
        List<Agent> owners = shareAmongFour(group, 20);
        owners.subList(0, disconnected).forEach(owner -> owner.host.requestsTimeOut = true);
        group.joinPerShard("e");
        group.run(BOUND_SECONDS);
        return owners;
    }

    private static int runningShards(Scenario group) {
        return group.simulation.agents().stream()
                .mapToInt(DisconnectedSimulationTest::shardsOf)
                .sum();
    }

    /** The member b loses HTTP, and gets one of a's shards before its agent can notice that. */
    private static void stopAsHttpIsLost(Scenario group, List<Agent> agents) {
        group.dropHttp(agents.get(1));
        agents.getFirst().leave();
        group.run(10);
        assertThat(agents).map(DisconnectedSimulationTest::shardsOf).containsExactly(0, 2, 3);
    }

    private static void recallOneShard(Scenario group, Agent from, Agent to) {
        int shard = from.workers.getFirst().work.keySet().iterator().next().shard();
        group.propose(new Command.MoveShards(
                Faults.PAYMENTS, List.of(new Command.ShardMove(group.member(to).incarnation(), List.of(shard)))));
    }

    private static int shardsOf(Agent agent) {
        return agent.workers.stream().mapToInt(worker -> worker.work.size()).sum();
    }

    private static Parts says(UnaryOperator<RunningWork> change) {
        return new Parts() {
            @Override
            RunningWork runningWork(RunningWork real) {
                return real.equals(RunningWork.UNKNOWN) ? real : change.apply(real);
            }
        };
    }
}
