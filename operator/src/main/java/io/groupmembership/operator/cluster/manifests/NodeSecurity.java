package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.KeyToPathBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.AllowedNamespaces;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateMigration;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.kubernetes.VolumeMounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings and volumes with which a node identifies itself and authenticates its callers. */
final class NodeSecurity {
    private static final String TLS = "/tls";
    private static final String ACCESS = "GM_ACCESS";
    private static final String OPEN = "open";

    /** Where every pod normally has its service account's files. Here they are mounted explicitly. */
    private static final String KUBERNETES = "/var/run/secrets/kubernetes.io/serviceaccount";

    private static final int READABLE_BY_THE_GROUP = 0440;
    private static final long TOKEN_SECONDS = 3607;

    private final GroupMembershipClusterSpec spec;
    private final Security security;
    private final ClusterNames names;
    private final AppliedSecurity applied;

    NodeSecurity(GroupMembershipClusterSpec spec, ClusterNames names, AppliedSecurity applied) {
        this.applied = applied;
        this.spec = spec;
        this.security = spec.securityOrDefault();
        this.names = names;
    }

    boolean usesKubernetesAuth() {
        return !applied.open();
    }

    /** Operators up to 0.6.0 set nothing for open access. */
    static boolean usesKubernetesAuth(PodSpec pod) {
        return pod.getContainers().stream()
                .flatMap(container -> container.getEnv().stream())
                .anyMatch(variable -> variable.getName().equals(ACCESS) && !OPEN.equals(variable.getValue()));
    }

    /** The Secret with the certificate, if the pod mounts it whole. */
    static Optional<String> secret(PodSpec pod) {
        return pod.getVolumes().stream()
                .filter(volume -> volume.getName().equals("tls") && volume.getSecret() != null)
                .map(volume -> volume.getSecret().getSecretName())
                .findFirst();
    }

    /** The scheme of the node's HTTP port, for probes. */
    String scheme() {
        return security.usesTls() ? "HTTPS" : "HTTP";
    }

    List<EnvVar> settings() {
        List<EnvVar> settings = new ArrayList<>();
        settings.add(security.usesTls() ? setting("GM_TLS_DIR", TLS) : setting("GM_INSECURE", "true"));
        settings.add(setting(ACCESS, usesKubernetesAuth() ? "kubernetes" : OPEN));
        if (usesKubernetesAuth()) {
            settings.add(setting("GM_KUBERNETES_URL", "https://kubernetes.default.svc"));
            settings.add(setting("GM_KUBERNETES_CREDENTIALS", KUBERNETES));
            settings.add(setting("GM_ALLOWED_NAMESPACES", allowedNamespaces()));
        }
        return settings;
    }

    /** A selector for the namespaces whose pods may join. It also applies to pods that bypass the webhook. */
    private String allowedNamespaces() {
        AllowedNamespaces allowed = spec.allowedNamespacesOrDefault();
        return switch (allowed.fromOrDefault()) {
            case SAME -> "kubernetes.io/metadata.name=" + names.namespace();
            case ALL -> "";
            case SELECTOR -> LabelSelectorText.of(allowed.selector());
        };
    }

    private static EnvVar setting(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }

    List<VolumeMount> mounts() {
        List<VolumeMount> mounts = new ArrayList<>();
        if (security.usesTls()) {
            mounts.add(VolumeMounts.readOnly("tls", TLS));
        }
        // with open access too: nodes read the pods of members
        mounts.add(VolumeMounts.readOnly("kubernetes", KUBERNETES));
        return mounts;
    }

    List<Volume> volumes() {
        List<Volume> volumes = new ArrayList<>();
        if (security.usesTls()) {
            volumes.add(tls());
        }
        volumes.add(kubernetes());
        return volumes;
    }

    private Volume tls() {
        String secret = applied.certificates()
                .source()
                .map(CertificateMigration.UserSecrets::nodes)
                .orElse(ClusterCertificates.nodeSecret(names.name()));
        VolumeBuilder volume = new VolumeBuilder().withName("tls");
        if (applied.certificates().overlap().isEmpty()) {
            return volume.withNewSecret()
                    .withSecretName(secret)
                    .withDefaultMode(READABLE_BY_THE_GROUP)
                    .endSecret()
                    .build();
        }
        return volume.withNewProjected()
                .withDefaultMode(READABLE_BY_THE_GROUP)
                .addNewSource()
                .withNewSecret()
                .withName(secret)
                .withItems(file("tls.crt"), file("tls.key"))
                .endSecret()
                .endSource()
                .addNewSource()
                .withNewConfigMap()
                .withName(ClusterCertificates.bundleName(names.namespace(), names.name()))
                .withItems(file("ca.crt"))
                .endConfigMap()
                .endSource()
                .endProjected()
                .build();
    }

    private static KeyToPath file(String name) {
        return new KeyToPathBuilder().withKey(name).withPath(name).build();
    }

    /** Builds a volume like the one that Kubernetes mounts by default. */
    private static Volume kubernetes() {
        return new VolumeBuilder()
                .withName("kubernetes")
                .withNewProjected()
                .withDefaultMode(READABLE_BY_THE_GROUP)
                .addNewSource()
                .withNewServiceAccountToken()
                .withExpirationSeconds(TOKEN_SECONDS)
                .withPath("token")
                .endServiceAccountToken()
                .endSource()
                .addNewSource()
                .withNewConfigMap()
                .withName("kube-root-ca.crt")
                .withItems(file("ca.crt"))
                .endConfigMap()
                .endSource()
                .addNewSource()
                .withNewDownwardAPI()
                .addNewItem()
                .withPath("namespace")
                .withNewFieldRef("v1", "metadata.namespace")
                .endItem()
                .endDownwardAPI()
                .endSource()
                .endProjected()
                .build();
    }
}
