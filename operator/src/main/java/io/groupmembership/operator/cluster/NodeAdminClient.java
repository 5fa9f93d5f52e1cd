package io.groupmembership.operator.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.connection.BodyIdleTimeout;
import io.groupmembership.operator.node.NodeHttpClient;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.LeaderRequest;
import io.groupmembership.protocol.api.Policy;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.api.ResetRequest;
import java.io.IOException;
import java.io.Serial;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the admin ports of a cluster's nodes, at the addresses of their pods. */
final class NodeAdminClient {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAdminClient.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);

    /** Leaves time for the node to close its log first. */
    private static final Duration RECOVER_TIMEOUT = Duration.ofSeconds(20);

    /** The node asks the other nodes twice, and closes its log in between. */
    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(40);

    /** A new node fetches a snapshot first; the nodes themselves give up after 90 s. */
    private static final Duration CONFIGURE_TIMEOUT = Duration.ofSeconds(95);

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private final NodeHttpClient http;

    NodeAdminClient(NodeHttpClient http) {
        this.http = http;
    }

    /** A node refused the request; the message has the reason. */
    static final class NodeRefusedException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        NodeRefusedException(String message) {
            super(message);
        }
    }

    /** The node's own state; empty if it does not answer. Never fails. */
    CompletableFuture<Optional<RaftState>> state(String podAddress) {
        return http.client()
                .sendAsync(
                        request(podAddress, "/v1/raft", QUERY_TIMEOUT).GET().build(),
                        BodyIdleTimeout.of(HttpResponse.BodyHandlers.ofByteArray(), QUERY_TIMEOUT))
                .thenApply(NodeAdminClient::raftState)
                .exceptionally(failure -> {
                    LOG.debug("{} does not answer: {}", podAddress, failure.toString());
                    return Optional.empty();
                });
    }

    private static Optional<RaftState> raftState(HttpResponse<byte[]> answer) {
        try {
            return answer.statusCode() == 200
                    ? Optional.of(JSON.readValue(answer.body(), RaftState.class))
                    : Optional.empty();
        } catch (IOException e) {
            LOG.warn("{} sent an invalid Raft state: {}", answer.uri(), e.toString());
            return Optional.empty();
        }
    }

    void form(String podAddress, FormRequest request) throws IOException, InterruptedException {
        send(podAddress, "POST", "/v1/raft/form", request, COMMAND_TIMEOUT);
    }

    void recover(String podAddress, RecoverRequest request) throws IOException, InterruptedException {
        send(podAddress, "POST", "/v1/raft/recover", request, RECOVER_TIMEOUT);
    }

    void reset(String podAddress, ResetRequest request) throws IOException, InterruptedException {
        send(podAddress, "POST", "/v1/raft/reset", request, RESET_TIMEOUT);
    }

    void configure(String podAddress, ConfigurationRequest request) throws IOException, InterruptedException {
        send(podAddress, "PUT", "/v1/raft/configuration", request, CONFIGURE_TIMEOUT);
    }

    void moveLeadership(String podAddress, String toNodeId) throws IOException, InterruptedException {
        send(podAddress, "POST", "/v1/raft/leader", new LeaderRequest(toNodeId), COMMAND_TIMEOUT);
    }

    /** Why the nodes would refuse a policy; empty if they would accept it. */
    Optional<String> checkPolicy(String podAddress, Policy policy) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = exchange(podAddress, "POST", "/v1/policy/check", policy, QUERY_TIMEOUT);
        return switch (answer.statusCode()) {
            case 204 -> Optional.empty();
            case 400 -> Optional.of(detail(answer));
            default -> throw new IOException(detail(answer));
        };
    }

    private HttpResponse<byte[]> exchange(String podAddress, String method, String path, Object body, Duration timeout)
            throws IOException, InterruptedException {
        return http.client()
                .send(
                        request(podAddress, path, timeout)
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                                .build(),
                        BodyIdleTimeout.of(HttpResponse.BodyHandlers.ofByteArray(), timeout));
    }

    private void send(String podAddress, String method, String path, Object body, Duration timeout)
            throws IOException, InterruptedException {
        requireSuccess(exchange(podAddress, method, path, body, timeout));
    }

    private static void requireSuccess(HttpResponse<byte[]> answer) throws IOException {
        if (answer.statusCode() >= 500) {
            throw new IOException(detail(answer));
        }
        if (answer.statusCode() >= 300) {
            throw new NodeRefusedException(detail(answer));
        }
    }

    private static String detail(HttpResponse<byte[]> answer) {
        try {
            return JSON.readValue(answer.body(), Problem.class).detail();
        } catch (IOException e) {
            return "HTTP status " + answer.statusCode();
        }
    }

    private HttpRequest.Builder request(String podAddress, String path, Duration timeout) {
        return HttpRequest.newBuilder(
                        http.node(podAddress, ClusterNames.PORTS.admin()).resolve(path))
                .timeout(timeout);
    }
}
