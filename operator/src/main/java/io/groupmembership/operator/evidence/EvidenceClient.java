package io.groupmembership.operator.evidence;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.evidence.EvidenceDecision.PodLookup;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.EvidenceRequest;
import io.groupmembership.protocol.api.EvidenceResponse;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends the nodes of a cluster the evidence that members have ended, and the pods to add without an agent. */
final class EvidenceClient {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private final AnyNodeClient node;

    EvidenceClient(AnyNodeClient node) {
        this.node = node;
    }

    /**
     * Reports that the processes of these members have ended.
     *
     * @return how many memberships have ended, or will end with their leases
     * @throws IOException if no node has confirmed it; retrying the request does no harm
     */
    int report(GroupKey group, List<EvidenceDecision.Termination> ended) throws IOException, InterruptedException {
        int removed = post(group, "/evidence", withLookup(ended, PodLookup.NONE));
        try {
            return removed + post(group, "/evidence:look", withLookup(ended, PodLookup.PREFERRED, PodLookup.REQUIRED));
        } catch (NoPodCheck e) {
            // the nodes lack permission to read pods
            return removed + post(group, "/evidence", withLookup(ended, PodLookup.PREFERRED));
        }
    }

    private static List<EvidenceDecision.Termination> withLookup(
            List<EvidenceDecision.Termination> ended, PodLookup... lookups) {
        return ended.stream()
                .filter(one -> List.of(lookups).contains(one.lookup()))
                .toList();
    }

    private int post(GroupKey group, String path, List<EvidenceDecision.Termination> ended)
            throws IOException, InterruptedException {
        if (ended.isEmpty()) {
            return 0;
        }
        List<EvidenceRequest.Ended> members = new ArrayList<>();
        ended.forEach(one ->
                members.add(new EvidenceRequest.Ended(one.memberId(), one.incarnation(), one.failed(), one.detail())));
        byte[] body = JSON.writeValueAsBytes(new EvidenceRequest(ApiGroup.OPERATOR, members, null));
        return node.send(request(group, path, body), EvidenceClient::removed);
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
        return node.send(request(group, "/pods", body), answer -> {
            if (answer.status() == 200 || answer.status() == 201) {
                return Optional.empty();
            }
            String reason = answer.problem().map(Problem::detail).orElseGet(answer::described);
            if (answer.status() == 429 || answer.status() >= 500) {
                throw new IOException(reason);
            }
            return Optional.of(reason);
        });
    }

    private static Request request(GroupKey group, String path, byte[] body) {
        return new Request(
                "POST", "/v1/namespaces/" + group.namespace() + "/groups/" + group.name() + path, Map.of(), body);
    }

    /** The node does not check pods; another one may. */
    private static final class NoPodCheck extends IOException {
        private static final long serialVersionUID = 1L;

        NoPodCheck(String message) {
            super(message);
        }
    }

    private static int removed(Answer answer) throws IOException {
        if (answer.status() == 404) {
            throw new NoPodCheck(answer.server() + " does not check pods");
        }
        if (answer.status() != 200) {
            throw new IOException(answer.server() + " answered with status " + answer.status());
        }
        return JSON.readValue(answer.body(), EvidenceResponse.class).removed();
    }
}
