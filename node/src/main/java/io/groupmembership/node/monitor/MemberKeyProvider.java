package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Derives each member's HMAC keys from the cluster's secrets.
 *
 * @param secrets returns the same object until something has changed
 */
public record MemberKeyProvider(UUID clusterId, Supplier<ClusterSecrets> secrets) {
    /** Returns the key that a joining member is given. */
    public HeartbeatKey of(String namespace, String group, String memberId, long incarnation) {
        return secrets.get().inUse().memberKey(clusterId, namespace, group, memberId, incarnation);
    }

    /** Returns the key that a proof names; empty if this node does not have that secret. */
    public Optional<HeartbeatKey> of(String namespace, String group, RequestProof proof) {
        return secrets.get()
                .find(proof.keyId())
                .map(secret -> secret.memberKey(clusterId, namespace, group, proof.memberId(), proof.incarnation()));
    }

    HeartbeatKeySelector of(MonitoredMember member) {
        HeartbeatKeySelector choice = new HeartbeatKeySelector(List.of());
        renew(choice, member);
        return choice;
    }

    /** Updates a selector's keys if the secrets have changed. */
    void renew(HeartbeatKeySelector choice, MonitoredMember member) {
        ClusterSecrets now = secrets.get();
        if (choice.updateSecrets(now)) {
            choice.setKeys(keys(member, now));
        }
    }

    private List<HeartbeatKey> keys(MonitoredMember member, ClusterSecrets now) {
        return now.inUseFirst().stream()
                .map(secret -> secret.memberKey(
                        clusterId,
                        member.group().namespace(),
                        member.group().name(),
                        member.memberId(),
                        member.incarnation()))
                .toList();
    }
}
