package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Problem;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns error responses, and servers that do not answer, into one line for people. */
public final class ApiErrors {
    private static final Set<String> THIS_MACHINE = Set.of("127.0.0.1", "localhost", "[::1]");

    private ApiErrors() {}

    /** Returns the response if its status is below 300; otherwise throws a failure with the reason. */
    public static Answer requireSuccess(Answer answer) {
        if (answer.status() >= 300) {
            throw toFailure(answer);
        }
        return answer;
    }

    /** Turns an error response into a failure. */
    public static CliFailure toFailure(Answer answer) {
        String line =
                answer.problem().map(ApiErrors::line).orElseGet(() -> answer.server() + unexplained(answer.status()));
        return new CliFailure(
                ExitCode.ofStatus(answer.status()),
                answer.status() == 401 || answer.status() == 403 ? CliFailure.Kind.DENIED : CliFailure.Kind.OTHER,
                line.replace('\n', ' ') + requestId(answer));
    }

    /** The request id, to find an unexpected failure in the node's log. */
    private static String requestId(Answer answer) {
        boolean foreseen = answer.status() < 500 || answer.status() == 503 || answer.status() == 507;
        return foreseen
                ? ""
                : answer.header("X-Request-Id")
                        .filter(id -> id.matches("[!-~]{1,128}"))
                        .map(id -> " (request " + id + ")")
                        .orElse("");
    }

    /** Describes an error response without a body. HttpURLConnection drops the body of a 401 response to a write. */
    private static String unexplained(int status) {
        return status == 401
                ? " does not know who you are: use --certificate and --key, or --token-file"
                : " answered with status " + status + " and no explanation";
    }

    static CliFailure noServer(List<URI> servers) {
        String urls = servers.stream().map(URI::toString).collect(Collectors.joining(", "));
        boolean here = servers.stream().allMatch(server -> THIS_MACHINE.contains(String.valueOf(server.getHost())));
        String advice = here
                ? "is the cluster running? try: " + System.getProperty("gm.command", "./gm") + " up"
                : "check that the nodes are running, and that their ports are open";
        return new CliFailure(
                ExitCode.UNAVAILABLE, CliFailure.Kind.UNREACHABLE, "no node answers at " + urls + ": " + advice);
    }

    /** Creates the failure for a request that was sent, but got no response. */
    static CliFailure unanswered(URI server) {
        return new CliFailure(ExitCode.UNAVAILABLE, server + " received the request but did not answer in time.");
    }

    /** Returns the failure's line without a node's advice about a header, which users of gm don't set. */
    public static String withoutHeaderAdvice(CliFailure failure) {
        return failure.line().replace("; it may still take effect: send it again with the same Idempotency-Key", "");
    }

    /** Adds to the failure of a write that one of its attempts may take effect. */
    static CliFailure unknownOutcome(CliFailure last, Request write) {
        String reason = withoutHeaderAdvice(last);
        String line = reason + (reason.endsWith(".") ? "" : ".") + " It may have been applied";
        return new CliFailure(ExitCode.UNAVAILABLE, CliFailure.Kind.OTHER, line, write.idempotencyKey());
    }

    /** Creates the failure for a server that runs, but with which no connection can be established. */
    static CliFailure connectionFailed(ConnectionProblem problem) {
        return new CliFailure(ExitCode.ERROR, problem.kind(), problem.message().replace('\n', ' '));
    }

    /** Whether the response is a problem of this type. */
    public static boolean hasCode(Answer answer, String code) {
        return answer.code().equals(code);
    }

    /**
     * Formats a problem as one line. Any field may be null, because the JSON may lack fields that the record declares
     * as non-null.
     */
    @SuppressWarnings("ConstantValue")
    private static String line(Problem problem) {
        String detail = Optional.ofNullable(problem.detail())
                .or(() -> Optional.ofNullable(problem.title()))
                .orElse("refused with status " + problem.status());
        String field = problem.field();
        return field == null || detail.contains(field) ? detail : field + ": " + detail;
    }
}
