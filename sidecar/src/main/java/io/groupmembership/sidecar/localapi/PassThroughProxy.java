package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Limits;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.member.MemberPaths;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Passes an application's requests on to the nodes, with the agent's identity. The nodes decide what that identity may
 * do. Unless the user has allowed it, only reads of the agent's own group pass.
 *
 * <p>Heartbeats must not suffer, so the load is bounded: {@value #MAX_ACTIVE} requests at a time do a TLS handshake or
 * hold a value in memory, and responses are never kept. The connections for the agent's own paths are separate from
 * these.
 */
final class PassThroughProxy {
    static final int MAX_CALLS = 16;
    static final int MAX_STREAMS = 32;

    private static final int MAX_ACTIVE = 4;
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(2);

    /** Cuts off a client that sends or reads too slowly, and a node that does not read. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** A browser sends one of the first three with each request of a page; a proxy adds one of the others. */
    private static final List<String> FOREIGN_HEADERS =
            List.of("Origin", "Referer", "Sec-Fetch-Site", "Forwarded", "X-Forwarded-For", "Via");

    private static final List<String> REQUEST_HEADERS = List.of(
            "Accept",
            "If-Match",
            "If-None-Match",
            "Idempotency-Key",
            "Last-Event-ID",
            "X-Request-Id",
            ClusterHeader.NAME);
    private static final List<String> RESPONSE_HEADERS =
            List.of("ETag", "Retry-After", "X-Request-Id", ClusterHeader.NAME);

    private final MemberPaths own;
    private final NodeList nodes;
    private final boolean isAllowed;
    private final boolean isOnLoopback;
    private final Semaphore calls = new Semaphore(MAX_CALLS);
    private final Semaphore streams = new Semaphore(MAX_STREAMS);
    private final Semaphore active = new Semaphore(MAX_ACTIVE, true);

    PassThroughProxy(MemberPaths own, NodeList nodes, boolean isAllowed, boolean isOnLoopback) {
        this.own = own;
        this.nodes = nodes;
        this.isAllowed = isAllowed;
        this.isOnLoopback = isOnLoopback;
    }

    /** An error response that comes from the agent itself, and not from a node. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final String code;

        Refusal(int status, String code, String detail) {
            super(detail);
            this.status = status;
            this.code = code;
        }
    }

    void serve(HttpListener.Request request, ResponseWriter response) throws IOException {
        response.setTimeout(CALL_TIMEOUT);
        if (request.method().equals("HEAD")) {
            response.omitBody();
        }
        try {
            checkCaller(request);
            NodeRequest passed = passed(request);
            boolean isStream = ("&" + request.query() + "&").contains("&watch=true&")
                    && request.method().equals("GET");
            Semaphore permits = isStream ? streams : calls;
            if (!permits.tryAcquire()) {
                throw isStream
                        ? new Refusal(
                                429,
                                "too-many-watchers",
                                "the agent passes on at most " + MAX_STREAMS + " streams at a time")
                        : busy();
            }
            try {
                exchange(request, passed, isStream, response);
            } finally {
                permits.release();
            }
        } catch (Refusal e) {
            response.refuse(e.status, e.code, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Refuses other machines, proxies and web pages. A page can make its own name resolve to loopback, but its requests
     * then carry that name.
     */
    private void checkCaller(HttpListener.Request request) throws Refusal {
        if (!isOnLoopback) {
            throw new Refusal(403, "forbidden", "the agent passes requests on only if --listen is a loopback address");
        }
        for (String name : FOREIGN_HEADERS) {
            if (request.header(name).isPresent()) {
                throw new Refusal(
                        403,
                        "forbidden",
                        "the agent passes on no request of a web page or a proxy, and this one has the header " + name);
            }
        }
        if (request.header("Host").filter(PassThroughProxy::isLoopback).isEmpty()) {
            throw new Refusal(403, "forbidden", "the header Host must be a loopback address, or localhost");
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return HostPort.parse(host.lastIndexOf(':') > host.lastIndexOf(']') ? host : host + ":80")
                    .isLoopback();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private NodeRequest passed(HttpListener.Request request) throws Refusal {
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        String path;
        try {
            path = PassThroughPaths.of(method, request.path(), own.namespace())
                    .orElseThrow(
                            () -> new Refusal(
                                    403,
                                    "not-passed",
                                    "the agent passes on only GET for groups, and GET, PUT and DELETE for keys: ask the nodes"));
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "invalid", String.valueOf(e.getMessage()));
        }
        if (!isAllowed && !path.equals(own.view())) {
            throw new Refusal(
                    403,
                    "no-pass-through",
                    "the agent serves only its own group: for other groups and for keys, give the pod the annotation"
                            + " groupmembership.io/pass-through: \"true\", or use gm join --pass-through");
        }
        List<String> headers = new ArrayList<>();
        for (String name : REQUEST_HEADERS) {
            Optional<String> value = request.header(name);
            if (value.isPresent()) {
                headers.add(name + ": " + printable("the header " + name, value.get()));
            }
        }
        String query = request.query().isEmpty() ? "" : "?" + printable("the query", request.query());
        return new NodeRequest(method, path + query, headers, null);
    }

    /** Refuses text that is not printable ASCII, because a line feed would begin another header or request. */
    private static String printable(String field, String text) throws Refusal {
        if (text.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new Refusal(400, "invalid", field + " must be printable ASCII");
        }
        return text;
    }

    private void exchange(HttpListener.Request request, NodeRequest passed, boolean isStream, ResponseWriter response)
            throws IOException, Refusal {
        // a client that has only closed its sending side still waits for its answer, but nobody does that with a stream
        CompletableFuture<Boolean> mayClose = isStream
                ? CompletableFuture.completedFuture(true)
                : new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, CALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        try (HttpCall call = sendWithPermit(request, passed, mayClose, response)) {
            RESPONSE_HEADERS.forEach(name -> call.header(name).ifPresent(value -> response.with(name, value)));
            // a value may be a page, which must not run with this origin
            response.with("Gm-Namespace", own.namespace())
                    .with("X-Content-Type-Options", "nosniff")
                    .with("Cache-Control", "no-store");
            if (isStream) {
                response.setTimeout(LocalApi.MAX_WATCH_TIME);
                ForwardingTimeouts.relay(call, nodes, () -> response.forward(call, "application/octet-stream"));
            } else {
                response.forward(call, "application/octet-stream");
            }
        } finally {
            mayClose.complete(true);
        }
    }

    private HttpCall sendWithPermit(
            HttpListener.Request request,
            NodeRequest passed,
            CompletableFuture<Boolean> mayClose,
            ResponseWriter response)
            throws IOException, Refusal {
        boolean hasValue = request.method().equals("PUT");
        int length = hasValue ? length(request) : 0;
        try {
            if (!active.tryAcquire(QUEUE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw busy();
        }
        try {
            byte[] value = response.receive(
                    length, hasValue && request.header("Expect").isPresent());
            return sendToNodes(
                    hasValue
                            ? passed.with("Content-Type", "application/octet-stream")
                                    .with("Content-Length", Integer.toString(length))
                            : passed,
                    value,
                    mayClose,
                    response);
        } finally {
            active.release();
        }
    }

    private static int length(HttpListener.Request request) throws Refusal {
        String length = request.header("Content-Length").orElse("");
        if (!length.matches("\\d{1,18}") || request.header("Transfer-Encoding").isPresent()) {
            throw new Refusal(411, "invalid", "the header Content-Length is required");
        }
        if (Long.parseLong(length) > Limits.VALUE_BYTES) {
            throw new Refusal(413, "too-large", "a value must have at most " + Limits.VALUE_BYTES + " bytes");
        }
        return Integer.parseInt(length);
    }

    private static Refusal busy() {
        return new Refusal(429, "overloaded", "the agent is busy with other requests of its application");
    }

    private HttpCall sendToNodes(
            NodeRequest request, byte[] value, CompletableFuture<Boolean> mayClose, ResponseWriter response)
            throws IOException, Refusal {
        ForwardedRequest forwarded = new ForwardedRequest(nodes, request, value);
        response.whenDisconnected(() -> {
            mayClose.join();
            forwarded.cancel();
        });
        try {
            return forwarded.send();
        } catch (ForwardedRequest.Unanswered e) {
            throw e.mayHaveWritten()
                    ? new Refusal(503, "no-node", "the outcome is unknown: " + e.getMessage())
                    : new Refusal(503, "unavailable", "the agent reaches no node: " + e.getMessage());
        }
    }
}
