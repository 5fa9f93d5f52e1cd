package io.groupmembership.node.http.problem;

import io.groupmembership.protocol.api.Problem;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates the error responses of this API, called problems (RFC 9457). The meaning of a code never changes; the wording
 * of a detail may.
 */
public final class Problems {
    public static final String MEDIA_TYPE = "application/problem+json";

    /** The header of refusals that are only temporary. */
    private static final Map<String, String> RETRY_SOON = Map.of("Retry-After", "1");

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private Problems() {}

    // ---- 400

    /** @param phrase follows the field's name: "must not be empty" */
    public static ProblemException invalidField(String field, String phrase) {
        return of(400, "invalid-field", field + " " + phrase, field);
    }

    public static ProblemException unknownField(String field) {
        return of(400, "unknown-field", "unknown field " + field, field);
    }

    public static ProblemException invalidHeader(String header, String phrase) {
        return of(400, "invalid-header", header + " " + phrase, header);
    }

    public static ProblemException invalidParameter(String parameter, String phrase) {
        return of(400, "invalid-parameter", parameter + " " + phrase, parameter);
    }

    public static ProblemException malformedJson(String detail) {
        return of(400, "malformed-json", detail, null);
    }

    public static ProblemException invalidPath(String phrase) {
        return of(400, "invalid-path", "the path " + phrase, null);
    }

    // ---- 401, 403

    /** @param detail why the caller is not authenticated */
    public static ProblemException unauthenticated(String detail) {
        return new ProblemException(
                problem(401, "unauthenticated", detail, null, null), Map.of("WWW-Authenticate", "Bearer"));
    }

    /** The caller is known, but lacks the right. */
    public static ProblemException forbidden(String detail) {
        return of(403, "forbidden", detail, null);
    }

    // ---- 404

    public static ProblemException notFound(String code, String detail) {
        return of(404, code, detail, null);
    }

    // ---- 409, 412, 422

    public static ProblemException conflict(String code, String detail) {
        return of(409, code, detail, null);
    }

    /** A conflict with the current incarnation. */
    public static ProblemException conflict(String code, String detail, long incarnation) {
        return new ProblemException(problem(409, code, detail, null, incarnation), Map.of());
    }

    /** @param version the key's current version, 0 if it does not exist */
    public static ProblemException conditionFailed(long version, String entityTag) {
        String detail = version == 0 ? "the key does not exist" : "the key has version " + version;
        return new ProblemException(
                problem(412, "condition-failed", detail, null, null),
                version == 0 ? Map.of() : Map.of("ETag", entityTag));
    }

    public static ProblemException idempotencyKeyReused() {
        return of(
                422,
                "idempotency-key-reused",
                "this Idempotency-Key was used for another request before: use a new one for each request",
                "Idempotency-Key");
    }

    // ---- 413, 415

    public static ProblemException bodyTooLarge(long maxBytes) {
        return of(413, "body-too-large", "the body may have at most " + maxBytes + " bytes", null);
    }

    public static ProblemException unsupportedMediaType() {
        return of(415, "unsupported-media-type", "Content-Type must be application/json", "Content-Type");
    }

    // ---- 425

    /** The application is not running yet, or is still running: the same request will succeed later. */
    public static ProblemException tooEarly(String detail, int retryAfterSeconds) {
        return new ProblemException(
                problem(425, "too-early", detail, null, null),
                Map.of("Retry-After", Integer.toString(retryAfterSeconds)));
    }

    // ---- 429, 503, 507

    public static ProblemException overloaded(String detail) {
        return new ProblemException(problem(429, "overloaded", detail, null, null), RETRY_SOON);
    }

    static ProblemException overloaded(String detail, Duration delay) {
        return new ProblemException(problem(429, "overloaded", detail, null, null), retryAfter(delay));
    }

    /** The caller, or its address, exceeds its rate limit. */
    public static ProblemException tooFast(String detail) {
        return new ProblemException(problem(429, "too-fast", detail, null, null), RETRY_SOON);
    }

    public static ProblemException unavailable(String detail) {
        return new ProblemException(problem(503, "unavailable", detail, null, null), RETRY_SOON);
    }

    /** @param retryAfter is rounded up to whole seconds */
    public static ProblemException unavailable(String detail, Duration retryAfter) {
        return new ProblemException(problem(503, "unavailable", detail, null, null), retryAfter(retryAfter));
    }

    private static Map<String, String> retryAfter(Duration delay) {
        return Map.of("Retry-After", Long.toString(Math.ceilDiv(delay.toNanos(), 1_000_000_000)));
    }

    public static ProblemException outcomeUnknown(String detail) {
        return new ProblemException(
                problem(
                        503,
                        "outcome-unknown",
                        detail + "; it may still take effect: send it again with the same Idempotency-Key",
                        null,
                        null),
                RETRY_SOON);
    }

    public static ProblemException shuttingDown() {
        return new ProblemException(
                problem(503, "shutting-down", "this node is shutting down: use another one", null, null), RETRY_SOON);
    }

    public static ProblemException full(String code, String detail) {
        return of(507, code, detail, null);
    }

    // ---- any

    public static ProblemException methodNotAllowed(String allow) {
        return new ProblemException(
                problem(405, "method-not-allowed", "this path supports only " + allow, null, null),
                Map.of("Allow", allow));
    }

    /** The problem for a status that the framework set. */
    public static ProblemException ofStatus(int status) {
        return switch (status) {
            case 404 -> of(404, "not-found", "this path does not exist", null);
            case 405 -> of(405, "method-not-allowed", "this path does not support that method", null);
            case 406 -> of(406, "not-acceptable", "this path does not support any media type in Accept", "Accept");
            case 408 -> of(408, "request-timeout", "the request did not arrive in time", null);
            case 413 -> of(413, "body-too-large", "the body is too large", null);
            case 415 -> unsupportedMediaType();
            case 503 -> unavailable("this node can't serve the request now");
            default ->
                status >= 400 && status < 500
                        ? of(status, "bad-request", "the request can't be served", null)
                        : internal();
        };
    }

    static ProblemException internal() {
        return of(500, "internal", "internal error: see the node's log", null);
    }

    private static ProblemException of(int status, String code, String detail, @Nullable String field) {
        return new ProblemException(problem(status, code, detail, field, null), Map.of());
    }

    private static Problem problem(
            int status, String code, String detail, @Nullable String field, @Nullable Long incarnation) {
        return new Problem(
                Problem.TYPE_PREFIX + code,
                code.replace('-', ' '),
                status,
                printable(detail),
                field == null ? null : printable(field),
                incarnation,
                null);
    }

    /** A problem may quote the request, and is often shown in a terminal. */
    private static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }
}
