package io.groupmembership.node;

import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.ReloadingSecrets;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.tls.NodeTls;
import jakarta.inject.Provider;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects what is wrong with this node's settings and with the files that it reloads, for its status. From there,
 * gm check and an alert report each warning until its cause is gone. The part that reloads a file logs its new warnings.
 */
final class NodeWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(NodeWarnings.class);

    private final List<String> ofSettings;
    private final UUID clusterId;
    private final NodeTls tls;
    private final ReloadingSecrets secrets;
    private final Provider<AccessControl> access;
    private final Provider<PodSource> pods;

    NodeWarnings(
            NodeSettings settings,
            NodeIdentity identity,
            NodeTls tls,
            ReloadingSecrets secrets,
            Provider<AccessControl> access,
            Provider<PodSource> pods) {
        this.ofSettings = Stream.concat(
                        SettingWarnings.ofHost(identity.self().host()).stream(), SettingWarnings.of(settings).stream())
                .toList();
        this.clusterId = identity.clusterId();
        this.tls = tls;
        this.secrets = secrets;
        this.access = access;
        this.pods = pods;
        ofSettings.forEach(LOG::warn);
        tls.warnings().forEach(LOG::warn);
        SecretsFile.warning(secrets.get(), clusterId).ifPresent(LOG::warn);
    }

    /** Does not block. */
    List<String> all() {
        return Stream.of(
                        tls.warnings().stream(),
                        access.get().authority().map(AccessAuthority::warnings).orElse(List.of()).stream(),
                        pods.get().warning().stream(),
                        secrets.warning().stream(),
                        SecretsFile.warning(secrets.get(), clusterId).stream(),
                        ofSettings.stream())
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }
}
