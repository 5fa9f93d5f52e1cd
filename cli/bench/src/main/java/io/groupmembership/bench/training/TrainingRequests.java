package io.groupmembership.bench.training;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.BatchJoinRequest;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.LeaderRequest;
import io.groupmembership.protocol.api.Policy;
import java.io.IOException;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Sends each kind of request several times, so that lambdas and reflection are linked too. Prints the statuses, and
 * continues after a refusal.
 */
final class TrainingRequests {
    static final String NAMESPACE = "default";
    static final String GROUP = "training";
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
    private static final int ROUNDS = 3;
    private static final String ADMISSION_REVIEW = """
            {"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"u","namespace":"self-test",
            "operation":"CREATE","resource":{"resource":"pods"},"object":{"apiVersion":"v1","kind":"Pod",
            "metadata":{"name":"p","labels":{"groupmembership.io/group":"g"},
            "annotations":{"groupmembership.io/run":"while-leader"}},
            "spec":{"containers":[{"name":"c","image":"i","command":["c"],"resources":{"limits":{"cpu":"1"}},
            "readinessProbe":{"httpGet":{"port":8080}}}]}}}}""";

    private final LocalCluster cluster;
    private final Connector administrator;
    private final String nodeId;
    private final String memberAddress;
    private final PrintStream out;
    private int nodeRounds;

    /**
     * @param nodeId the node that gets the requests of clients
     * @param memberAddress where the nodes send the heartbeats of members; nothing has to answer there
     */
    TrainingRequests(LocalCluster cluster, String nodeId, String memberAddress, PrintStream out) {
        this.cluster = cluster;
        this.administrator = cluster.directory().connector();
        this.nodeId = nodeId;
        this.memberAddress = memberAddress;
        this.out = out;
    }

    /** Sends the requests of clients, while one of them watches the group. */
    void toNode(int rounds) throws IOException {
        URI node = cluster.url(nodeId);
        // many misses, because the nodes refuse a short lease
        Policy policy = new Policy(HEARTBEAT_INTERVAL.toMillis(), 10, 1_000, null, null, null, null);
        send(node, Request.write("PUT", ApiPath.policy(NAMESPACE, GROUP), Json.write(policy)));
        HttpURLConnection watch =
                watch(node, Request.get(ApiPath.group(NAMESPACE, GROUP)).query("watch", "true"));
        for (int round = 0; round < rounds; round++) {
            clientRequests(nodeRounds++).forEach(request -> send(node, request));
            send(cluster.adminUrl(nodeId), Request.get("/v1/raft"));
        }
        watch.disconnect();
    }

    /** Asks every node, because only the leader accepts the request. */
    void moveLeadership(String leader) {
        Request request = Request.write("POST", "/v1/raft/leader", Json.write(new LeaderRequest(leader)));
        for (String target : cluster.nodeIds()) {
            ApiClient.sendOnce(administrator, cluster.adminUrl(target), request, TIMEOUT)
                    .ifPresent(answer -> out.println("POST " + request.path() + " " + answer.status()));
        }
    }

    /** Sends the requests of an application and a kubelet, over some heartbeats and changes of the group. */
    void toAgent(URI api, URI probes) throws IOException, InterruptedException {
        HttpURLConnection watch = watch(api, Request.get("/v1/watch"));
        toNode(1);
        for (int round = 0; round < ROUNDS; round++) {
            get(api, "/v1/self", "/v1/view", "/healthz", "/readyz");
            get(probes, "/healthz", "/readyz");
            Thread.sleep(HEARTBEAT_INTERVAL);
        }
        watch.disconnect();
    }

    /** Sends the requests of a kubelet, Prometheus and the API server. */
    void toOperator(URI probes, URI webhook) {
        for (int round = 0; round < ROUNDS; round++) {
            get(probes, "/q/health/live", "/q/health/ready", "/q/metrics");
            // only the second finds a cluster, and so injects a sidecar
            for (String path : List.of("/mutate", "/mutate/self-test")) {
                send(webhook, Request.write("POST", path, ADMISSION_REVIEW.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /** Sends the requests of a kubelet to a node's health port. */
    void toProbes(URI probes) {
        get(probes, "/q/health/live", "/q/health/ready");
    }

    private HttpURLConnection watch(URI server, Request request) throws IOException {
        HttpURLConnection connection = administrator.begin(server, request, TIMEOUT, AotProgram.STEP_TIMEOUT);
        out.println("GET " + request.path() + " " + connection.getResponseCode());
        return connection;
    }

    private void get(URI server, String... paths) {
        for (String path : paths) {
            send(server, Request.get(path));
        }
    }

    private void send(URI server, Request request) {
        try {
            Answer answer = new ApiClient(administrator, List.of(server), TIMEOUT).send(request);
            out.println(request.method() + " " + request.path() + " " + answer.status());
        } catch (CliFailure e) {
            out.println(request.method() + " " + request.path() + " " + e.line());
        }
    }

    private List<Request> clientRequests(int round) {
        String members = ApiPath.members(NAMESPACE, GROUP);
        String key = ApiPath.key(NAMESPACE, "training/key");
        List<JoinRequest> batch = List.of(join("b-" + round, "udp"), join("c-" + round, "tcp"));
        return List.of(
                Request.write("POST", members, Json.write(join("m-" + round, "udp"))),
                Request.write("POST", members + ":batch", Json.write(new BatchJoinRequest(new ArrayList<>(batch)))),
                Request.write("POST", members, Json.write(join("", "udp"))),
                Request.get(ApiPath.group(NAMESPACE, GROUP)),
                Request.get(ApiPath.group(NAMESPACE, GROUP)).query("consistency", "stale"),
                Request.get(ApiPath.policy(NAMESPACE, GROUP)),
                Request.get(ApiPath.GROUPS),
                Request.get(ApiPath.NODES),
                Request.get(ApiPath.nodeMembers(nodeId)),
                Request.write("PUT", key, "value".getBytes(StandardCharsets.UTF_8))
                        .header("Content-Type", "application/octet-stream"),
                Request.get(key),
                Request.write("DELETE", key, null),
                Request.write("DELETE", ApiPath.member(NAMESPACE, GROUP, "m-" + round), null),
                Request.get(ApiPath.removal(NAMESPACE, GROUP, "m-" + round)),
                Request.get("/q/health/live"),
                Request.get("/q/metrics"),
                Request.get("/q/openapi"));
    }

    private JoinRequest join(String memberId, String heartbeat) {
        return new JoinRequest(
                memberId,
                memberAddress,
                heartbeat,
                memberAddress,
                UUID.randomUUID().toString(),
                null,
                Map.of("zone", "a"),
                null,
                null,
                null,
                null);
    }
}
