package io.groupmembership.bench;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.sidecar.rules.Health;
import io.groupmembership.sidecar.rules.OnFence;
import io.groupmembership.sidecar.rules.Settings;
import io.groupmembership.sidecar.rules.StopMethod;
import io.groupmembership.sidecar.rules.WhileLeader;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code gm join GROUP --id ID}. */
record BenchAgentSettings(String group, String memberId, int nodeCount) implements Settings {
    @Override
    public String memberName() {
        return memberId;
    }

    @Override
    public boolean isNamed() {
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
    public OnFence onFence() {
        return OnFence.NOTIFY;
    }

    @Override
    public Optional<WhileLeader.Options> whileLeader() {
        return Optional.empty();
    }

    @Override
    public Optional<Duration> perShard() {
        return Optional.empty();
    }

    @Override
    public boolean movesFailing() {
        return false;
    }

    @Override
    public StopMethod stop() {
        return StopMethod.USUAL;
    }

    @Override
    public Optional<Health.Timing> check() {
        return Optional.empty();
    }
}
