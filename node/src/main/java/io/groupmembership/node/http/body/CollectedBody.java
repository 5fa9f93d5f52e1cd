package io.groupmembership.node.http.body;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.StrictJson;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;

/** Gives resources the request body that {@link BodyCollector} has read into memory. */
public final class CollectedBody {
    private CollectedBody() {}

    /** Returns the body itself, not a copy, so callers must not change it. */
    public static byte[] bytes(RoutingContext http) {
        return BodyCollector.bytes(http);
    }

    /** Parses the body as JSON of this type; throws a problem if it is anything else. */
    public static <T> T json(RoutingContext http, Class<T> type) {
        String contentType = http.request().getHeader("Content-Type");
        if (contentType != null && !isJson(contentType)) {
            throw Problems.unsupportedMediaType();
        }
        return StrictJson.read(bytes(http), type);
    }

    private static boolean isJson(String contentType) {
        int semicolon = contentType.indexOf(';');
        String type = (semicolon < 0 ? contentType : contentType.substring(0, semicolon))
                .strip()
                .toLowerCase(Locale.ROOT);
        return type.equals("application/json") || (type.startsWith("application/") && type.endsWith("+json"));
    }
}
