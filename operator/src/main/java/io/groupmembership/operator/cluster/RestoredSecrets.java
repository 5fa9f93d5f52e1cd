package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.certificate.ClusterCertificates;
import java.util.stream.Stream;

/** Gives a cluster's Secrets their owner again, which a restore drops. Otherwise they would outlast the cluster. */
final class RestoredSecrets {
    private RestoredSecrets() {}

    /** @param owned the metadata of objects that are deleted with the cluster */
    static void adopt(KubernetesClient kubernetes, ClusterNames names, ObjectMeta owned) {
        Stream.concat(
                        Stream.of(names.heartbeatSecret()),
                        ClusterCertificates.secrets(names.namespace(), names.name()).stream())
                .flatMap(name -> Stream.ofNullable(kubernetes
                        .secrets()
                        .inNamespace(names.namespace())
                        .withName(name)
                        .get()))
                .filter(RestoredSecrets::isOursWithoutOwner)
                .forEach(secret -> {
                    secret.getMetadata().setOwnerReferences(owned.getOwnerReferences());
                    kubernetes.resource(secret).update();
                });
    }

    /** A Secret that the user has created lacks the label. */
    private static boolean isOursWithoutOwner(Secret secret) {
        ObjectMeta metadata = secret.getMetadata();
        return metadata.getOwnerReferences().isEmpty()
                && ApiGroup.OPERATOR.equals(metadata.getLabels().get(ApiGroup.MANAGED_BY_LABEL));
    }
}
