package io.groupmembership.bench;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.Optional;

/** Gives a {@link BenchAgent} the settings of {@code gm join GROUP --id ID}. */
record BenchAgentSettings(String group, String memberId, int nodeCount) implements AgentSettings {
    @Override
    public String memberName() {
        return memberId;
    }

    @Override
    public boolean hasExplicitMemberId() {
        return true;
    }

    @Override
    public boolean isPod() {
        return false;
    }

    @Override
    public HeartbeatMode heartbeat() {
        return HeartbeatMode.UDP;
    }

    @Override
    public boolean waitsWhenReplaced() {
        return false;
    }

    @Override
    public boolean hasCommand() {
        return false;
    }

    @Override
    public FenceAction onFence() {
        return FenceAction.NOTIFY;
    }

    @Override
    public Optional<WhileLeaderOptions> whileLeader() {
        return Optional.empty();
    }

    @Override
    public Optional<Duration> perShard() {
        return Optional.empty();
    }

    @Override
    public boolean movesFailingShards() {
        return false;
    }

    @Override
    public StopMethod stop() {
        return StopMethod.DEFAULT;
    }

    @Override
    public Optional<HealthCheckTiming> check() {
        return Optional.empty();
    }
}
