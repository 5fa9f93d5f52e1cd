package io.groupmembership.operator.evidence;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.evidence.EvidenceDecision.Look;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.node.AnyNode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.EvidenceRequest;
import io.groupmembership.protocol.api.EvidenceResponse;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports evidence to the nodes of a cluster. */
final class EvidenceApi {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private final AnyNode node;

    EvidenceApi(AnyNode node) {
        this.node = node;
    }

    /**
     * @return how many memberships have ended, or will end with their leases
     * @throws IOException if no node has confirmed it; repeating the request does no harm
     */
    int give(GroupKey group, List<EvidenceDecision.Ended> ended) throws IOException, InterruptedException {
        int removed = post(group, "/evidence", only(ended, Look.NONE));
        try {
            return removed + post(group, "/evidence:look", only(ended, Look.USEFUL, Look.REQUIRED));
        } catch (UnknownPath e) {
            // all nodes have an older version, or lack permission to read pods
            return removed + post(group, "/evidence", only(ended, Look.USEFUL));
        }
    }

    private static List<EvidenceDecision.Ended> only(List<EvidenceDecision.Ended> ended, Look... looks) {
        return ended.stream().filter(one -> List.of(looks).contains(one.look())).toList();
    }

    private int post(GroupKey group, String path, List<EvidenceDecision.Ended> ended)
            throws IOException, InterruptedException {
        if (ended.isEmpty()) {
            return 0;
        }
        List<EvidenceRequest.Ended> members = new ArrayList<>();
        ended.forEach(one ->
                members.add(new EvidenceRequest.Ended(one.memberId(), one.incarnation(), one.failed(), one.detail())));
        byte[] body = JSON.writeValueAsBytes(new EvidenceRequest(ApiGroup.OPERATOR, members));
        return node.ask(path(group) + path, post(body), EvidenceApi::removed);
    }

    /**
     * Adds a pod that has no sidecar.
     *
     * @return why the nodes refuse it; empty if it is a member
     */
    Optional<String> addPod(GroupKey group, String name, HostPort address, Map<String, String> metadata)
            throws IOException, InterruptedException {
        byte[] body =
                JSON.writeValueAsBytes(Map.of("memberId", name, "address", address.toString(), "metadata", metadata));
        return node.ask(path(group) + "/pods", post(body), response -> {
            if (response.status() == 200 || response.status() == 201) {
                return Optional.empty();
            }
            Problem problem = JSON.readValue(response.body(), Problem.class);
            if (problem.type().equals(Problem.TYPE_PREFIX + "not-found")) {
                throw new UnknownPath("the nodes run an older release: upgrade them");
            }
            if (response.status() == 429 || response.status() >= 500) {
                throw new IOException(problem.detail());
            }
            return Optional.of(problem.detail());
        });
    }

    private static String path(GroupKey group) {
        return "/v1/namespaces/" + group.namespace() + "/groups/" + group.name();
    }

    private static HttpRequest.Builder post(byte[] body) {
        return HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    }

    /** The node's version is too old for the request; another node may have a newer one. */
    private static final class UnknownPath extends IOException {
        private static final long serialVersionUID = 1L;

        UnknownPath(String message) {
            super(message);
        }
    }

    private static int removed(AnyNode.Response response) throws IOException {
        if (response.status() == 404) {
            throw new UnknownPath(response.node() + " does not check pods");
        }
        if (response.status() != 200) {
            throw new IOException(response.node() + " answered with status " + response.status());
        }
        return JSON.readValue(response.body(), EvidenceResponse.class).removed();
    }
}
