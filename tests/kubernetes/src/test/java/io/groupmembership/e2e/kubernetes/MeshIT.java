package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.testing.Needs;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Members in a service mesh whose proxy starts after the sidecar, and answers the sidecar's probes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class MeshIT {
    private static final int PODS = 2;

    private final Namespace namespace = new Namespace("mesh");

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    void thePodsOfAMeshBecomeMembers() throws Exception {
        Kubernetes kubernetes = Kubernetes.get();
        assumeTrue(kubernetes.server().isPresent(), "this Kubernetes may not reach this machine");
        String gateway = Kubernetes.docker(
                        "inspect",
                        "-f",
                        "{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}",
                        kubernetes.server().orElseThrow().containerId())
                .strip();
        namespace.apply(Manifests.cluster("demo", 1));
        namespace.awaitReady("demo", 1);
        kubernetes.kubectl("label", "namespace", namespace.name(), "istio-injection=enabled");

        try (var _ = new ProxyInjector(kubernetes, namespace.name(), gateway)) {
            namespace.apply(Manifests.deployment("shop", "payments", PODS));
            namespace.awaitMembers("payments", PODS);
        }

        List<Pod> pods = namespace.pods("app", "shop");
        assertThat(pods).hasSize(PODS).allSatisfy(pod -> {
            assertThat(pod.getSpec().getContainers())
                    .extracting(container -> container.getName())
                    .containsExactly("app", "istio-proxy");
            assertThat(pod.getSpec().getInitContainers())
                    .singleElement()
                    .extracting(
                            sidecar -> sidecar.getLivenessProbe().getHttpGet().getPath())
                    .asString()
                    .startsWith("/app-health/");
        });
    }
}
