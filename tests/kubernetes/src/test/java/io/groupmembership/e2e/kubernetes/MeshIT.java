package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.e2e.kubernetes.ProxyInjector.Mesh;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.testing.Needs;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and nodes in a namespace whose pods get the proxy of a service mesh. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class MeshIT {
    private static final int PODS = 2;

    private final Namespace namespace = new Namespace("mesh");

    @AfterEach
    void close() {
        namespace.close();
    }

    private void deploy(Mesh mesh, boolean beforeOurs) throws Exception {
        try (var _ = new OtherWebhook(namespace, beforeOurs, new ProxyInjector(mesh)::inject)) {
            namespace.apply(Manifests.cluster("demo", 1));
            namespace.awaitReady("demo", 1);
            namespace.apply(Manifests.deployment("shop", "payments", PODS));
            namespace.awaitMembers("payments", PODS);
        }
        assertThat(namespace.kubectl("get", "pod", "demo-0", "-o", "jsonpath={.spec.containers[*].name}"))
                .isEqualTo("node");
    }

    private List<String> runs() {
        return namespace.view("demo", "payments").findValuesAsText(PodRun.METADATA);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMembershipEndsWithTheApplicationBehindAProxy(boolean beforeOurs) throws Exception {
        deploy(Mesh.LINKERD, beforeOurs);
        Pod pod = namespace.pods("app", "shop").getFirst();
        String name = pod.getMetadata().getName();
        String run = "app=" + PodRun.shortened(namespace.containerId(name, "app"));
        assertThat(pod.getSpec().getContainers().getFirst().getName()).isEqualTo("linkerd-proxy");
        assertThat(runs()).contains(run);

        namespace.kill(name, "app");

        namespace.await("the membership has ended", () -> !runs().contains(run));
    }

    @Test
    void podsJoinIfTheProxyStartsAfterTheSidecarAndAnswersItsProbes() throws Exception {
        namespace.kubectl("label", "namespace", namespace.name(), "istio-injection=enabled");
        deploy(Mesh.ISTIO, false);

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
