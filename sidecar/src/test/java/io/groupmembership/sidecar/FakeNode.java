package io.groupmembership.sidecar;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.protocol.lease.OwnState;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A node that says what its script says: the peer of an agent under test, on a port of its own. */
public final class FakeNode implements AutoCloseable {
    /** What came in. */
    public record Seen(
            String method,
            String path,
            String body,
            @Nullable String idempotencyKey,
            @Nullable String lastEventId,
            @Nullable String proof) {}

    /** What goes out. */
    public record Answer(int status, Map<String, String> headers, String body) {
        public static Answer of(int status, String body) {
            return new Answer(status, Map.of(), body);
        }
    }

    private static final String CLOSE = "close the stream";

    private final HttpServer server;
    private final BlockingQueue<Answer> joins = new LinkedBlockingQueue<>();
    private final Queue<Answer> leaves = new ConcurrentLinkedQueue<>();
    private final Queue<Answer> amends = new ConcurrentLinkedQueue<>();
    private final Queue<Answer> watches = new ConcurrentLinkedQueue<>();
    /** The newest stream's; before the first stream it gathers what that one will begin with. */
    private volatile BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private volatile boolean streamed;
    private volatile boolean quiet;
    private volatile Map<String, String> streamHeaders = Map.of();
    public final List<Seen> seen = new CopyOnWriteArrayList<>();
    private volatile Duration amendTime = Duration.ZERO;
    private volatile Answer view = Answer.of(200, "{}");
    private volatile Runnable beforeView = () -> {};
    private volatile boolean closed;

    public FakeNode() throws IOException {
        this(HttpServer.create());
    }

    public FakeNode(SSLContext tls) throws IOException {
        this(https(tls));
    }

    private static HttpsServer https(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return server;
    }

    private FakeNode(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::serve);
        server.start();
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", server.getAddress().getPort());
    }

    public String url() {
        return (server instanceof HttpsServer ? "https://" : "http://") + address();
    }

    /** The next join gets this answer; without a script a join hangs until the node closes. */
    public FakeNode onJoin(Answer answer) {
        joins.add(answer);
        return this;
    }

    public FakeNode onJoinAdmit(long incarnation, long view) {
        return onJoin(Answer.of(201, joined(incarnation, view)));
    }

    public FakeNode onAmend(Answer answer) {
        amends.add(answer);
        return this;
    }

    public void amendAfter(Duration time) {
        amendTime = time;
    }

    public FakeNode onLeave(Answer answer) {
        leaves.add(answer);
        return this;
    }

    /** The next watch is refused so; without a script it is a stream of what {@link #event} is given. */
    public FakeNode onWatch(Answer answer) {
        watches.add(answer);
        return this;
    }

    /** Runs an action while a request for the view is waiting for its answer. */
    public void beforeView(Runnable action) {
        beforeView = action;
    }

    public FakeNode view(String body) {
        return view(Answer.of(200, body));
    }

    public FakeNode view(Answer answer) {
        view = answer;
        return this;
    }

    /** For the stream that was seen last. */
    public void event(String name, long id, String data) {
        events.add("event: " + name + "\nid: " + id + "\ndata: " + data + "\n\n");
    }

    /** Bytes for the stream that was seen last, as they are; silence until more come. */
    public void raw(String bytes) {
        quiet = true;
        events.add(bytes);
    }

    /** Later streams announce an idle timeout of one second, and then fall silent. */
    public void silenceStreams() {
        streamHeaders = Map.of("Gm-Idle-Timeout", "1");
        quiet = true;
    }

    public void closeStream() {
        events.add(CLOSE);
    }

    /** With the first of {@link FakeMonitor}'s keys. */
    public static String joined(long incarnation, long view) {
        return joined(incarnation, view, FakeMonitor.KEY);
    }

    public static String joined(long incarnation, long view, HeartbeatKey key) {
        return """
                {"namespace":"default","group":"payments","memberId":"a","incarnation":%d,"view":%d,"monitor":"node-1",\
                "lease":{"intervalMillis":5000,"misses":3},\
                "heartbeat":{"mode":"udp","keyId":%d,"key":"%s","later":{"x":[1]}}}""".formatted(incarnation, view, key.id(), key.base64());
    }

    /** Where the member that joined last wants its heartbeats. */
    public HostPort heartbeatAddress() {
        String body = seen("POST").stream()
                .filter(post -> !isAmendment(post))
                .toList()
                .getLast()
                .body();
        int at = body.indexOf("\"heartbeatAddress\":\"") + 20;
        return HostPort.parse(body.substring(at, body.indexOf('"', at)));
    }

    /** Sends the state of the member a, at the log position 10 × view. */
    public void state(long view, boolean leads, boolean drained, boolean ready, long leadOrder) {
        event(OwnState.EVENT, 0, ownState(view, leads, drained, ready, leadOrder));
    }

    public void state(long view, boolean leads) {
        state(view, leads, false, true, 17);
    }

    public static String ownState(long view, boolean leads, boolean drained, boolean ready, long leadOrder) {
        return """
                {"view":%d,"incarnation":17,"leads":%s,"drained":%s,"ready":%s,"leadOrder":%d,"later":[{}],"reason":null,\
                "shards":{"position":%d,"count":0,"capacity":0,"kept":[],"recalled":[]}}""".formatted(view, leads, drained, ready, leadOrder, 10 * view);
    }

    /** Says that the member is not in this view. */
    public void absent(long view, @Nullable String reason) {
        event(
                OwnState.EVENT,
                0,
                "{\"view\":%d,\"incarnation\":0,\"reason\":%s}"
                        .formatted(view, reason == null ? null : '"' + reason + '"'));
    }

    public static String view(long view, String leader, String memberId, long incarnation) {
        return """
                {"namespace":"default","group":"payments","view":%d,"leader":"%s","members":[{"memberId":"%s",\
                "address":"10.0.0.1:1","incarnation":%d,"monitor":"node-1","fenced":true,"metadata":{"memberId":"x"}}]}""".formatted(view, leader, memberId, incarnation);
    }

    public static String problem(int status, String detail, @Nullable String field, @Nullable Long incarnation) {
        return "{\"type\":\"urn:groupmembership:problem:x\",\"title\":\"x\",\"status\":" + status + ",\"detail\":\""
                + detail + "\",\"field\":" + (field == null ? "null" : "\"" + field + "\"") + ",\"incarnation\":"
                + incarnation + "}";
    }

    public List<Seen> seen(String method) {
        return seen.stream().filter(s -> s.method().equals(method)).toList();
    }

    private static boolean isAmendment(Seen request) {
        return request.path().contains("/members/");
    }

    /** Requests to change a member that stays one. */
    public List<Seen> amendments() {
        return seen("POST").stream().filter(FakeNode::isAmendment).toList();
    }

    public List<Seen> watchesSeen() {
        return seen.stream().filter(s -> s.path().contains("watch=true")).toList();
    }

    private void serve(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        Seen request = new Seen(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                body,
                headers.getFirst("Idempotency-Key"),
                headers.getFirst("Last-Event-ID"),
                headers.getFirst(RequestProof.HEADER));
        boolean opensStream = request.path().contains("watch=true") && watches.isEmpty();
        if (opensStream && streamed) {
            events = new LinkedBlockingQueue<>();
        }
        streamed |= opensStream;
        BlockingQueue<String> mine = events;
        seen.add(request);
        try {
            Thread.sleep(isAmendment(request) ? amendTime : Duration.ZERO);
            switch (request.method()) {
                case "POST" ->
                    answer(
                            exchange,
                            isAmendment(request) ? Objects.requireNonNullElse(amends.poll(), view) : nextJoin());
                case "DELETE" -> {
                    Answer answer = leaves.poll();
                    answer(exchange, answer == null ? Answer.of(200, "{}") : answer);
                }
                default -> {
                    if (!request.path().contains("watch=true")) {
                        beforeView.run();
                        answer(exchange, view);
                        return;
                    }
                    Answer refusal = watches.poll();
                    if (refusal != null) {
                        answer(exchange, refusal);
                    } else {
                        stream(exchange, mine);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Answer nextJoin() throws InterruptedException {
        Answer answer = null;
        while (answer == null && !closed) {
            answer = joins.poll(100, TimeUnit.MILLISECONDS);
        }
        return answer == null ? Answer.of(503, "{}") : answer;
    }

    private static void answer(HttpExchange exchange, Answer answer) throws IOException {
        byte[] bytes = answer.body().getBytes(StandardCharsets.UTF_8);
        answer.headers().forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private void stream(HttpExchange exchange, BlockingQueue<String> mine) throws IOException, InterruptedException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        streamHeaders.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(": hello\n\n".getBytes(StandardCharsets.UTF_8));
            out.flush();
            while (!closed) {
                String event = mine.poll(100, TimeUnit.MILLISECONDS);
                if (CLOSE.equals(event)) {
                    return;
                }
                if (event == null && quiet) {
                    continue;
                }
                // an idle stream shows signs of life, which also tells this side that the agent has gone
                out.write((event == null ? ": keepalive\n\n" : event).getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        server.stop(0);
    }
}
