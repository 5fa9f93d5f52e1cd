package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** Of the member payments/a. A test may change them at any time. */
public final class TestSettings implements AgentSettings {
    public volatile HeartbeatMode heartbeat = HeartbeatMode.UDP;
    public volatile boolean isPod;
    public volatile int nodeCount = 1;
    public volatile int launchers;
    public volatile boolean waitsWhenReplaced;
    public volatile boolean hasCommand;
    public volatile boolean movesFailing;
    public volatile FenceAction onFence = FenceAction.NOTIFY;
    public volatile Optional<WhileLeaderOptions> whileLeader = Optional.empty();
    public volatile Optional<Duration> perShard = Optional.empty();
    public volatile StopMethod stop = StopMethod.DEFAULT;
    public volatile List<DeclaredProbe> probes = List.of();
    public volatile List<DeclaredProbe> hooks = List.of();
    public volatile Optional<CheckOptions> standbyCheck = Optional.empty();
    public volatile Optional<Duration> trial = Optional.empty();
    public volatile Optional<Duration> replacesAfter = Optional.of(Duration.ZERO);

    public static TestSettings withoutLease() {
        TestSettings settings = new TestSettings();
        settings.heartbeat = HeartbeatMode.TCP;
        return settings;
    }

    public static TestSettings of(LockedAgentState state) {
        return (TestSettings) state.settings();
    }

    public LockedAgentState state(LeaseClock clock) {
        return state(clock, _ -> {}, _ -> {});
    }

    public LockedAgentState state(LeaseClock clock, Consumer<String> lines, Consumer<String> errors) {
        return new LockedAgentState(
                this, new RuleFactory(Machine.UNKNOWN, new Random(3)), lines, new ErrorLog(errors), clock);
    }

    @Override
    public Optional<CheckOptions> standbyCheck() {
 return standbyCheck;
}

    @Override
    public String group() {
        return "payments";
    }

    @Override
    public String memberId() {
        return "a";
    }

    @Override
    public String memberName() {
        return "payments/a";
    }

    @Override
    public boolean hasExplicitMemberId() {
        return true;
    }

    @Override
    public boolean isPod() {
        return isPod;
    }

    @Override
    public int nodeCount() {
        return nodeCount;
    }

    @Override
    public HeartbeatMode heartbeat() {
        return heartbeat;
    }

    @Override
    public boolean waitsWhenReplaced() {
        return waitsWhenReplaced;
    }

    @Override
    public boolean hasCommand() {
        return hasCommand;
    }

    @Override
    public FenceAction onFence() {
        return onFence;
    }

    @Override
    public Optional<WhileLeaderOptions> whileLeader() {
        return whileLeader;
    }

    @Override
    public Optional<Duration> perShard() {
        return perShard;
    }

    @Override
    public boolean movesFailingShards() {
        return movesFailing;
    }

    @Override
    public StopMethod stop() {
        return stop;
    }

    @Override
    public Optional<HealthCheckTiming> check() {
        return Optional.empty();
    }

    @Override
    public int launchers() {
        return launchers;
    }

    @Override
    public List<DeclaredProbe> probes() {
        return probes;
    }

    @Override
    public List<DeclaredProbe> hooks() {
        return hooks;
    }

    @Override
    public Optional<Duration> trial() {
        return trial;
    }

    @Override
    public boolean joinsOnceOnly() {
        return false;
    }

    @Override
    public Optional<Duration> replacesAfter() {
        return replacesAfter;
    }
}
