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
final class NewPeerPortCheck {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private NewPeerPortCheck() {}

    /** @throws UnavailableException with the address that does not answer within the timeout */
    static void await(String leaderNodeId, RaftState.Peer peer, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (String address : List.of(peer.address(), peer.clientAddress())) {
            for (Optional<String> problem = tryConnect(address); problem.isPresent(); problem = tryConnect(address)) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw new UnavailableException(
                            leaderNodeId + " can't connect to " + PeerId.nodeId(peer.peerId()) + " at " + address + " ("
                                    + problem.get() + "): check its GM_HOST and GM_BIND, and the firewall",
                            false);
                }
                sleepBeforeRetry();
            }
        }
    }

    private static Optional<String> tryConnect(String address) {
        HostPort hostPort = HostPort.parse(address);
        InetSocketAddress resolved = new InetSocketAddress(hostPort.host(), hostPort.port());
        if (resolved.isUnresolved()) {
            return Optional.of("unknown host");
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(resolved, CONNECT_TIMEOUT_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    static void sleepBeforeRetry() {
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("this node is stopping", false);
        }
    }
}
