package io.groupmembership.client;

import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.client.http.NodeAddresses;
import io.groupmembership.client.http.NodeCalls;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Names;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Whom a client asks, and how: the nodes, or an agent.
 *
 * @param lastStreamed the node that has last accepted a stream; a new stream begins there
 */
record Servers(
        List<URI> urls,
        Supplier<List<URI>> addresses,
        HttpClientTransport transport,
        boolean isAgent,
        AtomicReference<URI> lastStreamed) {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_ANSWER_BYTES = 1 << 30;

    static Servers of(List<URI> urls, HttpClient http, Supplier<Optional<String>> token) {
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("nodes must not be empty");
        }
        if (urls.stream().anyMatch(url -> url.getFragment() != null)) {
            throw new IllegalArgumentException("the URL of a node must not contain #");
        }
        HttpClientTransport transport = new HttpClientTransport(http, token, MAX_ANSWER_BYTES);
        NodeAddresses addresses = new NodeAddresses(urls, transport::isDirect);
        return new Servers(List.copyOf(urls), addresses, transport, false, new AtomicReference<>(urls.get(0)));
    }

    static Servers plain(List<URI> urls) {
        return of(urls, HttpClientTransport.clientBuilder().build(), Optional::empty);
    }

    /** Connects to an agent directly, because a proxy would reach its own machine instead of the agent. */
    static Servers ofAgent(URI agent) {
        HttpClient direct = HttpClientTransport.clientBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        URI url = URI.create(agent.getScheme() + "://" + agent.getRawAuthority());
        return new Servers(
                List.of(url),
                () -> List.of(url),
                new HttpClientTransport(direct, Optional::empty, MAX_ANSWER_BYTES),
                true,
                new AtomicReference<>(url));
    }

    NodeCalls calls(Duration timeout) {
        return new NodeCalls(transport, addresses, timeout, NodeCalls.Retry.UNTIL_LIMIT);
    }

    NodeStream stream(String path) {
        URI first = lastStreamed.get();
        Supplier<List<URI>> inTurn = () -> {
            List<URI> nodes = new ArrayList<>(addresses.get());
            Collections.rotate(nodes, -Math.max(0, nodes.indexOf(first)));
            return nodes;
        };
        // an agent answers late while it passes over silent nodes itself
        NodeStream.Opener opener = isAgent ? transport::open : new StreamOpener(transport, lastStreamed::set);
        return new NodeStream(opener, inTurn, Request.get(path));
    }

    static String namespacePath(String namespace) {
        check("namespace", Names.namespaceProblem(namespace));
        return "/v1/namespaces/" + namespace;
    }

    static String groupPath(String namespacePath, String group) {
        check("group", Names.groupProblem(group));
        return namespacePath + "/groups/" + group;
    }

    static void check(String name, Optional<String> problem) {
        if (problem.isPresent()) {
            throw new IllegalArgumentException(name + " " + problem.get());
        }
    }

    /** Throws unless the answer is a success. After an internal error, the outcome is unknown, so it is no refusal. */
    static Answer accepted(Answer answer) throws IOException {
        if (answer.status() < 300) {
            return answer;
        }
        throw answer.status() < 500 || answer.status() == 507
                ? new RefusedException(answer.code(), answer.described())
                : new IOException(answer.described());
    }
}
