package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.protocol.Names;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which cluster on Kubernetes to ask, and as which service account. */
public final class KubernetesOptions extends ClusterOption {

    @Option(
            names = "--service-account",
            paramLabel = "[NAMESPACE/]NAME",
            description = "Authenticate as this service account. kubectl must be allowed to create tokens for it."
                    + " Default: $GM_SERVICE_ACCOUNT.")
    private Optional<String> serviceAccount = Optional.empty();

    @Override
    public boolean isGiven() {
        return super.isGiven() || serviceAccount.isPresent();
    }

    /** The cluster to ask; empty if it is not on Kubernetes. */
    public Optional<KubernetesCluster> cluster(Invocation invocation) {
        return cluster(invocation, "view", PortForward.PROBE_INTERVAL);
    }

    /** Like {@link #cluster(Invocation)}, but without probes, which could cut off a long download. */
    public Optional<KubernetesCluster> clusterToBackUp(Invocation invocation) {
        return cluster(invocation, "groupmembership-backup", PortForward.NO_PROBES);
    }

    private Optional<KubernetesCluster> cluster(Invocation invocation, String role, Duration probeInterval) {
        Optional<String> named = nameOrDefault(invocation);
        if (named.isEmpty() && isGiven()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--kubernetes: is required with " + (hasContext() ? "--context" : "--service-account"));
        }
        return named.map(text -> KubernetesCluster.find(
                kubectl(invocation),
                ObjectName.parse("--kubernetes", text),
                serviceAccount
                        .or(() -> invocation.variable("GM_SERVICE_ACCOUNT"))
                        .map(account -> ObjectName.parse("--service-account", account)),
                role,
                probeInterval));
    }

    /**
     * The name of a Kubernetes object as people write it: {@code NAMESPACE/NAME}, or {@code NAME} if that is enough.
     */
    record ObjectName(Optional<String> namespace, String name) {
        static ObjectName parse(String option, String text) {
            int slash = text.indexOf('/');
            ObjectName parsed = new ObjectName(
                    slash < 0 ? Optional.empty() : Optional.of(text.substring(0, slash)), text.substring(slash + 1));
            parsed.namespace
                    .flatMap(Names::namespaceProblem)
                    .or(() -> Names.memberIdProblem(parsed.name))
                    .ifPresent(phrase -> {
                        throw new CliFailure(ExitCode.USAGE, option + " '" + text + "': " + phrase);
                    });
            return parsed;
        }
    }
}
