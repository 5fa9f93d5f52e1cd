package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.heartbeat.HeartbeatEndpoint;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.member.HeartbeatTarget;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Probes an application that answers heartbeats itself, in the same way as a node would. */
public final class ApplicationHeartbeats implements HeartbeatTarget {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final HostPort place;
    private final Probe probe;

    /** @param address host:port, for http with an optional path */
    public ApplicationHeartbeats(HeartbeatMode mode, String address) {
        int slash = address.indexOf('/');
        place = HostPort.parse(slash < 0 ? address : address.substring(0, slash));
        String path = slash < 0 ? "/" : address.substring(slash);
        probe = mode == HeartbeatMode.TCP
                ? Probe.tcp(place)
                : Probe.http(
                        new CheckOptions.Target.Http(false, place, path, Optional.empty(), Optional.empty()),
                        NodeTransport.PLAIN,
                        status -> status < 400);
    }

    @Override
    public Optional<String> probe() {
        try {
            probe.run(TIMEOUT);
            return Optional.empty();
        } catch (IOException e) {
            return isBeyondReach() ? Optional.empty() : Optional.of(place + ": " + ErrorLog.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /**
     * Whether the address is remote and the agent can't reach it. Behind NAT, the nodes may reach an address that the
     * agent can't.
     */
    private boolean isBeyondReach() {
        try {
            if (HeartbeatEndpoint.areRemote(List.of(place))) {
                Probe.tcp(place).run(TIMEOUT);
            }
            return false;
        } catch (ConnectException refused) {
            return false;
        } catch (IOException | InterruptedException e) {
            return true;
        }
    }
}
