package io.groupmembership.node.monitor;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The networks that members with tcp or http heartbeats may be in. A node connects to no others, so that clients can't
 * make it connect to addresses of their choice. The IP address is checked at each use, because a name may resolve to
 * another one.
 */
public final class ProbeNetworks {
    /** Permits any address. */
    public static final ProbeNetworks ANY = ProbeNetworks.of(List.of("0.0.0.0/0", "::/0"));

    /** Permits only this machine. */
    public static final ProbeNetworks LOOPBACK = ProbeNetworks.of(List.of("127.0.0.0/8", "::1/128"));

    private final List<IpNetwork> networks;

    private ProbeNetworks(List<IpNetwork> networks) {
        this.networks = networks;
    }

    /**
     * @param networks as in "10.0.0.0/8" and "fd00::/8"
     * @throws IllegalArgumentException with the reason if one is invalid
     */
    public static ProbeNetworks of(List<String> networks) {
        List<IpNetwork> parsed = new ArrayList<>();
        for (String text : networks) {
            try {
                parsed.add(IpNetwork.parse(text));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "gm.probe-networks must be networks as in 10.0.0.0/8 or fd00::/8, not '" + text + "'", e);
            }
        }
        return new ProbeNetworks(List.copyOf(parsed));
    }

    public boolean permits(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
