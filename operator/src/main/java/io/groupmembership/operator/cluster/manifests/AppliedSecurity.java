package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateMigration;
import io.groupmembership.operator.certificate.CertificateMigration.UserSecrets;
import io.groupmembership.operator.certificate.ClusterCertificates;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The part of {@code spec.security} that the nodes' pod template has. It follows the spec only as fast as the members
 * can. The StatefulSet records it, so another operator continues a change.
 *
 * @param open whether everybody may do everything
 */
public record AppliedSecurity(CertificateMigration certificates, boolean open) {
    private static final String SECRETS = ApiGroup.NAME + "/certificates";
    private static final String OVERLAP = ApiGroup.NAME + "/certificate-overlap";
    private static final String OWN = "operator";

    public static AppliedSecurity of(Security spec) {
        return new AppliedSecurity(CertificateMigration.of(spec), spec.accessOrDefault() == Security.Access.OPEN);
    }

    /**
     * Reads the settings from the StatefulSet. A cluster that was never formed has no members, and takes the spec at
     * once.
     */
    public static AppliedSecurity read(GroupMembershipCluster cluster, Optional<StatefulSet> statefulSet) {
        Security spec = cluster.getSpec().securityOrDefault();
        if (statefulSet.isEmpty() || cluster.getStatus().clusterId() == null || !spec.usesTls()) {
            return of(spec);
        }
        Map<String, String> annotations = statefulSet.get().getMetadata().getAnnotations();
        PodSpec pod = statefulSet.get().getSpec().getTemplate().getSpec();
        Optional<CertificateMigration.Overlap> overlap = Optional.ofNullable(annotations.get(OVERLAP))
                .map(text -> text.split(" ", -1))
                .map(words -> new CertificateMigration.Overlap(
                        Integer.parseInt(words[0]), Instant.parse(words[1]), Boolean.parseBoolean(words[2])));
        Optional<UserSecrets> source = annotations.containsKey(SECRETS)
                ? Optional.of(annotations.get(SECRETS).split(" ", -1))
                        .filter(words -> words.length == 2)
                        .map(words -> new UserSecrets(words[0], words[1]))
                : ofOlderOperator(cluster, pod);
        return new AppliedSecurity(new CertificateMigration(source, overlap), !NodeSecurity.usesKubernetesAuth(pod));
    }

    /** Infers the user's Secrets from the pod template of an older operator, which names only the nodes' Secret. */
    private static Optional<UserSecrets> ofOlderOperator(GroupMembershipCluster cluster, PodSpec pod) {
        Optional<UserSecrets> wanted = UserSecrets.of(cluster.getSpec().securityOrDefault());
        String own = ClusterCertificates.nodeSecret(cluster.getMetadata().getName());
        return NodeSecurity.secret(pod)
                .filter(name -> !name.equals(own)
                        || wanted.filter(theirs -> theirs.nodes().equals(own)).isPresent())
                .map(name ->
                        new UserSecrets(name, wanted.map(UserSecrets::operator).orElse(name)));
    }

    /** Returns the annotations that record this on the StatefulSet. Changing them restarts no pod. */
    Map<String, String> annotations() {
        Map<String, String> annotations = new HashMap<>();
        annotations.put(
                SECRETS,
                certificates
                        .source()
                        .map(theirs -> theirs.nodes() + " " + theirs.operator())
                        .orElse(OWN));
        certificates
                .overlap()
                .ifPresent(both ->
                        annotations.put(OVERLAP, both.authorities() + " " + both.since() + " " + both.trusted()));
        return annotations;
    }
}
