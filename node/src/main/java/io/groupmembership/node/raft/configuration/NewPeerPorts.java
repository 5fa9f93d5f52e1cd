package io.groupmembership.node.raft.configuration;

import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Waits until the leader can connect to a new peer. Ratis would try the peer's Raft port for a minute, and not say what
 * is wrong. It would never try the port for forwarded requests, which the others need once the peer leads.
 */
final class NewPeerPorts {
    private static final int CONNECT_MILLIS = 2_000;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private NewPeerPorts() {}

    /** @throws UnavailableException with the address that does not answer within the limit */
    static void await(String leaderNodeId, RaftState.Peer peer, Duration limit) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        for (String address : List.of(peer.address(), peer.clientAddress())) {
            for (Optional<String> problem = problem(address); problem.isPresent(); problem = problem(address)) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw new UnavailableException(
                            leaderNodeId + " can't connect to " + PeerId.nodeId(peer.peerId()) + " at " + address + " ("
                                    + problem.get() + "): check its GM_HOST and GM_BIND, and the firewall",
                            false);
                }
                pause();
            }
        }
    }

    private static Optional<String> problem(String address) {
        HostPort place = HostPort.parse(address);
        InetSocketAddress resolved = new InetSocketAddress(place.host(), place.port());
        if (resolved.isUnresolved()) {
            return Optional.of("unknown host");
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(resolved, CONNECT_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("this node is stopping", false);
        }
    }
}
