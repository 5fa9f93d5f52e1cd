package io.groupmembership.cli.http;

import java.net.URI;
import java.util.List;
import java.util.Map;

/** A response that a command has read from its own connection, for {@link Refusal}. */
@SuppressWarnings("ArrayRecordComponent")
public record Answer(URI server, int status, Map<String, List<String>> headers, byte[] body) {
    io.groupmembership.client.http.Answer converted() {
        return new io.groupmembership.client.http.Answer(server, status, headers, body);
    }
}
