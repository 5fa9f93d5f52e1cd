package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample of the checklist for production runs, and {@code gm check kubernetes} misses nothing in it. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ProductionIT {
    @Test
    void theSampleFollowsTheChecklist(@TempDir Path directory) throws IOException {
        Workstation workstation = Workstation.of(Kubernetes.get(), directory);
        try (Namespace namespace = new Namespace("production")) {
            String name = namespace.name();
            namespace.apply(sample("production.yaml").replace("image: busybox:1", "image: APPLICATION_IMAGE"));
            namespace.awaitReady("demo", 3);
            assertThat(namespace.kubectl("get", "pod/demo-0", "-o", "jsonpath={.spec.containers[0].resources}"))
                    .contains("384Mi", "2Gi");
            namespace.awaitMembers("orders", 3);
            namespace.kubectl("rollout", "status", "deployment/orders", Namespace.TIMEOUT_OPTION);
            assertThat(missing(workstation)).contains("a nightly backup for " + name + "/demo");

            String backups =
                    sample("backups.yaml").replace("groupmembership-ca.default.", "groupmembership-ca." + name + ".");
            namespace.apply(backups.replace("https://demo:", "https://other:"));
            assertThat(missing(workstation)).contains("a nightly backup for " + name + "/demo");

            namespace.apply(backups);
            assertThat(missing(workstation)).doesNotContain(name + "/").contains("clusterNamespaces");

            namespace.kubectl("patch", "cronjob", "demo-backup", "-p", "{\"spec\": {\"suspend\": true}}");
            assertThat(missing(workstation)).contains("a nightly backup for " + name + "/demo");

            namespace.kubectl("delete", "poddisruptionbudget", "orders");
            assertThat(missing(workstation)).contains("a PodDisruptionBudget for " + name + "/orders");
        }
    }

    private static String missing(Workstation workstation) {
        return workstation
                .gm("check", "kubernetes")
                .lines()
                .filter(line -> line.contains("missing for production"))
                .findFirst()
                .orElseThrow();
    }

    private static String sample(String file) throws IOException {
        return Files.readString(Kubernetes.HOME.resolve("deploy/samples").resolve(file));
    }
}
