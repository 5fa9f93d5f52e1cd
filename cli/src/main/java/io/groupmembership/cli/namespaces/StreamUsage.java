package io.groupmembership.cli.namespaces;

import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.Parallel;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.Streams;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Asks each server who holds its streams. */
public final class StreamUsage {
    /** A node that is down must not hold up the rest of a command for long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private StreamUsage() {}

    /** Returns one answer for each node that gives one. A node of 0.6.0 does not, nor any to a caller without the right. */
    public static List<Streams> ofNodes(Connector connector, List<URI> servers) {
        Map<String, Streams> byNode = new TreeMap<>();
        Parallel.map(servers, server -> ask(connector, server))
                .forEach(answer -> answer.ifPresent(one -> byNode.put(one.nodeId(), one)));
        return List.copyOf(byNode.values());
    }

    private static Optional<Streams> ask(Connector connector, URI server) {
        return ApiClient.sendOnce(connector, server, Request.get("/v1/streams"), TIMEOUT)
                .filter(answer -> answer.status() == 200)
                .map(answer -> Json.read(answer.body(), Streams.class));
    }

    /** Adds up the streams of each namespace. */
    static Map<String, Long> byNamespace(List<Streams> nodes) {
        return nodes.stream()
                .flatMap(node -> node.namespaces().stream())
                .filter(holder -> Names.namespaceProblem(holder.namespace()).isEmpty())
                .collect(Collectors.toMap(Streams.Holder::namespace, Streams.Holder::streams, Long::sum));
    }
}
