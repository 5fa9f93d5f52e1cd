package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.HostNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;

/**
 * Where an agent binds its heartbeat socket, and which address it announces to the nodes.
 *
 * @param bind port 0 for any free one
 * @param host the host to announce
 * @param port the port to announce; 0 for that of the socket
 */
public record HeartbeatEndpoint(InetSocketAddress bind, String host, int port) {
    /**
     * Announces the first of these: the heartbeat address; the address to listen on, unless it is a wildcard; the
     * application's host; the address from which this machine reaches the nodes.
     *
     * <p>Unless told where to listen, the socket is bound to the announced host. It listens on all addresses if the
     * nodes may know that host by another address than this machine does: behind NAT, or if a name resolves to loopback
     * here, as a Debian machine's own name does.
     *
     * @throws IOException if a host is unknown, or no node can be reached from here
     */
    public static HeartbeatEndpoint choose(
            Optional<HostPort> heartbeatAddress,
            Optional<HostPort> listen,
            Optional<HostPort> application,
            List<HostPort> nodes)
            throws IOException {
        int port = heartbeatAddress.map(HostPort::port).orElse(0);
        if (listen.isEmpty()) {
            String host = host(heartbeatAddress.or(() -> application), nodes);
            return new HeartbeatEndpoint(local(new HostPort(host, port)), host, port);
        }
        InetAddress address = HostNames.addressesOf(listen.get().host()).getFirst();
        Optional<HostPort> given = heartbeatAddress.or(() -> address.isAnyLocalAddress() ? application : listen);
        return new HeartbeatEndpoint(new InetSocketAddress(address, listen.get().port()), host(given, nodes), port);
    }

    /** The address to announce to the nodes. */
    public String advertised(int socketPort) {
        return new HostPort(host, port == 0 ? socketPort : port).toString();
    }

    /** Whether all of these nodes are known to be on other machines. */
    public static boolean areRemote(List<HostPort> nodes) {
        for (HostPort node : nodes) {
            try {
                for (InetAddress address : HostNames.addressesOf(node.host())) {
                    if (isLocal(address)) {
                        return false;
                    }
                }
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static String host(Optional<HostPort> given, List<HostPort> nodes) throws IOException {
        return given.isPresent() ? given.get().host() : literal(addressToward(nodes));
    }

    private static InetSocketAddress local(HostPort place) throws IOException {
        InetAddress address = HostNames.addressesOf(place.host()).getFirst();
        boolean sameForNodes = address.isLoopbackAddress() ? place.isLoopback() : isLocal(address);
        return sameForNodes ? new InetSocketAddress(address, place.port()) : new InetSocketAddress(place.port());
    }

    private static boolean isLocal(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /**
     * Returns the local address from which the nodes are reached. It is loopback only if all routes to them begin
     * there.
     */
    private static InetAddress addressToward(List<HostPort> nodes) throws IOException {
        IOException last = new UnknownHostException("no node");
        InetAddress loopback = null;
        for (HostPort node : nodes) {
            try {
                InetAddress here = addressToward(node);
                if (!here.isLoopbackAddress()) {
                    return here;
                }
                loopback = loopback == null ? here : loopback;
            } catch (IOException e) {
                last = e;
            }
        }
        if (loopback == null) {
            throw last;
        }
        return loopback;
    }

    /** The local address from which datagrams to the node would be sent. Sends nothing. */
    private static InetAddress addressToward(HostPort node) throws IOException {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.connect(
                    new InetSocketAddress(HostNames.addressesOf(node.host()).getFirst(), node.port()));
            return ((InetSocketAddress) probe.getLocalAddress()).getAddress();
        }
    }

    private static String literal(InetAddress address) {
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        return zone < 0 ? text : text.substring(0, zone);
    }
}
