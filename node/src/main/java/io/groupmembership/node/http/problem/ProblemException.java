package io.groupmembership.node.http.problem;

import io.groupmembership.protocol.api.Problem;
import java.util.Map;

/** An exception that becomes a problem response (RFC 9457). {@link Problems} creates all instances. */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Problem problem;
    private final transient Map<String, String> headers;

    /** @param headers additional headers of the answer, by name */
    ProblemException(Problem problem, Map<String, String> headers) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
        this.headers = headers;
    }

    public Problem problem() {
        return problem;
    }

    public Map<String, String> headers() {
        return headers;
    }
}
