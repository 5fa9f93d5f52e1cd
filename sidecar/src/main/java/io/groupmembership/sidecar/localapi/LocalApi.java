package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.localapi.LocalApiQuery.InvalidException;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The API for the agent's own application. It answers at once from the agent's own state, and forwards questions about
 * the group to a node, because a copy of the view in the agent could be out of date.
 *
 * <p>At most {@value #MAX_CONNECTIONS} connections, of which {@value #MAX_WATCHES} may watch the group. A watcher that
 * stops reading is disconnected after an hour like all others, and can resume with Last-Event-ID.
 */
public final class LocalApi implements Closeable {
    static final int MAX_CONNECTIONS = 64 + PassThroughProxy.MAX_CALLS + PassThroughProxy.MAX_STREAMS;
    static final int MAX_WATCHES = 16;

    static final Duration MAX_WATCH_TIME = Duration.ofHours(1);
    private static final Pattern DRAINED = Pattern.compile("drained=(true|false)");

    private final HttpListener listener;
    private final Semaphore watches = new Semaphore(MAX_WATCHES);
    private final SelfApi self;
    private final ShardsApi shards;
    private final PassThroughProxy passThrough;
    private final LockedAgentState state;
    private final MemberPaths paths;
    private final NodeList nodes;

    /**
     * Binds the port and starts to serve. Port 0 means any free port.
     *
     * @param passesThrough whether the application may use the agent's identity for other groups and for keys
     */
    public LocalApi(
            InetSocketAddress address, LockedAgentState state, MemberPaths paths, NodeList nodes, boolean passesThrough)
            throws IOException {
        this.passThrough = new PassThroughProxy(
                paths, nodes, passesThrough, address.getAddress().isLoopbackAddress());
        this.state = state;
        this.paths = paths;
        this.nodes = nodes;
        this.self = new SelfApi(state, paths);
        this.shards = new ShardsApi(state);
        this.listener = new HttpListener(address, MAX_CONNECTIONS, MAX_WATCH_TIME, this::serve);
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    private void serve(HttpListener.Request request, ResponseWriter response) throws IOException {
        try {
            route(request, response);
        } catch (InvalidException e) {
            response.refuse(400, "invalid", String.valueOf(e.getMessage()));
        }
    }

    private void route(HttpListener.Request request, ResponseWriter response) throws IOException, InvalidException {
        if (ProbeApi.PATHS.contains(request.path())) {
            ProbeApi.serve(request, response, state);
        } else if (request.path().equals(ShardsApi.PATH)) {
            shards.serve(request, response);
        } else if (PassThroughPaths.isNodePath(request.path())) {
            passThrough.serve(request, response);
        } else if (!List.of("/v1/self", "/v1/view", "/v1/watch").contains(request.path())) {
            response.refuse(404, "not-found", "this path does not exist");
        } else if (request.path().equals("/v1/self")
                && List.of("POST", "DELETE").contains(request.method())) {
            change(request, response);
        } else if (!request.method().equals("GET")) {
            String allowed = request.path().equals("/v1/self") ? "GET, POST, DELETE" : "GET";
            response.with("Allow", allowed).refuse(405, "method-not-allowed", "this path supports " + allowed);
        } else {
            switch (request.path()) {
                case "/v1/self" -> self.get(new LocalApiQuery(request.query()), response);
                case "/v1/view" -> {
                    boolean hasJoined = state.snapshot().incarnation() != 0;
                    forward(NodeRequest.get(paths.view()), response, call -> forwardView(response, call, hasJoined));
                }
                default -> forwardWatch(request, response);
            }
        }
    }

    private void change(HttpListener.Request request, ResponseWriter response) throws IOException, InvalidException {
        LocalApiQuery query = new LocalApiQuery(request.query());
        if (request.isFromWebPage()) {
            response.refuse(403, "forbidden", "web pages may not change a member");
        } else if (request.method().equals("DELETE")) {
            self.close(query, response);
        } else if (query.has("acknowledge")) {
            self.acknowledge(query, response);
        } else if (query.has("resign")) {
            self.resign(query, response);
        } else if (query.has("failed")) {
            reportFailure(query, response);
        } else {
            drain(request, response);
        }
    }

    /** Marks the member as drained or not drained, as the application requests. */
    private void drain(HttpListener.Request request, ResponseWriter response) throws IOException {
        Matcher drained = DRAINED.matcher(request.query());
        if (!drained.matches()) {
            response.refuse(400, "invalid", "drained is required: /v1/self?drained=true, or false");
            return;
        }
        String value = drained.group(1);
        amend("{\"drained\":" + value + "}", response, call -> {
            // the stream may be slower than the answer, after which the application must not be told that it leads
            if (call.status() == 200 && value.equals("true")) {
                state.update(agent -> agent.member().stepDown());
            }
            response.forward(call, "application/json");
        });
    }

    /** Tells the nodes that the leader's work has failed, so that people can see it. */
    private void reportFailure(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        amend(
                "{\"failedToken\":" + query.token("failed") + "}",
                response,
                call -> response.forward(call, "application/json"));
    }

    private void amend(String change, ResponseWriter response, ResponseHandler handler) throws IOException {
        long incarnation = state.snapshot().incarnation();
        if (incarnation == 0) {
            response.with("Retry-After", "1").refuse(503, "no-member", "the member is joining");
        } else {
            forward(new NodeRequest("POST", paths.membership(incarnation), List.of(), change), response, handler);
        }
    }

    /**
     * Forwards the node's view, or an empty one if the group does not exist yet. The first member's join creates the
     * group, and that join may be waiting for this response.
     *
     * @param hadJoined whether the member had joined before the node was asked
     */
    private void forwardView(ResponseWriter response, HttpCall call, boolean hadJoined) throws IOException {
        if (call.status() != 404 || hadJoined) {
            response.forward(call, "application/json");
            return;
        }
        Problem problem = call.problem();
        if (!problem.type().equals(Problem.TYPE_PREFIX + "unknown-group")) {
            response.refuse(404, "not-found", problem.detail());
            return;
        }
        response.send(200, "application/json", ClusterJson.object(json -> {
            json.writeStringField("namespace", paths.namespace());
            json.writeStringField("group", paths.group());
            json.writeNumberField("view", 0);
            json.writeArrayFieldStart("members");
            json.writeEndArray();
        }));
    }

    private interface ResponseHandler {
        void pass(HttpCall call) throws IOException;
    }

    /** Hands over the response of the first node that has a final one. If none has, the refusal gives their reason. */
    private void forward(NodeRequest request, ResponseWriter response, ResponseHandler handler) throws IOException {
        Optional<String> reason = Optional.empty();
        List<ServerUrl> candidates = nodes.currentFirst();
        for (ServerUrl node : candidates) {
            try (HttpCall call = nodes.forwardingCall(node, request, 0)) {
                if (trySend(call, request, node.equals(candidates.getLast()))) {
                    handler.pass(call);
                    return;
                }
                if (call.status() == 503) {
                    reason = Optional.of(call.problem().detail());
                }
            }
        }
        response.with("Retry-After", "1")
                .refuse(
                        503,
                        reason.isPresent() ? "unavailable" : "no-node",
                        reason.orElse("no node can answer for the group at the moment"));
    }

    private void forwardWatch(HttpListener.Request request, ResponseWriter response) throws IOException {
        Optional<String> lastEventId = request.lastEventId();
        Optional<String> cluster = request.header(ClusterHeader.NAME);
        if (!cluster.map(id -> id.matches("[0-9A-Fa-f-]{36}")).orElse(true)) {
            response.refuse(400, "invalid", ClusterHeader.NAME + " must be the id of a cluster");
            return;
        }
        if (!lastEventId.map(id -> id.matches("[0-9]{1,20}")).orElse(true)) {
            response.refuse(400, "invalid", "Last-Event-ID must be the number of a view");
            return;
        }
        if (!watches.tryAcquire()) {
            response.with("Retry-After", "5")
                    .refuse(429, "too-many-watchers", "at most " + MAX_WATCHES + " clients can watch at a time");
            return;
        }
        try {
            NodeRequest watch = NodeRequest.watch(paths.watch(), lastEventId.orElse(null));
            forward(
                    cluster.map(id -> watch.with(ClusterHeader.NAME, id)).orElse(watch),
                    response,
                    call -> ForwardingTimeouts.relay(call, nodes, () -> relay(response, call)));
        } finally {
            watches.release();
        }
    }

    /** Sends the request to one node. Returns whether its response is final; otherwise, try another node. */
    private boolean trySend(HttpCall call, NodeRequest request, boolean isLastNode) {
        try {
            ForwardingTimeouts.send(call, request, new byte[0], isLastNode);
            if (call.status() < 500 && call.status() != 429) {
                return true;
            }
        } catch (IOException e) {
            // like a refusal
        }
        nodes.onFailure(call.node());
        return false;
    }

    /** Forwards a node's stream, with the agent's own events in between. */
    private void relay(ResponseWriter response, HttpCall call) throws IOException {
        if (call.status() != 200) {
            response.forward(call, "application/problem+json");
            return;
        }
        call.header(ClusterHeader.NAME).ifPresent(id -> response.with(ClusterHeader.NAME, id));
        response.begin(200, "text/event-stream");
        try (WatchRelay relay = new WatchRelay(response, state, call)) {
            InputStream in = call.body();
            byte[] buffer = new byte[8 * 1024];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                relay.forward(buffer, count);
            }
        }
    }

    @Override
    public void close() {
        listener.close();
    }
}
