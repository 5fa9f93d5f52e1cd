package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Prints the Role with which a team reaches the nodes of a shared cluster. Kubernetes can't limit a forward to one
 * port, so the role is safe only if every port of a node checks its callers.
 */
@Command(
        name = "team-role",
        description = "Print a Role with which teams can use --kubernetes on a shared cluster.",
        footer = {
            "",
            "It only leads to the nodes: what a team may do there depends on its service account.",
            "The cluster must have TLS and access control. Pipe the output to kubectl apply -f -."
        })
public final class TeamRoleCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Invocation invocation;

    @Parameters(paramLabel = "[NAMESPACE/]CLUSTER", description = "The GroupMembershipCluster.")
    private String cluster = "";

    @Mixin
    private final ContextOption context = new ContextOption();

    public TeamRoleCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        Kubectl kubectl = context.kubectl(invocation);
        KubernetesCluster.ConnectionSpec found =
                KubernetesCluster.ConnectionSpec.of(kubectl, ObjectName.parse("CLUSTER", cluster));
        if (!found.tls() || found.open()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    cluster + " has no " + (found.tls() ? "access control" : "TLS")
                            + ", so this role would allow everything in it: see spec.security");
        }
        // the nodes follow a change of the spec only when all members have tokens
        KubernetesCluster nodes = KubernetesCluster.connect(kubectl, found, Optional.empty(), PortForward.NO_PROBES);
        int status = ApiClient.sendOnce(nodes.connector(), nodes.server(), Request.get(ApiPath.NODES), TIMEOUT)
                .map(Answer::status)
                .orElseThrow(() -> new CliFailure(ExitCode.UNAVAILABLE, "no node of " + cluster + " answers"));
        if (status != 401 && status != 403) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "the nodes of " + cluster + " don't refuse anonymous callers yet: see the cluster's conditions");
        }
        invocation.out().print(role(found.namespace(), found.name()));
        return ExitCode.OK;
    }

    private static String role(String namespace, String name) {
        return """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: "%2$s-team", namespace: "%1$s"}
                rules:
                  - apiGroups: [groupmembership.io]
                    resources: [groupmembershipclusters]
                    resourceNames: ["%2$s"]
                    verbs: [get]
                  - apiGroups: [""]
                    resources: [configmaps]
                    resourceNames: [%3$s]
                    verbs: [get]
                  - apiGroups: [""]
                    resources: [pods]
                    resourceNames: [%4$s]
                    verbs: [get]
                  - apiGroups: [""]
                    resources: [pods/portforward]
                    resourceNames: [%4$s]
                    verbs: [get, create]
                """.formatted(
                        namespace,
                        name,
                        KubernetesCluster.caConfigMapName(namespace, name),
                        String.join(", ", NodePodChooser.names(name)));
    }
}
