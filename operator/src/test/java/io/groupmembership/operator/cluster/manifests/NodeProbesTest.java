package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeProbesTest {
    @ParameterizedTest
    @ValueSource(strings = {"groupmembership/node:0.4.0", "mirror:5000/node:0.5.12-fips", "node:0.6.1@sha256:01ab"})
    void anImageWithAHealthPortIsProbedThere(String image) {
        NodeProbes probes = new NodeProbes(image, List.of(), "HTTPS");
        assertThat(probes.settings()).containsExactly(new EnvVar("GM_HEALTH_PORT", "7760", null));
        assertThat(target(probes)).isEqualTo("HTTP 7760");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"node:0.3.0", "node:1.0.0", "node:0.1.0-SNAPSHOT", "node", "node:2026.4.1", "node@sha256:01ab"})
    void anyOtherImageIsProbedAtTheClientsPort(String image) {
        NodeProbes probes = new NodeProbes(image, List.of(), "HTTPS");
        assertThat(probes.settings()).isEmpty();
        assertThat(target(probes)).isEqualTo("HTTPS http");
    }

    @ParameterizedTest
    @CsvSource({"node:latest, 9000, HTTP 9000", "node:0.4.0, 9000, HTTP 9000", "node:0.4.0, '', HTTPS http"})
    void theSpecOverridesTheTag(String image, String port, String expected) {
        NodeProbes probes = new NodeProbes(image, List.of(new EnvVar("GM_HEALTH_PORT", port, null)), "HTTPS");
        assertThat(probes.settings()).isEmpty();
        assertThat(target(probes)).isEqualTo(expected);
    }

    @Test
    void theImageOfThisVersionIsKnownToHaveAHealthPort() throws IOException {
        String version = Files.readString(Path.of("../deploy/helm/groupmembership/Chart.yaml"))
                .replaceAll("(?s).*appVersion: (\\S+).*", "$1");

        anImageWithAHealthPortIsProbedThere("node:" + version);
    }

    private static String target(NodeProbes probes) {
        var request = probes.of("/q/health/live", 10, 6).getHttpGet();
        return request.getScheme() + " " + request.getPort().getValue();
    }
}
