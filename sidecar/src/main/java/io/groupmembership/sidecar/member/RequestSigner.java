package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Adds the proof of an incarnation's heartbeat key to its requests. All of them get one, because only the node knows
 * whether it can check the token, and what a proof may do otherwise.
 */
record RequestSigner(String memberId, long incarnation, HeartbeatKey key) implements UnaryOperator<NodeRequest> {
    @Override
    public NodeRequest apply(NodeRequest request) {
        byte[] body = Objects.requireNonNullElse(request.body(), "").getBytes(StandardCharsets.UTF_8);
        RequestProof proof = RequestProof.of(key, memberId, incarnation, request.method(), request.path(), body);
        return request.with(RequestProof.HEADER, proof.text());
    }
}
