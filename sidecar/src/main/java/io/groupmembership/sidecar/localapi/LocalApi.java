package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.member.GroupPath;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.rules.AgentState;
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
 * <p>At most {@value #MAX_CONNECTIONS} connections, of which {@value #MAX_WATCHES} may watch the group. A watcher that stops
 * reading is disconnected after an hour like all others, and can resume with Last-Event-ID.
 */
public final class LocalApi implements Closeable {
    static final int MAX_CONNECTIONS = 64 + PassThrough.MAX_CALLS + PassThrough.MAX_STREAMS;
    static final int MAX_WATCHES = 16;

    static final Duration LONGEST_WATCH = Duration.ofHours(1);
    static final Duration SILENCE_LIMIT = Duration.ofSeconds(45);
    private static final int LONGEST_EVENT_ID = 20;

    private static final Pattern DRAINED = Pattern.compile("drained=(true|false)");

    private final HttpListener listener;
    private final Semaphore watches = new Semaphore(MAX_WATCHES);
    private final SelfApi self;
    private final ShardsApi shards;
    private final PassThrough passThrough;
    private final StatusBoard board;
    private final GroupPath path;
    private final NodeList nodes;

    /** Without pass-through. */
    public LocalApi(InetSocketAddress address, StatusBoard board, GroupPath path, NodeList nodes) throws IOException {
        this(address, board, path, nodes, false);
    }

    /**
     * Binds the port and starts to serve. Port 0 means any free port.
     *
     * @param passesThrough whether the application may use the agent's identity for other groups and for keys
     */
    public LocalApi(InetSocketAddress address, StatusBoard board, GroupPath path, NodeList nodes, boolean passesThrough)
            throws IOException {
        this.passThrough =
                new PassThrough(path, nodes, passesThrough, address.getAddress().isLoopbackAddress());
        this.board = board;
        this.path = path;
        this.nodes = nodes;
        this.self = new SelfApi(board, path);
        this.shards = new ShardsApi(board);
        this.listener = new HttpListener(address, MAX_CONNECTIONS, LONGEST_WATCH, this::serve);
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    private void serve(HttpListener.Request request, HttpAnswer answer) throws IOException {
        if (ProbeApi.PATHS.contains(request.path())) {
            ProbeApi.serve(request, answer, board);
        } else if (request.path().equals(ShardsApi.PATH)) {
            shards.serve(request, answer);
        } else if (PassedPath.isMeant(request.path())) {
            passThrough.serve(request, answer);
        } else if (!List.of("/v1/self", "/v1/view", "/v1/watch").contains(request.path())) {
            answer.refuse(404, "not-found", "this path does not exist");
        } else if (request.path().equals("/v1/self")
                && List.of("POST", "DELETE").contains(request.method())) {
            change(request, answer);
        } else if (!request.method().equals("GET")) {
            String allowed = request.path().equals("/v1/self") ? "GET, POST, DELETE" : "GET";
            answer.with("Allow", allowed).refuse(405, "method-not-allowed", "this path supports " + allowed);
        } else {
            switch (request.path()) {
                case "/v1/self" -> self.get(request.query(), answer);
                case "/v1/view" -> forward(NodeRequest.get(path.view()), answer, call -> passView(answer, call));
                default -> passWatch(request, answer);
            }
        }
    }

    private void change(HttpListener.Request request, HttpAnswer answer) throws IOException {
        if (request.ofPage()) {
            answer.refuse(403, "forbidden", "web pages may not change a member");
        } else if (request.method().equals("DELETE")) {
            self.close(request.query(), answer);
        } else if (SelfApi.isAcknowledgement(request.query())) {
            self.acknowledge(request.query(), answer);
        } else if (SelfApi.isResignation(request.query())) {
            self.resign(request.query(), answer);
        } else if (new SelfQuery(request.query()).has("failed")) {
            reportFailure(new SelfQuery(request.query()), answer);
        } else {
            drain(request, answer);
        }
    }

    /** Marks the member as drained or not drained, as the application requests. */
    private void drain(HttpListener.Request request, HttpAnswer answer) throws IOException {
        Matcher drained = DRAINED.matcher(request.query());
        if (!drained.matches()) {
            answer.refuse(400, "invalid", "drained is required: /v1/self?drained=true, or false");
            return;
        }
        String value = drained.group(1);
        amend("{\"drained\":" + value + "}", answer, call -> {
            // the stream may be slower than the answer, after which the application must not be told that it leads
            if (call.status() == 200 && value.equals("true")) {
                board.tell(AgentState::stepDown);
            }
            answer.pass(call, "application/json");
        });
    }

    /** Tells the nodes that the leader's work has failed, so that people can see it. */
    private void reportFailure(SelfQuery query, HttpAnswer answer) throws IOException {
        try {
            amend(
                    "{\"failedToken\":" + query.token("failed") + "}",
                    answer,
                    call -> answer.pass(call, "application/json"));
        } catch (SelfQuery.Invalid e) {
            SelfApi.refuse(e, answer);
        }
    }

    private void amend(String change, HttpAnswer answer, Response response) throws IOException {
        long incarnation = board.now().incarnation();
        if (incarnation == 0) {
            answer.with("Retry-After", "1").refuse(503, "no-member", "the member is joining");
        } else {
            forward(new NodeRequest("POST", path.membership(incarnation), List.of(), change), answer, response);
        }
    }

    /** The group of a first member does not exist before its join, which may in turn wait for this answer. */
    private void passView(HttpAnswer answer, HttpCall call) throws IOException {
        if (call.status() != 404 || board.now().incarnation() != 0) {
            answer.pass(call, "application/json");
            return;
        }
        Problem problem = call.problem();
        if (!problem.type().equals(Problem.TYPE_PREFIX + "unknown-group")) {
            answer.refuse(404, "not-found", problem.detail());
            return;
        }
        answer.send(200, "application/json", ClusterJson.object(json -> {
            json.writeStringField("namespace", path.namespace());
            json.writeStringField("group", path.group());
            json.writeNumberField("view", 0);
            json.writeArrayFieldStart("members");
            json.writeEndArray();
        }));
    }

    private interface Response {
        void pass(HttpCall call) throws IOException;
    }

    /** Hands over the response of the first node that has a final one. If none has, the refusal gives their reason. */
    private void forward(NodeRequest request, HttpAnswer answer, Response response) throws IOException {
        Optional<String> reason = Optional.empty();
        List<ServerUrl> turn = nodes.inTurn();
        for (ServerUrl node : turn) {
            try (HttpCall call = nodes.call(node)) {
                if (opens(call, request, node.equals(turn.getLast()))) {
                    response.pass(call);
                    return;
                }
                if (call.status() == 503) {
                    reason = Optional.of(call.problem().detail());
                }
            }
        }
        answer.with("Retry-After", "1")
                .refuse(
                        503,
                        reason.isPresent() ? "unavailable" : "no-node",
                        reason.orElse("no node can answer for the group at the moment"));
    }

    private void passWatch(HttpListener.Request request, HttpAnswer answer) throws IOException {
        Optional<String> lastEventId = request.lastEventId();
        Optional<String> cluster = request.header(ClusterHeader.NAME);
        if (!cluster.map(id -> id.matches("[0-9A-Fa-f-]{36}")).orElse(true)) {
            answer.refuse(400, "invalid", ClusterHeader.NAME + " must be the id of a cluster");
            return;
        }
        if (!lastEventId.map(LocalApi::isViewNumber).orElse(true)) {
            answer.refuse(400, "invalid", "Last-Event-ID must be the number of a view");
            return;
        }
        if (!watches.tryAcquire()) {
            answer.with("Retry-After", "5")
                    .refuse(429, "too-many-watchers", "at most " + MAX_WATCHES + " clients can watch at a time");
            return;
        }
        try {
            NodeRequest watch = NodeRequest.watch(path.watch(), lastEventId.orElse(null));
            forward(
                    cluster.map(id -> watch.with(ClusterHeader.NAME, id)).orElse(watch),
                    answer,
                    call -> relay(answer, call));
        } finally {
            watches.release();
        }
    }

    /** Whether the node's response is final. Otherwise, try another node. */
    private boolean opens(HttpCall call, NodeRequest request, boolean isLastNode) {
        try {
            NodeAttempt.send(call, request, new byte[0], isLastNode);
            if (call.status() < 500 && call.status() != 429) {
                return true;
            }
        } catch (IOException e) {
            // like a refusal
        }
        nodes.failed(call.node());
        return false;
    }

    /** Forwards a node's stream, with the agent's own events in between. */
    private void relay(HttpAnswer answer, HttpCall call) throws IOException {
        call.limitEachRead(SILENCE_LIMIT);
        if (call.status() != 200) {
            answer.pass(call, "application/problem+json");
            return;
        }
        call.header(ClusterHeader.NAME).ifPresent(id -> answer.with(ClusterHeader.NAME, id));
        answer.begin(200, "text/event-stream");
        try (WatchRelay relay = new WatchRelay(answer, board, call)) {
            InputStream in = call.body();
            byte[] buffer = new byte[8 * 1024];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                relay.pass(buffer, count);
            }
        }
    }

    private static boolean isViewNumber(String text) {
        return !text.isEmpty()
                && text.length() <= LONGEST_EVENT_ID
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    @Override
    public void close() {
        listener.close();
    }
}
