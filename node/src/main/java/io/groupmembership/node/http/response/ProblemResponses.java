package io.groupmembership.node.http.response;

import io.groupmembership.node.access.Operations;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.ProblemMapper;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.Problem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.NotAllowedException;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Turns failures into problem responses (RFC 9457), for both REST resources and plain Vert.x routes. */
public final class ProblemResponses {
    private static final Pattern VALUE_PATH = Pattern.compile("/v1/namespaces/[^/]+/kv/.+");

    @ServerExceptionMapper(Throwable.class)
    public Response respond(Throwable failure, RoutingContext http) {
        String requestId = RequestId.of(http);
        ProblemException problem = allowedInstead(failure, http)
                .map(Problems::methodNotAllowed)
                .orElseGet(() -> ProblemMapper.problemOf(failure, requestId));
        Response.ResponseBuilder response = Response.status(problem.problem().status())
                .type(Problems.MEDIA_TYPE)
                .entity(StrictJson.write(problem.problem().withRequestId(requestId)));
        problem.headers().forEach(response::header);
        return response.build();
    }

    /**
     * The methods that the path supports, if only the method was wrong. The framework reports some such paths as not
     * found.
     */
    private static Optional<String> allowedInstead(Throwable failure, RoutingContext http) {
        if (!(failure instanceof NotAllowedException || failure instanceof NotFoundException)) {
            return Optional.empty();
        }
        String path = ResourceNames.decodePath(http.request().path());
        boolean served = failure instanceof NotFoundException
                && Operations.CLIENT_PORT
                        .match(http.request().method().name(), path)
                        .isPresent();
        return served ? Optional.empty() : Operations.CLIENT_PORT.allowedMethods(path);
    }

    /**
     * Answers a request that failed on a route or was refused by the router.
     *
     * @param maxBytes the largest body allowed
     */
    public static void fail(RoutingContext http, long maxBytes) {
        int status = http.statusCode();
        if (status == 413) {
            // the rest of the body is not read: the connection can't be used again
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            send(http, Problems.bodyTooLarge(isValue(http) ? Limits.VALUE_BYTES : maxBytes));
        } else if (http.failure() == null || (status >= 400 && status < 500)) {
            send(http, Problems.ofStatus(status));
        } else {
            send(http, http.failure());
        }
    }

    /** Whether the body is the value of a key, which has a smaller limit than other bodies. */
    private static boolean isValue(RoutingContext http) {
        return VALUE_PATH.matcher(String.valueOf(http.request().path())).matches();
    }

    /** Answers a route's request; does nothing if an answer has begun already. */
    public static void send(RoutingContext http, Throwable failure) {
        HttpServerResponse response = http.response();
        if (response.ended() || response.closed()) {
            return;
        }
        if (response.headWritten()) {
            response.reset();
            return;
        }
        String requestId = RequestId.of(http);
        ProblemException exception = ProblemMapper.problemOf(failure, requestId);
        Problem problem = exception.problem();
        response.setStatusCode(problem.status()).putHeader("Content-Type", Problems.MEDIA_TYPE);
        exception.headers().forEach(response::putHeader);
        response.end(Buffer.buffer(StrictJson.write(problem.withRequestId(requestId))));
        if (!http.request().isEnded()) {
            // discards the body: its first parts would stay in memory, and its sender might never read the answer
            http.request().resume();
        }
    }
}
