package io.groupmembership.node.http.request;

import io.vertx.ext.web.RoutingContext;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * Identifies a request in its answer and in the log. A valid id from the client is kept, so that a proxy or an
 * application can trace its own request. Its characters and length are limited, so that an id can't break or flood the
 * log.
 */
public final class RequestId {
    public static final String HEADER = "X-Request-Id";

    private static final String KEY = "gm.request-id";
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._~:=+/-]{1,128}");

    private RequestId() {}

    /** The id of the request. The first call adds it to the answer's headers. */
    public static String of(RoutingContext http) {
        String known = http.get(KEY);
        if (known != null) {
            return known;
        }
        String id = of(http.request().headers().getAll(HEADER));
        http.put(KEY, id);
        if (!http.response().headWritten()) {
            http.response().putHeader(HEADER, id);
        }
        return id;
    }

    /** @param sent the client's ids, one for each header; used only if there is exactly one and it is valid */
    public static String of(List<String> sent) {
        return sent.size() == 1 && VALID.matcher(sent.getFirst()).matches()
                ? sent.getFirst()
                : HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }
}
