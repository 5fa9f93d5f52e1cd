package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.HelloHint;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.StreamSuspension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idle members do without a stream, and miss nothing. A scenario with a mutation must fail with it. */
@Tag("slow")
class IdleSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 20;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("idle", Plan::ofIdle, 0, QUICK_SEEDS))
                .isGreaterThan(2L * QUICK_SEEDS);
    }

    @Test
    void aMemberThatWasUnreachableJoinsAgainAfterALongBackoff() {
        assertThat(Simulation.run(Plan.ofIdle(2_612), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    /** In these, an idle member is evicted from a group that outlasts outages, and stops answering before its removal. */
    @ParameterizedTest
    @ValueSource(longs = {1147, 1273, 1652})
    void aMemberJoinsAgainAfterItsLateGoodbye(long seed) {
        assertThat(Simulation.run(Plan.ofIdle(seed), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void theChecksAllowAStopIfANodeDiesWithTwoSeatsOfTheLeader() {
        assertThat(Simulation.run(Plan.ofIdle(1653), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void theChecksAllowAFencedMemberToCloseItsStreamWhenItLeaves() {
        assertThat(Simulation.run(Plan.ofIdle(1140), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void anIdleNewcomerOpensNoStream() {
        Group group = new Group(Parts.PRODUCTION);

        List<Agent> newcomers = group.addNewcomers(_ -> {});
        group.run(30_000);

        // one that joins as not ready connects, to hear that it has become ready
        assertThat(newcomers)
                .allMatch(agent -> agent.hasValidLease() && !agent.calls.hasStream())
                .anyMatch(agent -> agent.calls.openedStreams == 0);
        assertThat(group.probe(newcomers.getFirst(), 150)).containsExactly(Availability.AVAILABLE);
    }

    @Test
    void aNewcomerThatNoPingReachesOpensItsStream() {
        Parts mutation = new Parts() {
            @Override
            StreamSuspension streamSuspension(SplittableRandom random) {
                return new StreamSuspension(random) {
                    @Override
                    protected Duration suspendUntilFirstPing() {
                        return super.suspendUntilFirstPing().plusSeconds(35);
                    }
                };
            }
        };
        check(mutation, group -> {
            List<Agent> newcomers = group.addNewcomers(host -> host.heartbeatsAreCut = true);
            group.run(1_200);

            assertThat(newcomers).allMatch(agent -> agent.calls.hasStream());
        });
    }

    @Test
    void aNewcomerWithoutUdpOpensItsStream() {
        Group group = new Group(Parts.PRODUCTION);

        List<Agent> newcomers = group.addNewcomers(host -> host.pingPath = DatagramPath.TCP);
        group.run(30_000);

        assertThat(newcomers).allMatch(agent -> agent.calls.hasStream());
    }

    @Test
    void aNewcomerLeadsIfAllOthersLeaveAtOnce() {
        Group group = new Group(Parts.PRODUCTION);
        Agent last = group.addNewcomers(_ -> {}).getLast();

        group.simulation.agents().stream().filter(agent -> !agent.equals(last)).forEach(Agent::leave);
        group.run(20_000);

        assertThat(last.knowsThatItLeads()).isTrue();
    }

    @Test
    void aChangeArrivesAtOnceAlthoughItsFirstPingIsLost() {
        check(noticeOf(1), group -> {
            for (Agent agent : group.idle) {
                agent.host.heartbeatsAreCut = true;
                group.propose(agent.calls.amend(agent.heartbeat.incarnation(), new Command.Amendment.Drained(true)));
            }
            group.run(40);
            group.idle.forEach(agent -> agent.host.heartbeatsAreCut = false);
            group.run(200);
            assertThat(group.idle).allMatch(agent -> agent.wasToldDrained);
            group.run(15_000);
            assertThat(group.idle).noneMatch(agent -> agent.calls.hasStream());
        });
    }

    @Test
    void onlyAMemberThatMayGetWorkConnectsAheadOfTheIdleOnes() {
        Group group = new Group(Parts.PRODUCTION);
        Agent drained = group.idle.getFirst();
        Agent offered = group.idle.getLast();
        drained.host.http = Host.Http.DROPPED;
        offered.host.http = Host.Http.DROPPED;
        group.propose(drained.calls.amend(drained.heartbeat.incarnation(), new Command.Amendment.Drained(true)));

        assertThat(group.probe(offered, 500)).isEmpty();
        assertThat(drained.state.lifecycle().isSuspended()).isFalse();
        assertThat(drained.state.lifecycle().hint()).contains(HelloHint.IDLE);
        assertThat(offered.state.lifecycle().hint()).isEmpty();

        drained.host.http = group.nextInLine().host.http;
        assertThat(group.probe(drained, 150))
                .as("an offer replaces the waiting attempt")
                .hasSize(1);
        assertThat(drained.wasToldDrained).isTrue();
    }

    @Test
    void aRemovedIdleMemberDoesNotConnectAheadOfTheIdleOnes() {
        Group group = new Group(Parts.PRODUCTION);
        Agent removed = group.idle.getLast();
        removed.host.heartbeatsAreCut = true;
        removed.host.http = Host.Http.DROPPED;
        group.run(25_000);

        removed.host.heartbeatsAreCut = false;
        group.run(5_000);

        assertThat(removed.state.lifecycle().isSuspended()).isFalse();
        assertThat(removed.state.lifecycle().hint()).contains(HelloHint.IDLE);
    }

    @Test
    void aRemovalDoesNotEndTheNoticeToAMemberThatWasNextInLine() {
        Group group = new Group(Parts.PRODUCTION);
        group.idle.forEach(agent -> agent.host.heartbeatsAreCut = true);
        group.run(9_500);
        while (!group.idle.contains(group.nextInLine())) {
            group.nextInLine().leave();
            group.run(100);
        }

        group.assertRejoin(group.nextInLine(), 12_000, 8_000);
    }

    @Test
    void anOfferEndsTheBackoffOfAnIdleMemberWhoseStreamBroke() {
        Group group = new Group(Parts.PRODUCTION);
        Agent offered = group.idle.getLast();
        assertThat(group.probe(offered, 150)).as("an offer opens the stream").hasSize(1);
        offered.host.http = Host.Http.REFUSED;
        offered.calls.breakStream();
        group.run(20_000);

        offered.host.http = Host.Http.WORKS;

        assertThat(group.probe(offered, 150)).singleElement().matches(Availability::isAvailable);
    }

    @Test
    void aMemberThatBecomesNextInLineConnects() {
        Parts mutation = new Parts() {
            @Override
            boolean notifiesNextInLine() {
                return false;
            }
        };
        check(mutation, group -> {
            for (int i = 0; i < 4; i++) {
                group.nextInLine().leave();
                group.run(1_000);
                assertThat(group.nextInLine().calls.hasStream()).isTrue();
            }
        });
    }

    @Test
    void theDeathOfANodeAndASnapshotMakeNoIdleMemberConnect() {
        Parts mutation = new Parts() {
            @Override
            boolean newMonitorsKnowFingerprints() {
                return false;
            }
        };
        check(mutation, group -> {
            int before = group.openedStreams();
            Node node = group.simulation.nodes().getLast();
            node.crash(true);
            group.run(30_000);
            node.restart();
            group.run(60_000);
            assertThat(group.openedStreams()).isEqualTo(before);
        });
    }

    @Test
    void anOutageOfAllNodesMakesNoIdleMemberConnect() {
        check(firstPollAfter(Duration.ofSeconds(13)), group -> {
            int before = group.openedStreams();
            group.stopNodesFor(20_000);
            group.run(30_000);
            assertThat(group.openedStreams()).isEqualTo(before);
            assertThat(group.idle).allMatch(Agent::hasValidLease);
        });
    }

    @Test
    void afterALongOutageThePollsEndWithTheFirstPing() {
        Group group = new Group(Parts.PRODUCTION);
        group.stopNodesFor(200_000);
        group.run(10_000);
        int before = group.openedStreams();
        group.run(60_000);
        assertThat(group.openedStreams()).isEqualTo(before);
        assertThat(group.idle).allMatch(agent -> agent.hasValidLease() && !agent.calls.hasStream());
    }

    @Test
    void pingsOverTcpResumeTheStreamOnlyIfUdpDoesNotComeBack() {
        Group group = new Group(Parts.PRODUCTION);
        group.idle.forEach(agent -> agent.host.pingPath = DatagramPath.TCP);
        group.run(65_000);
        assertThat(group.idle).noneMatch(agent -> agent.calls.hasStream());
        group.run(20_000);
        assertThat(group.idle).allMatch(agent -> agent.calls.hasStream());
    }

    @Test
    void aRemovedMemberJoinsAgainSoonAfterItsNetworkIsBack() {
        check(noticeOf(5), group -> group.assertRejoin(group.idle.getLast(), 25_000, 8_000));
    }

    @Test
    void afterALongPartitionItFindsOutByPolling() {
        check(firstPollAfter(Duration.ofDays(1)), group -> group.assertRejoin(group.idle.getLast(), 200_000, 45_000));
    }

    @Test
    void anIdleMemberIsAvailableOnlyIfItCanConnect() {
        Parts mutation = new Parts() {
            @Override
            boolean probesOfferWork() {
                return false;
            }
        };
        check(mutation, group -> {
            group.idle.getLast().host.http = Host.Http.DROPPED;
            assertThat(group.probe(group.idle.getFirst(), 150)).containsExactly(Availability.AVAILABLE);
            assertThat(group.probe(group.idle.getLast(), 3_200)).singleElement().matches(Availability::isDisconnected);
        });
    }

    private static void check(Parts mutation, Consumer<Group> scenario) {
        scenario.accept(new Group(Parts.PRODUCTION));
        assertThatThrownBy(() -> scenario.accept(new Group(mutation)))
                .isInstanceOfAny(AssertionError.class, Violation.class);
    }

    private static Parts noticeOf(int pings) {
        return new Parts() {
            @Override
            int noticePings() {
                return pings;
            }
        };
    }

    private static Parts firstPollAfter(Duration delay) {
        return new Parts() {
            @Override
            StreamSuspension streamSuspension(SplittableRandom random) {
                return new StreamSuspension(random) {
                    @Override
                    protected Duration delayAfterPing(long intervalNanos) {
                        return delay;
                    }
                };
            }
        };
    }

    /** Twelve agents with the default policy, at rest. Some are of 0.3.0. */
    private static final class Group {
        private final Simulation simulation;
        private final List<Agent> idle;

        Group(Parts parts) {
            List<Fault> faults = List.of(new Fault(Fault.Kind.IDLE_MEMBERS, 0, 0));
            simulation = new Simulation(
                    new Plan(1, 3, false, GroupPolicy.DEFAULT, Plan.Ending.NOTHING_HEALS, faults), parts, null);
            simulation.hasApplications = true;
            simulation.hasCommands = true;
            simulation.start();
            run(5_000);
            for (int i = 0; i < 12; i++) {
                simulation.addClient(100L * i, Faults.PAYMENTS, "m" + i);
                run(300);
            }
            run(30_000);
            idle = simulation.agents().stream()
                    .filter(agent -> !agent.isReleased && !agent.knowsThatItLeads() && !agent.equals(nextInLine()))
                    .toList();
            assertThat(idle).hasSizeGreaterThan(5);
            assertThat(simulation.agents()).allMatch(agent -> agent.calls.hasStream() != idle.contains(agent));
        }

        void run(long millis) {
            simulation.groundTruth.observe();
            simulation.world.runUntil(simulation.world.now() + millis * World.MILLI);
        }

        /** Lets further members join, and returns those of this release. */
        List<Agent> addNewcomers(Consumer<Host> setUp) {
            List<Agent> earlier = List.copyOf(simulation.agents());
            for (int i = 12; i < 16; i++) {
                simulation.addClient(100L * i, Faults.PAYMENTS, "m" + i);
            }
            List<Agent> newcomers = simulation.agents().stream()
                    .filter(agent -> !earlier.contains(agent) && !agent.isReleased)
                    .toList();
            newcomers.forEach(agent -> setUp.accept(agent.host));
            run(300);
            assertThat(newcomers)
                    .isNotEmpty()
                    .allMatch(agent -> simulation.groundTruth.memberOf(agent).isPresent());
            return newcomers;
        }

        void propose(Command command) {
            simulation.raft.propose(simulation.nodes().getFirst(), command);
        }

        Agent nextInLine() {
            return (Agent) simulation.clientOf(
                    simulation.groundTruth.state().standbys(Faults.PAYMENTS, 1).getFirst());
        }

        int openedStreams() {
            return idle.stream().mapToInt(agent -> agent.calls.openedStreams).sum();
        }

        void stopNodesFor(long millis) {
            simulation.nodes().forEach(Node::save);
            simulation.nodes().forEach(node -> node.crash(false));
            run(millis);
            simulation.nodes().forEach(Node::restart);
        }

        List<Availability> probe(Agent agent, long millis) {
            List<Availability> answers = new ArrayList<>();
            Member member = simulation.groundTruth.memberOf(agent).orElseThrow();
            simulation.nodes().getFirst().availability.prober(() -> {}).check(Faults.PAYMENTS, member, answers::add);
            run(millis);
            return answers;
        }

        void assertRejoin(Agent agent, long partitionMillis, long withinMillis) {
            agent.host.heartbeatsAreCut = true;
            agent.host.http = Host.Http.DROPPED;
            run(partitionMillis);
            assertThat(simulation.groundTruth.memberOf(agent)).isEmpty();
            agent.host.heartbeatsAreCut = false;
            agent.host.http = Host.Http.WORKS;
            run(withinMillis);
            assertThat(agent.state.snapshot().state()).isEqualTo(MemberState.MEMBER);
        }
    }
}
