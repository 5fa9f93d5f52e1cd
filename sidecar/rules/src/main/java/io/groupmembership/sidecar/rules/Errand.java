package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** What the member's {@link Life} needs next. Report the result to the stage that it names. */
public sealed interface Errand {
    /** @param remoteNodes the nodes that a node has named when it refused loopback; empty if none has */
    record ChooseAddress(Joining joining, List<HostPort> remoteNodes) implements Errand {}

    record Join(Joining joining, Joining.Request request) implements Errand {}

    /**
     * @param instance empty to ask for all views of the group
     * @param after the last view that the member knows; empty if it needs a full view
     */
    record Follow(Following following, long incarnation, Optional<UUID> instance, OptionalLong after)
            implements Errand {}

    /** Would the application answer heartbeats now? For {@link Life#applicationAsked}. */
    record AskApplication() implements Errand {}

    record SayGoodbye(Leaving leaving, Leaving.Request request, Duration limit) implements Errand {}

    /** @param message empty if there is nothing to explain */
    record End(int exitCode, String message) implements Errand {}
}
