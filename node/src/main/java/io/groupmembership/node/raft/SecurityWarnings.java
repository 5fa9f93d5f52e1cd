package io.groupmembership.node.raft;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.Variables;
import io.groupmembership.protocol.files.PrivateDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds settings and file modes that leave a node less protected than its owner may think. They are only warnings,
 * because earlier releases ran with them. Each text ends with a colon and what to do.
 */
final class SecurityWarnings {
    /** The values of gm.access with which each of these settings has an effect. */
    private static final Map<String, List<String>> NEEDS_ACCESS = new TreeMap<>(Map.of(
            "gm.policy-file", List.of("policy"),
            "gm.allowed-namespaces", List.of("kubernetes"),
            "gm.address-rate", List.of("policy", "kubernetes"),
            "gm.caller-rate", List.of("policy", "kubernetes"),
            "gm.trusted-proxies", List.of("policy", "kubernetes")));

    private final List<String> settingWarnings;
    private final Optional<Path> directoryToCheck;
    private volatile List<String> all;

    private SecurityWarnings(List<String> settingWarnings, Optional<Path> directoryToCheck) {
        this.settingWarnings = settingWarnings;
        this.directoryToCheck = directoryToCheck;
        this.all = settingWarnings;
    }

    static SecurityWarnings ofThisProcess(NodeSettings settings, NodeIdentity identity) {
        List<String> warnings = new ArrayList<>();
        NEEDS_ACCESS.forEach((name, needed) -> {
            if (explicitSetting(name).isPresent() && !needed.contains(settings.access())) {
                warnings.add(name + " has no effect, because gm.access is " + settings.access() + ": set gm.access="
                        + needed.getFirst() + " (or GM_ACCESS), or remove it");
            }
        });
        if (explicitSetting("gm.bind")
                .filter(bind -> !bind.equals(identity.bind()))
                .isPresent()) {
            warnings.add("gm.bind has no effect, and the node listens on " + identity.bind()
                    + ": change its host in the cluster file, or remove gm.bind");
        }
        warnings.addAll(Variables.unknown(System.getenv().keySet(), Variables.OF_NODES));
        // in a pod, no other user sees the volume, and Kubernetes sets its mode
        boolean inPod = System.getenv("KUBERNETES_SERVICE_HOST") != null;
        return new SecurityWarnings(
                List.copyOf(warnings), inPod ? Optional.empty() : Optional.of(identity.dataDirectory()));
    }

    private static Optional<String> explicitSetting(String name) {
        String variable = name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
        return Optional.ofNullable(System.getProperty(name, System.getenv(variable)))
                .filter(value -> !value.isBlank());
    }

    /** Reads the mode of the data directory again. That may wait for the disk. */
    void refresh() {
        all = Stream.concat(
                        settingWarnings.stream(),
                        directoryToCheck.filter(PrivateDirectory::isOpenToAll).stream()
                                .map(open -> "every user of its machine can read all values: chmod o-rx "
                                        + open.toAbsolutePath()))
                .toList();
    }

    List<String> all() {
        return all;
    }
}
