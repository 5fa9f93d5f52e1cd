package io.groupmembership.node.raft;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.access.AccessMode;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds settings without effect, whose owner may think that they protect the node. Each text ends with what to do. */
final class SecurityWarnings {

    /** The values of gm.access with which each of these settings has an effect. */
    private static final Map<String, List<String>> NEEDS_ACCESS = new TreeMap<>(Map.of(
            "gm.policy-file", List.of("policy"),
            "gm.allowed-namespaces", List.of("kubernetes"),
            "gm.address-rate", List.of("policy", "kubernetes"),
            "gm.caller-rate", List.of("policy", "kubernetes"),
            "gm.trusted-proxies", List.of("policy", "kubernetes")));

    private SecurityWarnings() {}

    static List<String> ofThisProcess(NodeSettings settings, NodeIdentity identity) {
        String access = AccessMode.of(settings).word();
        List<String> warnings = new ArrayList<>();
        NEEDS_ACCESS.forEach((name, needed) -> {
            if (explicitSetting(name).isPresent() && !needed.contains(access)) {
                warnings.add(name + " has no effect, because gm.access is " + access + ": set gm.access="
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
        return List.copyOf(warnings);
    }

    private static Optional<String> explicitSetting(String name) {
        String variable = name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
        return Optional.ofNullable(System.getProperty(name, System.getenv(variable)))
                .filter(value -> !value.isBlank());
    }
}
