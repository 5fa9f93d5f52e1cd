package io.groupmembership.node.http.auth;

import io.groupmembership.node.access.Operations;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.ProblemResponses;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a write with a query parameter that its operation does not know. If that were ignored, the write would
 * succeed with another effect than its sender expects.
 */
public final class WriteParameters {

    private WriteParameters() {}

    /** Passes the request on, or answers it with 400. */
    public static void check(RoutingContext http, Operations served) {
        refusal(http, served).ifPresentOrElse(problem -> ProblemResponses.send(http, problem), http::next);
    }

    private static Optional<ProblemException> refusal(RoutingContext http, Operations served) {
        HttpServerRequest request = http.request();
        if (request.query() == null) {
            return Optional.empty();
        }
        return served.match(request.method().name(), ResourceNames.decodePath(request.path()))
                .map(Operations.Match::operation)
                .filter(operation -> !operation.method().equals("GET"))
                .flatMap(operation -> http.queryParams().names().stream()
                        // handlers ignore the case too
                        .filter(name -> operation.queryParameters().stream().noneMatch(name::equalsIgnoreCase))
                        .findFirst()
                        .map(name -> unknown(
                                name,
                                operation.queryParameters(),
                                ForeignParameters.advice(name)
                                        .filter(_ -> operation.resource().equals("keys")))));
    }

    public static ProblemException unknown(String name, List<String> known, Optional<String> advice) {
        return Problems.invalidParameter(
                name,
                "is not supported: this request takes "
                        + (known.isEmpty() ? "no query parameters" : "only " + String.join(", ", known))
                        + advice.map(text -> "; " + text).orElse(""));
    }
}
