package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import java.util.stream.Stream;

/** Gives a cluster's Secrets their owner again, which a restore drops. Otherwise they would outlast the cluster. */
final class RestoredSecretAdopter {
    private RestoredSecretAdopter() {}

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
                .filter(secret -> OwnershipGuard.isOurs(secret)
                        && secret.getMetadata().getOwnerReferences().isEmpty())
                .forEach(secret -> {
                    secret.getMetadata().setOwnerReferences(owned.getOwnerReferences());
                    OwnershipGuard.update(kubernetes, secret);
                });
    }
}
