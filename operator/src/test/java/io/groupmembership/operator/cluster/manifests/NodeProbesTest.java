package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProbesTest {
    @Test
    void aNodeIsProbedAtItsHealthPort() {
        NodeProbes probes = new NodeProbes(List.of(), "HTTPS");

        assertThat(probes.settings()).containsExactly(new EnvVar("GM_HEALTH_PORT", "7760", null));
        assertThat(target(probes)).isEqualTo("HTTP 7760");
    }

    @ParameterizedTest
    @CsvSource({"9000, HTTP 9000", "'', HTTPS http"})
    void theSpecOverridesThePort(String port, String expected) {
        NodeProbes probes = new NodeProbes(List.of(new EnvVar("GM_HEALTH_PORT", port, null)), "HTTPS");

        assertThat(probes.settings()).isEmpty();
        assertThat(target(probes)).isEqualTo(expected);
    }

    private static String target(NodeProbes probes) {
        var request = probes.of("/q/health/live", 10, 6).getHttpGet();
        return request.getScheme() + " " + request.getPort().getValue();
    }
}
