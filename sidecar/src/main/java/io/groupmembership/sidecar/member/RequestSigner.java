package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Signs an incarnation's requests with its heartbeat key. All are signed, because only the node knows whether it can
 * check the bearer token, and what a signature alone allows.
 */
record RequestSigner(String memberId, long incarnation, HeartbeatKey key) implements UnaryOperator<NodeRequest> {
    @Override
    public NodeRequest apply(NodeRequest request) {
        byte[] body = Objects.requireNonNullElse(request.body(), "").getBytes(StandardCharsets.UTF_8);
        RequestProof proof = RequestProof.of(key, memberId, incarnation, request.method(), request.path(), body);
        return request.with(RequestProof.HEADER, proof.text());
    }
}
