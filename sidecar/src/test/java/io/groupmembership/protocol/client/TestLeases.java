package io.groupmembership.protocol.client;

import io.groupmembership.protocol.clock.LeaseClock;
import java.net.URI;
import java.util.Optional;

/** Creates leases that use a test's clock, which the library's public API does not offer. */
public final class TestLeases {
    private static final int TIMEOUT_MILLIS = 60_000;

    private TestLeases() {}

    public static Lease of(URI agent, LeaseClock clock, Optional<Lease.Listener> listener) {
        AgentReader reader = new HttpAgentReader(agent, clock, TIMEOUT_MILLIS);
        return new Lease(reader, clock, listener, Optional.empty(), Optional.empty()).start();
    }
}
