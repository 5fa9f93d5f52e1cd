package io.groupmembership.operator.settings;

import io.groupmembership.operator.certificate.CertificateTimes;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operator's settings, which are set as {@code GM_NODE_IMAGE} and so on. */
@ConfigMapping(prefix = "gm")
public interface OperatorSettings {
    /** The image has two roles: {@code controller} manages clusters and groups, {@code webhook} injects sidecars. */
    @WithDefault("controller")
    Role role();

    /** The image of nodes, if a cluster names none. */
    @WithDefault("docker.io/groupmembership/node:${quarkus.application.version}")
    String nodeImage();

    /** The image of sidecars, if a cluster names none. */
    @WithDefault("docker.io/groupmembership/sidecar:${quarkus.application.version}")
    String sidecarImage();

    /** The pull Secrets of nodes and sidecars, if a cluster names none; separated by commas. */
    Optional<List<String>> imagePullSecrets();

    /** The namespace of the operator and its webhook, where the operators also elect their leader. */
    @WithName("namespace")
    @WithDefault("${operator.namespace:groupmembership-system}")
    String systemNamespace();

    /** The namespaces to manage; all if absent. */
    Optional<Set<String>> watchNamespaces();

    /** Those of them that may have clusters; all if absent. In the others, the operator needs no right to Secrets. */
    Optional<Set<String>> clusterNamespaces();

    /** Whether pods in kube-system get a sidecar, if the API server sends them to the webhook. */
    @WithDefault("false")
    boolean allowKubeSystem();

    /** @throws IllegalArgumentException if a name is invalid */
    default WatchedNamespaces watched() {
        return new WatchedNamespaces(
                watchNamespaces().orElse(Set.of()), clusterNamespaces().orElse(Set.of()));
    }

    /** How long a certificate is valid. It is renewed after a third of that; changes apply to new certificates. */
    @WithDefault("90d")
    Duration certificateLife();

    /** How long it takes until everybody has read a new bundle of CAs. */
    @WithDefault("5m")
    Duration certificateTrustWait();

    /** How long it takes until every pod serves a new certificate. */
    @WithDefault("10m")
    Duration certificateServeWait();

    /** @throws IllegalArgumentException if the values are invalid together; the message names the setting */
    default CertificateTimes certificateTimes() {
        return new CertificateTimes(certificateLife(), certificateTrustWait(), certificateServeWait());
    }

    enum Role {
        CONTROLLER,
        WEBHOOK
    }
}
