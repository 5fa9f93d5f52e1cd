package io.groupmembership.client.http;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's response.
 *
 * @param server the server that answered
 * @param headers by name, as received
 * @param body empty if there was none
 */
@SuppressWarnings("ArrayRecordComponent")
public record Answer(URI server, int status, Map<String, List<String>> headers, byte[] body) {
    /** Holds the JSON mapper. It is created at the first use, because that takes longer than a request. */
    private static final class Json {
        static final JsonMapper LENIENT = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** The first value of a header; ignores the case of the name. */
    public Optional<String> header(String name) {
        return header(headers, name);
    }

    static Optional<String> header(Map<String, List<String>> headers, String name) {
        return headers.entrySet().stream()
                .filter(header -> header.getKey() != null && header.getKey().equalsIgnoreCase(name))
                .map(header -> header.getValue().get(0))
                .findFirst();
    }

    /** Whether another server, or this one later, may succeed: no majority, overload, shutting down. */
    public boolean isTemporary() {
        return status == 429 || status == 502 || status == 503 || status == 504;
    }

    /** Whether a write that got this error may take effect all the same. */
    public boolean isOutcomeUnknown() {
        return status >= 500 && !code().equals("unavailable");
    }

    /** The body as a record of the API. Ignores unknown fields, because nodes may be newer. */
    public <T> T json(Class<T> type) throws IOException {
        try {
            return Optional.ofNullable(Json.LENIENT.readValue(body, type)).orElseThrow(IOException::new);
        } catch (IOException e) {
            throw new IOException(
                    server + " did not answer with a " + type.getSimpleName() + ": is it a group membership node?", e);
        }
    }

    /** The problem in the response, if there is one. Any of its fields may be missing. */
    public Optional<Problem> problem() {
        try {
            return status >= 400 && header("Content-Type").orElse("").contains("json")
                    ? Optional.of(json(Problem.class))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The end of the problem's type, such as {@code forbidden}; empty if there is none. */
    public String code() {
        return problem().map(Problem::type).orElse("").replace(Problem.TYPE_PREFIX, "");
    }

    /** Who answered what, for a message. */
    public String described() {
        return server + " answered with status " + status
                + problem().map(Problem::detail).map(detail -> ": " + detail).orElse("")
                + (code().equals("not-found") ? " (is its release older than this client?)" : "");
    }
}
