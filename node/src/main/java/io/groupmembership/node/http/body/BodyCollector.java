package io.groupmembership.node.http.body;

import io.groupmembership.node.http.memory.FairQuota;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.http.response.ResponseCleanup;
import io.netty.handler.codec.DecoderException;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the body of one request into memory, with or without a declared length. It limits the body's size and the total
 * time, however slowly the bytes arrive. The memory is charged to a quota until the request is answered.
 */
public final class BodyCollector {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The methods whose bodies are read. */
    public static final Set<HttpMethod> METHODS_WITH_BODY =
            Set.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.DELETE, HttpMethod.PATCH);

    /** Bodies up to this size are never refused. They count as part of their connection. */
    private static final int TINY_BYTES = 512;

    /** A fifth of the quota is reserved for bodies up to this size. */
    private static final int SMALL_BYTES = 16 * 1024;

    /** A POST is charged this many times its size, because its JSON also becomes objects and then a command. */
    private static final int COPIES_OF_JSON = 3;

    private static final String KEY = "gm.body";
    private static final int CHUNKED = -1;
    private static final byte[] EMPTY = {};

    private final RoutingContext http;
    private final FairQuota quota;
    private final String namespace;
    private final int maxBytes;
    private final long declaredBytes;

    private byte[] bytes = EMPTY;
    private int length;
    private long reservedBytes;
    private boolean ended;

    private BodyCollector(RoutingContext http, FairQuota quota, int maxBytes, long declaredBytes) {
        this.http = http;
        this.quota = quota;
        this.namespace = Requester.namespaceOf(http.request());
        this.maxBytes = maxBytes;
        this.declaredBytes = declaredBytes;
    }

    /**
     * Passes the request on if there is room for its body, and answers 413 or 429 otherwise. Call it before the
     * caller's rights are checked: the first parts arrive meanwhile.
     */
    public static void reserve(RoutingContext http, FairQuota quota, int maxBytes) {
        MultiMap headers = http.request().headers();
        // the decoder has refused invalid lengths
        long declared = headers.contains(HttpHeaders.TRANSFER_ENCODING)
                ? CHUNKED
                : Long.parseLong(Objects.requireNonNullElse(headers.get(HttpHeaders.CONTENT_LENGTH), "0"));
        if (declared == 0) {
            http.next();
            return;
        }
        if (declared > maxBytes) {
            http.fail(413);
            return;
        }
        if (!METHODS_WITH_BODY.contains(http.request().method())) {
            // a stream would hold the reservation for as long as it lives
            http.next();
            return;
        }
        BodyCollector body = new BodyCollector(http, quota, maxBytes, declared);
        http.put(KEY, body);
        ResponseCleanup.onEnd(http, body::end);
        if (body.reserveOrReject(declared == CHUNKED ? SMALL_BYTES : (int) declared)) {
            http.next();
        }
    }

    /** Makes a route collect the bodies that {@link #reserve} has admitted. */
    public static Route collect(Route route, int maxBytes) {
        return collect(route, maxBytes, TIMEOUT);
    }

    static Route collect(Route route, int maxBytes, Duration timeout) {
        return route.handler(http -> of(http).ifPresentOrElse(body -> body.read(timeout), http::next))
                .failureHandler(http -> ProblemResponses.fail(http, maxBytes));
    }

    static byte[] bytes(RoutingContext http) {
        return of(http).map(body -> body.bytes).orElse(EMPTY);
    }

    private static Optional<BodyCollector> of(RoutingContext http) {
        return Optional.ofNullable(http.get(KEY));
    }

    private boolean reserveOrReject(int capacity) {
        int copies = http.request().method().equals(HttpMethod.POST) ? COPIES_OF_JSON : 1;
        long more = (capacity <= TINY_BYTES ? 0 : (long) capacity * copies) - reservedBytes;
        boolean givesWay = more > 0 && reservedBytes == 0 && quota.mustGiveWay(namespace);
        if (more == 0
                || (!givesWay && quota.tryAcquire(namespace, more, capacity <= SMALL_BYTES ? 0 : quota.limit() / 5))) {
            reservedBytes += more;
            return true;
        }
        if (http.request().headers().contains(HttpHeaders.EXPECT)) {
            // the body may never come, and the next request would be taken for it
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        ProblemResponses.send(http, Problems.overloaded("this node has no room for the body now: try again later"));
        return false;
    }

    private void read(Duration timeout) {
        HttpServerRequest request = http.request();
        String expect = request.getHeader(HttpHeaders.EXPECT);
        if (ended) {
            return;
        }
        if (expect != null && !expect.equalsIgnoreCase("100-continue")) {
            http.fail(417);
            return;
        }
        if (expect != null && request.version() != HttpVersion.HTTP_1_0) {
            http.response().writeContinue();
        }
        long timer = http.vertx().setTimer(timeout.toMillis(), _ -> onTimeout());
        ResponseCleanup.onEnd(http, () -> http.vertx().cancelTimer(timer));
        request.handler(this::add)
                .endHandler(_ -> complete())
                .exceptionHandler(failure -> {
                    if (failure instanceof DecoderException) {
                        http.fail(400);
                    }
                })
                .resume();
    }

    private void add(Buffer part) {
        int needed = length + part.length();
        if (ended) {
            return;
        }
        if (needed > maxBytes) {
            http.fail(413);
            return;
        }
        if (needed > bytes.length) {
            int capacity = Math.clamp(declaredBytes == CHUNKED ? 2L * length : declaredBytes, needed, maxBytes);
            if (!reserveOrReject(capacity)) {
                return;
            }
            bytes = Arrays.copyOf(bytes, capacity);
        }
        part.getBytes(bytes, length);
        length = needed;
    }

    private void complete() {
        if (!ended) {
            bytes = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
            http.next();
        }
    }

    private void onTimeout() {
        if (!http.request().isEnded()) {
            // the rest of the body is not read: the connection can't be used again
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            ProblemResponses.send(http, Problems.ofStatus(408));
            http.request().connection().close();
        }
    }

    /** Frees the memory. A refused request may keep arriving for a long time, and keeps this object reachable. */
    private void end() {
        ended = true;
        if (!http.request().isEnded()) {
            bytes = EMPTY;
        }
        quota.release(namespace, reservedBytes);
    }
}
