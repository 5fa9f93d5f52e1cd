package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.node.access.TrustedProxies;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Refuses heartbeats at a loopback address if they would reach the monitor's machine instead of the member's:
 *
 * <ul>
 *   <li>if the caller is on another machine;
 *   <li>if the cluster has nodes on several machines, and the caller asks for this check, as {@code gm join} does. A
 *       third-party agent need not ask, and then works as long as its own node does.
 * </ul>
 *
 * <p>The refusal names the nodes, so that an agent can choose the address that leads to them.
 */
@Singleton
class LoopbackGuard {
    private final Replica replica;
    private final TrustedProxies proxies;

    LoopbackGuard(Replica replica, TrustedProxies proxies) {
        this.replica = replica;
        this.proxies = proxies;
    }

    /** Throws a problem that names the field. */
    void check(RoutingContext http, List<Joiner> joiners) {
        HttpServerRequest request = http.request();
        Optional<MemberSpec> loopback = joiners.stream()
                .map(Joiner::spec)
                .filter(spec ->
                        ProbeNetworkGuard.hostPort(spec.heartbeatAddress()).isLoopback())
                .findFirst();
        if (loopback.isEmpty()) {
            return;
        }
        Optional<String> caller = remoteCaller(request);
        if (caller.isEmpty() && !JoinHeaders.ALL_NODES.equals(request.getHeader(JoinHeaders.REACHABLE_BY))) {
            return;
        }
        List<HostPort> nodes = nodesOthersFirst();
        if (caller.isEmpty() && nodes.stream().map(HostPort::host).distinct().count() < 2) {
            return;
        }
        MemberSpec spec = loopback.get();
        if (!nodes.isEmpty()) {
            http.response()
                    .putHeader(
                            JoinHeaders.NODES,
                            nodes.stream().map(HostPort::toString).collect(Collectors.joining(",")));
        }
        throw Problems.invalidField(
                spec.heartbeatAddress().equals(spec.address()) ? "address" : "heartbeatAddress",
                "must be an address that the nodes can reach: " + spec.heartbeatAddress() + " is loopback, but "
                        + caller.map(host -> "the request comes from another machine, " + host)
                                .orElse("the cluster has nodes on other machines"));
    }

    /** The caller's address, also behind trusted proxies; empty if it is one of this machine. */
    private Optional<String> remoteCaller(HttpServerRequest request) {
        Optional<String> host = Optional.ofNullable(request.remoteAddress())
                .map(SocketAddress::hostAddress)
                .map(peer -> proxies.client(peer, request.headers().getAll("X-Forwarded-For")));
        return host.filter(text -> {
            try {
                InetAddress address = InetAddress.ofLiteral(text);
                return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
            } catch (SocketException | IllegalArgumentException e) {
                // in doubt, the member may join
                return false;
            }
        });
    }

    /** The nodes of the configuration, except those at loopback. */
    private List<HostPort> nodesOthersFirst() {
        RaftState state = replica.status().state();
        return state.peers().stream()
                .sorted(Comparator.comparing(
                        peer -> PeerId.nodeId(peer.peerId()).equals(state.nodeId())))
                .flatMap(peer -> hostPort(peer.address()).stream())
                .filter(node -> !node.isLoopback())
                .toList();
    }

    /** Parses leniently, because the first node's address comes from its settings and has not been validated. */
    private static Optional<HostPort> hostPort(String address) {
        try {
            return Optional.of(HostPort.parse(address));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
