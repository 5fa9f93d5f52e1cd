package io.groupmembership.client;

import io.groupmembership.protocol.api.Groups;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** Lists the names of the existing groups. */
public final class GroupList {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private GroupList() {}

    /** Asks the nodes in turn until one answers. They must accept anonymous requests in plain text. */
    public static List<String> ofNodes(List<URI> nodes, String namespace) throws IOException, InterruptedException {
        IOException failure = new IOException("no node is configured");
        try (HttpClient http = HttpClient.newBuilder().connectTimeout(LIMIT).build()) {
            for (URI node : nodes) {
                HttpRequest request = HttpRequest.newBuilder(GroupWatch.below(node, "/v1/groups"))
                        .build();
                try {
                    HttpResponse<byte[]> answer = NodeCalls.send(http, request, LIMIT);
                    if (answer.statusCode() == 200) {
                        return NodeCalls.JSON.readValue(answer.body(), Groups.class).groups().stream()
                                .filter(group -> group.namespace().equals(namespace))
                                .map(Groups.Group::group)
                                .toList();
                    }
                    failure = new IOException(node + " answered with status " + answer.statusCode());
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        throw failure;
    }
}
