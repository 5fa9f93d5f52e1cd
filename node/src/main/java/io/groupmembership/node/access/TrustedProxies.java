package io.groupmembership.node.access;

import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.node.monitor.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the address of a client behind proxies. Each proxy appends the address of its own client to X-Forwarded-For, so
 * the header is read from the end, up to the first address that is not a trusted proxy. A client may have made up
 * everything before that. The result is for logs and rate limits, and never proves who a caller is.
 */
public final class TrustedProxies {
    /** Some load balancers append the client's port, as in 192.0.2.1:4711 and [2001:db8::1]:4711. */
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+|\\[.*]):[0-9]+");

    private final List<IpNetwork> proxies;

    private TrustedProxies(List<IpNetwork> proxies) {
        this.proxies = proxies;
    }

    /**
     * @param proxies addresses and networks
     * @throws PolicyException if one is invalid
     */
    public static TrustedProxies of(List<String> proxies) {
        return new TrustedProxies(
                proxies.stream().map(String::strip).map(TrustedProxies::network).toList());
    }

    private static IpNetwork network(String text) {
        try {
            return text.contains("/") ? IpNetwork.parse(text) : IpNetwork.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException e) {
            throw new PolicyException("gm.trusted-proxies must be IP addresses or networks, as in 10.0.0.5 or fd00::/8,"
                    + " not '" + text + "'");
        }
    }

    /**
     * Returns the client's address. If a proxy reports no valid address, that proxy counts as the client.
     *
     * @param peer the address at the other end of the connection
     * @param forwardedFor the values of all X-Forwarded-For headers, in order
     */
    public String client(String peer, List<String> forwardedFor) {
        if (forwardedFor.isEmpty() || address(peer).filter(this::trusts).isEmpty()) {
            return peer;
        }
        String client = peer;
        for (String hop : List.of(String.join(",", forwardedFor).split(",", -1)).reversed()) {
            Optional<InetAddress> address = address(hop.strip());
            client = address.map(InetAddress::getHostAddress).orElse(client);
            if (address.filter(this::trusts).isEmpty()) {
                break;
            }
        }
        return client;
    }

    private boolean trusts(InetAddress address) {
        return proxies.stream().anyMatch(network -> network.contains(address));
    }

    /** Parses an IP address, and never resolves a name. */
    private static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(
                    WITH_PORT.matcher(text).matches() ? text.substring(0, text.lastIndexOf(':')) : text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
