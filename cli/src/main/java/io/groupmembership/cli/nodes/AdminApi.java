package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.Parallel;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.LeaderRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.api.SavedSecrets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Sends requests to the admin ports of nodes, each only once. */
final class AdminApi {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(6);

    /** A recovery takes longer, because the node looks for a leader for 3 s, and then closes its log. */
    private static final Duration RECOVER_TIMEOUT = Duration.ofSeconds(30);

    private static final String STATE = "/v1/raft";

    private final Connector connector;

    /** Why nodes that run have refused the last request for their state, such as for a wrong certificate. */
    private final Map<URI, String> refusals = new ConcurrentSkipListMap<>();

    AdminApi(Connector connector) {
        this.connector = connector;
    }

    /** The base URL of an admin port. */
    URI url(HostPort hostPort) {
        return connector.url(hostPort);
    }

    /** The node's own state; empty if it does not answer with one. */
    Optional<RaftState> state(URI node) {
        refusals.remove(node);
        try {
            return Optional.of(requiredState(node));
        } catch (CliFailure e) {
            if (e.exitCode() != ExitCode.UNAVAILABLE) {
                refusals.put(node, e.line());
            }
            return Optional.empty();
        }
    }

    /** Asks the nodes at once. Returns the states of those that answer, in their order. */
    Map<URI, RaftState> states(Collection<URI> nodes) {
        Map<URI, RaftState> states = new LinkedHashMap<>();
        Parallel.map(nodes, node -> Map.entry(node, state(node)))
                .forEach(answer -> answer.getValue().ifPresent(state -> states.put(answer.getKey(), state)));
        return states;
    }

    /** The reasons of the nodes that have refused the last request for their state, to append to a message. */
    String refusals() {
        return refusals.values().stream().distinct().map(line -> "; " + line).collect(Collectors.joining());
    }

    /** @throws CliFailure with the reason, if the node does not answer with its state */
    RaftState requiredState(URI node) {
        Answer answer;
        try {
            answer = new ApiClient(connector, List.of(node), READ_TIMEOUT).send(Request.get(STATE));
        } catch (CliFailure e) {
            throw e.exitCode() == ExitCode.UNAVAILABLE ? noAnswer(node) : e;
        }
        return Json.read(ApiErrors.requireSuccess(answer).body(), RaftState.class);
    }

    static CliFailure noAnswer(URI node) {
        return new CliFailure(ExitCode.UNAVAILABLE, "no node answers at " + node + ": is this its admin port?");
    }

    /** Whether anything accepts connections there, even a process that hangs. */
    boolean listens(HostPort hostPort) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(hostPort.host(), hostPort.port()), (int) READ_TIMEOUT.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** @param node the base URL of its API for clients */
    boolean isReady(URI node) {
        return ApiClient.sendOnce(connector, node, Request.get("/q/health/ready"), READ_TIMEOUT)
                .filter(answer -> answer.status() == 200)
                .isPresent();
    }

    Optional<Answer> recover(URI node, RecoverRequest request) {
        return ApiClient.sendOnce(connector, node, request("POST", STATE + "/recover", request), RECOVER_TIMEOUT);
    }

    /** The secrets in the node's data directory; empty if it has none there, as a node of 0.6.0 never has. */
    Optional<String> savedSecrets(URI node) {
        Answer answer = new ApiClient(connector, List.of(node), WRITE_TIMEOUT)
                .send(request("POST", STATE + "/secrets", Map.of()));
        return answer.status() == 204 || answer.status() == 404
                ? Optional.empty()
                : Optional.of(Json.read(ApiErrors.requireSuccess(answer).body(), SavedSecrets.class)
                        .secrets());
    }

    Optional<Answer> form(URI node, FormRequest request) {
        return ApiClient.sendOnce(connector, node, request("POST", STATE + "/form", request), WRITE_TIMEOUT);
    }

    /** @param timeout must be long enough for a new node to fetch a snapshot */
    Optional<Answer> configure(URI leader, ConfigurationRequest request, Duration timeout) {
        return ApiClient.sendOnce(connector, leader, request("PUT", STATE + "/configuration", request), timeout);
    }

    Optional<Answer> moveLeadership(URI leader, String nodeId) {
        return ApiClient.sendOnce(
                connector, leader, request("POST", STATE + "/leader", new LeaderRequest(nodeId)), WRITE_TIMEOUT);
    }

    private static Request request(String method, String path, Object body) {
        return new Request(method, path, Map.of(), Json.write(body));
    }
}
