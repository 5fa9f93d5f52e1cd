package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.VolumeMounts;
import java.util.List;
import java.util.Optional;

/**
 * How the sidecar verifies the nodes, and identifies itself to them: the cluster's CAs, and a token that is valid only
 * for these nodes and expires with the pod. The kubelet renews both while the pod runs.
 *
 * <p>It gets the token even while access is open, because that can change, and a running pod can't get one later.
 *
 * @param caConfigMap the ConfigMap with the CAs, in the pod's namespace; empty if the nodes don't use TLS
 */
public record SidecarIdentity(Optional<String> caConfigMap) {
    public static final String CA_VARIABLE = "GM_CA";
    public static final String TOKEN_VARIABLE = "GM_TOKEN_FILE";
    public static final String VOLUME = "groupmembership-identity";
    private static final String DIRECTORY = "/var/run/secrets/" + ApiGroup.NAME;
    private static final long TOKEN_SECONDS = 3_600;

    public static SidecarIdentity of(ClusterKey cluster, Security security) {
        return new SidecarIdentity(
                security.usesTls()
                        ? Optional.of(ClusterCertificates.bundleName(cluster.namespace(), cluster.name()))
                        : Optional.empty());
    }

    String scheme() {
        return caConfigMap.isPresent() ? "https" : "http";
    }

    List<EnvVar> settings() {
        return caConfigMap.isEmpty()
                ? List.of()
                : List.of(setting(CA_VARIABLE, "ca.crt"), setting(TOKEN_VARIABLE, "token"));
    }

    private static EnvVar setting(String name, String file) {
        return new EnvVar(name, DIRECTORY + "/" + file, null);
    }

    Optional<VolumeMount> mount() {
        return caConfigMap.isEmpty() ? Optional.empty() : Optional.of(VolumeMounts.readOnly(VOLUME, DIRECTORY));
    }

    public Optional<Volume> volume() {
        return caConfigMap.map(name -> new VolumeBuilder()
                .withName(VOLUME)
                .withNewProjected()
                .addNewSource()
                .withNewConfigMap()
                .withName(name)
                .addNewItem()
                .withKey("ca.crt")
                .withPath("ca.crt")
                .endItem()
                .endConfigMap()
                .endSource()
                .addNewSource()
                .withNewServiceAccountToken()
                .withAudience(ApiGroup.NAME)
                .withExpirationSeconds(TOKEN_SECONDS)
                .withPath("token")
                .endServiceAccountToken()
                .endSource()
                .endProjected()
                .build());
    }
}
