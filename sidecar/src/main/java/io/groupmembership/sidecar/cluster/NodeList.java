package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.HelloHint;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Release;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.tls.TlsException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The known nodes, and the one to call now. The first one, and the next one after a failure, are chosen at random. So
 * the agents of a failed node spread over all remaining nodes.
 */
public final class NodeList {
    /** A larger value may not fit into the send buffer, and would then block on a connection that has died silently. */
    private static final int MAX_VALUE_BYTES_TO_REUSE = 8 * 1024;

    private final List<ServerUrl> nodes;
    private final NodeTransport transport;
    private final RandomGenerator random;
    private final ConnectionPool keepAlive = new KeepAliveConnection();
    private final ConnectionPool forwarding = new ApplicationConnections();
    private final AtomicReference<Optional<String>> clusterHash = new AtomicReference<>(Optional.empty());
    private int current;
    private volatile Supplier<Optional<HelloHint>> hint = Optional::empty;
    private volatile UnaryOperator<NodeRequest> signer = UnaryOperator.identity();

    /** Creates a list of nodes that don't use TLS. */
    public NodeList(List<HostPort> nodes, RandomGenerator random) {
        this(new ServerUrls(false, nodes).urls(), NodeTransport.PLAIN, random);
    }

    /** @param nodes the URLs of the nodes; must not be empty */
    public NodeList(List<ServerUrl> nodes, NodeTransport transport, RandomGenerator random) {
        this.transport = transport;
        this.nodes = List.copyOf(nodes);
        this.random = random;
        this.current = random.nextInt(nodes.size());
    }

    /** Creates a call to a node. */
    public HttpCall call(ServerUrl node) {
        return call(node, transport);
    }

    private HttpCall call(ServerUrl node, NodeTransport chosen) {
        nodes.forEach(any -> HostNames.prefetch(any.place().host()));
        return new HttpCall(node, chosen, HostNames::resolve, this::signed).toCluster(clusterHash);
    }

    private NodeRequest signed(NodeRequest request) {
        return signer.apply(request).with("User-Agent", "gm-agent/" + Release.VERSION);
    }

    /** Creates a call that shares a connection with those before and after it. Its request may arrive twice. */
    public HttpCall idempotentCall(ServerUrl node) {
        return call(node, hint.get().map(transport::with).orElse(transport)).reusing(keepAlive);
    }

    /** Creates a call for a request of the application. It may use a kept connection if it is repeatable and small. */
    public HttpCall forwardingCall(ServerUrl node, NodeRequest request, int valueBytes) {
        return request.isRepeatable() && valueBytes <= MAX_VALUE_BYTES_TO_REUSE
                ? call(node).reusing(forwarding)
                : call(node);
    }

    /** Sets the source of the hint that tells a busy node whether an {@link #idempotentCall} can wait. */
    public void setHint(Supplier<Optional<HelloHint>> newHint) {
        hint = newHint;
    }

    /** @throws TlsException if the files are unusable */
    public void setUpTls() throws TlsException {
        transport.setUpTls();
    }

    public boolean usesTls() {
        return transport.usesTls();
    }

    /** Closes the connections that wait for the next call. */
    public void disconnect() {
        keepAlive.close();
        forwarding.close();
    }

    /** Sets the function that signs the requests of later calls. */
    public void setSigner(UnaryOperator<NodeRequest> newSigner) {
        signer = newSigner;
    }

    public int size() {
        return nodes.size();
    }

    public synchronized ServerUrl current() {
        return nodes.get(current);
    }

    public synchronized void select(ServerUrl node) {
        current = nodes.indexOf(node);
    }

    /** Switches to another node, unless another thread has already done so. */
    public synchronized void onFailure(ServerUrl node) {
        // behind a load balancer, it may lead to the same node
        disconnect();
        if (nodes.size() > 1 && nodes.get(current).equals(node)) {
            current = (current + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        }
    }

    /** All nodes, the current one first. */
    public synchronized List<ServerUrl> currentFirst() {
        List<ServerUrl> rotated = new ArrayList<>(nodes);
        Collections.rotate(rotated, -current);
        return rotated;
    }
}
