package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The option {@code --kubernetes}, which names a GroupMembershipCluster. It inherits {@code --context}, because picocli
 * allows no mixin in a group of options.
 */
public class ClusterOption extends ContextOption {
    @Option(
            names = "--kubernetes",
            paramLabel = "[NAMESPACE/]CLUSTER",
            description = "The GroupMembershipCluster, reached through kubectl. NAMESPACE defaults to that of the"
                    + " kubeconfig. Default: $GM_KUBERNETES, except for gm restore.")
    private Optional<String> cluster = Optional.empty();

    /** Returns whether any of these options is on the command line. */
    public boolean isGiven() {
        return cluster.isPresent() || hasContext();
    }

    /** Returns the cluster that the command line names. */
    public Optional<String> name() {
        return cluster;
    }

    /** Returns the cluster that the command line names, or else the one in GM_KUBERNETES. */
    public Optional<String> nameOrDefault(Invocation invocation) {
        return cluster.or(() -> invocation.variable("GM_KUBERNETES"));
    }
}
