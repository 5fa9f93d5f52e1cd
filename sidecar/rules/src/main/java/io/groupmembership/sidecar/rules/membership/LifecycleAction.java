package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** What the member's {@link MemberLifecycle} needs next. Report the result to the stage that it names. */
public sealed interface LifecycleAction {
    /** @param remoteNodes the nodes that a node has named when it refused loopback; empty if none has */
    record ChooseAddress(JoinStage joinStage, List<HostPort> remoteNodes) implements LifecycleAction {}

    record Join(JoinStage joinStage, JoinStage.Request request) implements LifecycleAction {}

    /**
     * @param instance empty to ask for all views of the group
     * @param after the last view that the member knows; empty if it needs a full view
     */
    record Watch(WatchStage watch, long incarnation, Optional<UUID> instance, OptionalLong after)
            implements LifecycleAction {}

    /** Would the application answer heartbeats now? For {@link MemberLifecycle#onApplicationProbed}. */
    record ProbeApplication() implements LifecycleAction {}

    record Leave(LeaveStage leaveStage, LeaveStage.Request request, Duration timeout) implements LifecycleAction {}

    /** @param message empty if there is nothing to explain */
    record End(int exitCode, String message) implements LifecycleAction {}
}
