package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodRunsTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    /** Returns the exit codes that are incidents, for a sidecar and an application that both have this status. */
    private static List<Integer> incidents(boolean isDeleted, String status) {
        String pod = """
                metadata: {namespace: shop, name: web, deletionTimestamp: %s}
                spec:
                  initContainers: [{name: groupmembership, image: "registry/groupmembership/sidecar:1"}]
                  containers: [{name: app, image: "busybox:1"}]
                status:
                  initContainerStatuses: [{name: groupmembership, containerID: "containerd://b", %2$s}]
                  containerStatuses: [{name: app, containerID: "containerd://c", %2$s}]
                """.formatted(isDeleted ? "'2026-01-04T18:30:08Z'" : "null", status);
        return PodRuns.of(YAML.unmarshal(pod, Pod.class)).stream()
                .flatMap(state -> state.exit().stream())
                .map(Incident.Exit::code)
                .toList();
    }

    @Test
    void aRestartIsAnIncidentEvenAfterASuccess() {
        assertThat(incidents(false, "state: {running: {}}, lastState: {terminated: {containerID: a, exitCode: 0}}"))
                .containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0, Completed, 0",
        "false, 143, Error, 0",
        "false, 137, Error, 1",
        "true, 137, Error, 0",
        "true, 137, OOMKilled, 1",
        "true, 1, Error, 1"
    })
    void aLastExitIsAnIncidentUnlessItIsASuccessOrTheKubeletsStop(
            boolean isDeleted, int code, String reason, int expected) {
        assertThat(incidents(isDeleted, "state: {terminated: {exitCode: %d, reason: %s}}".formatted(code, reason)))
                .hasSize(expected);
    }
}
