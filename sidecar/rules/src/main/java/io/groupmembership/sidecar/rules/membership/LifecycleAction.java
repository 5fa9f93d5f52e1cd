package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * An action that the {@link MemberLifecycle} needs its caller to carry out. Report the result to the stage that it
 * names.
 */
public sealed interface LifecycleAction {
    /**
     * Choose the addresses that the next join announces.
     *
     * @param remoteNodes the nodes that a node has named when it refused loopback; empty if none has
     */
    record ChooseAddress(JoinStage joinStage, List<HostPort> remoteNodes) implements LifecycleAction {}

    record Join(JoinStage joinStage, JoinStage.Request request) implements LifecycleAction {}

    /** Open the member's event stream, and read it until it ends. */
    record Watch(WatchStage watch, long incarnation, UUID instance) implements LifecycleAction {}

    /** Check whether the application would answer heartbeats. Report to {@link MemberLifecycle#onApplicationProbed}. */
    record ProbeApplication() implements LifecycleAction {}

    record Leave(LeaveStage leaveStage, LeaveStage.Request request, Duration timeout) implements LifecycleAction {}

    /**
     * Stop, because the lifecycle is over.
     *
     * @param message empty if there is nothing to explain
     */
    record End(int exitCode, String message) implements LifecycleAction {}
}
