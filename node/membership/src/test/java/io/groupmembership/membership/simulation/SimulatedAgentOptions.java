package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The options of a simulated agent. */
record SimulatedAgentOptions(
        String group,
        String memberId,
        boolean isPod,
        int nodeCount,
        HeartbeatMode heartbeat,
        boolean hasCommand,
        Optional<WhileLeaderOptions> whileLeader,
        Optional<Duration> perShard,
        StopMethod stop,
        Optional<Timing> check,
        Optional<Timing> standbyCheck)
        implements AgentSettings {

    record Timing(Duration interval, int failures, Duration start) implements HealthCheckTiming {}

    private static final Timing TIMING = new Timing(Duration.ofSeconds(1), 1, Duration.ofSeconds(1));

    /** Any that the simulation's plan allows. */
    static SimulatedAgentOptions draw(Simulation simulation, Client client, boolean isPod) {
        SplittableRandom random = new SplittableRandom(client.number + 1);
        if (simulation.plan.checksLiveness()) {
            return ofWorker(simulation, client, isPod, random);
        }
        boolean mayHaveMore = simulation.hasCommands && client.hasLease();
        boolean whileLeader = mayHaveMore && random.nextInt(3) >= (simulation.hasShards ? 2 : 1);
        boolean isChecked = mayHaveMore && random.nextInt(3) > 0;
        Duration stopTime =
                Duration.ofMillis(List.of(0, 700, whileLeader ? 2_200 : 1_400).get(random.nextInt(3)));
        Duration grace = Duration.ofSeconds(random.nextInt(2) * 6L);
        // an agent without a lease or a command would only join
        boolean hasCommand = !isPod && (random.nextBoolean() || whileLeader || !client.hasLease());
        boolean perShard =
                hasCommand && !whileLeader && simulation.hasShards && client.hasLease() && random.nextBoolean();
        return new SimulatedAgentOptions(
                client.group.name(),
                client.memberId,
                isPod,
                simulation.nodes().size(),
                client.hasLease() || simulation.parts.leadsWithoutLease() ? HeartbeatMode.UDP : HeartbeatMode.TCP,
                hasCommand,
                Optional.of(new WhileLeaderOptions(stopTime, false, false, Duration.ZERO))
                        .filter(_ -> whileLeader),
                Optional.of(stopTime).filter(_ -> perShard),
                new StopMethod(
                        StopSignal.TERM,
                        false,
                        whileLeader || perShard || simulation.hasJobs ? grace : Duration.ZERO,
                        Optional.empty(),
                        false),
                Optional.of(TIMING).filter(_ -> isChecked),
                Optional.of(TIMING).filter(_ -> whileLeader && simulation.hasStandbyChecks && random.nextInt(4) > 0));
    }

    /** Only the rules of a stop command need this number. */
    @Override
    public int launchers() {
        return isSidecar() && stop.command().isPresent() ? 1 : 0;
    }

    @Override
    public boolean isInjected() {
        return isSidecar();
    }

    /** A member that takes its group's kind of work, with the default stop time. */
    private static SimulatedAgentOptions ofWorker(
            Simulation simulation, Client client, boolean isPod, SplittableRandom random) {
        boolean hasDeadlines = random.nextInt(3) > 0 && !(isPod && simulation.hasShards);
        boolean whileLeader = hasDeadlines && !simulation.hasShards;
        Duration stopTime = Duration.ofSeconds(2);
        return new SimulatedAgentOptions(
                client.group.name(),
                client.memberId,
                isPod,
                simulation.nodes().size(),
                HeartbeatMode.UDP,
                !isPod && (hasDeadlines || random.nextBoolean()),
                Optional.of(new WhileLeaderOptions(stopTime, false, false, Duration.ZERO))
                        .filter(_ -> whileLeader),
                Optional.of(stopTime).filter(_ -> hasDeadlines && !whileLeader),
                new StopMethod(
                        StopSignal.TERM,
                        false,
                        Duration.ofSeconds(hasDeadlines && random.nextBoolean() ? 60 : 0),
                        Optional.of("demote").filter(_ -> hasDeadlines && !isPod && random.nextInt(3) == 0),
                        isPod && random.nextBoolean()),
                Optional.of(TIMING).filter(_ -> whileLeader && random.nextInt(3) == 0),
                Optional.empty());
    }

    @Override
    public String memberName() {
        return memberId;
    }

    @Override
    public boolean hasExplicitMemberId() {
        return true;
    }

    @Override
    public Optional<Duration> replacesAfter() {
        return Optional.of(Duration.ZERO);
    }

    @Override
    public boolean waitsWhenReplaced() {
        return isPod;
    }

    @Override
    public boolean movesFailingShards() {
        return true;
    }

    @Override
    public FenceAction onFence() {
        return FenceAction.NOTIFY;
    }
}
