package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.net.InetAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The known nodes, and the one to call now. The first one, and the next one after a failure, are chosen at random. So
 * the agents of a failed node spread over all remaining nodes.
 */
public final class NodeList {
    private final List<ServerUrl> nodes;
    private final NodeTransport transport;
    private final RandomGenerator random;
    private int current;
    private volatile UnaryOperator<NodeRequest> prover = UnaryOperator.identity();

    /** For nodes that use plain text. */
    public NodeList(List<HostPort> nodes, RandomGenerator random) {
        this(new ServerUrls(false, nodes).urls(), NodeTransport.PLAIN, random);
    }

    /** @param nodes at least one */
    public NodeList(List<ServerUrl> nodes, NodeTransport transport, RandomGenerator random) {
        this.transport = transport;
        this.nodes = List.copyOf(nodes);
        this.random = random;
        this.current = random.nextInt(nodes.size());
    }

    /** Creates a call to a node. */
    public HttpCall call(ServerUrl node) {
        return new HttpCall(node, transport, InetAddress::getAllByName, prover);
    }

    /** Sets what adds the member's proof to the requests of later calls. */
    public void proveWith(UnaryOperator<NodeRequest> newProver) {
        prover = newProver;
    }

    public int size() {
        return nodes.size();
    }

    public synchronized ServerUrl current() {
        return nodes.get(current);
    }

    /** Switches to another node, unless another thread has already done so. */
    public synchronized void failed(ServerUrl node) {
        if (nodes.size() > 1 && nodes.get(current).equals(node)) {
            current = (current + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        }
    }

    /** All nodes, the current one first. */
    public synchronized List<ServerUrl> inTurn() {
        ServerUrl[] turn = new ServerUrl[nodes.size()];
        for (int i = 0; i < turn.length; i++) {
            turn[i] = nodes.get((current + i) % turn.length);
        }
        return List.of(turn);
    }
}
