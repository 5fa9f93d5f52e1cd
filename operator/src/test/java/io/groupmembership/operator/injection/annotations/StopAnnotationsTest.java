package io.groupmembership.operator.injection.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StopAnnotationsTest {
    private static Pod pod(String annotations, String container) {
        return new KubernetesSerialization()
                .unmarshal(
                        "metadata: {annotations: {" + annotations + "}}\nspec: {containers: [{name: app, " + container
                                + "}]}",
                        Pod.class);
    }

    @Test
    void annotationsAndACpuLimitBecomeTheSidecarsVariables() throws AdmissionDeniedException {
        Pod pod = pod(
                "groupmembership.io/stop-signal: SigInt, groupmembership.io/stop-target: first, groupmembership.io/stop-grace: 90s",
                "resources: {limits: {cpu: 200m}}");

        assertThat(StopAnnotations.settings(pod))
                .isEqualTo(Map.of(
                        "GM_STOP_SIGNAL",
                        "INT",
                        "GM_STOP_TARGET",
                        "first",
                        "GM_STOP_GRACE",
                        "90s",
                        "GM_CPU_LIMITED",
                        "true"));
        assertThat(StopAnnotations.settings(pod("", "resources: {limits: {memory: 1Gi}}")))
                .isEmpty();
    }

    @Test
    void aContainerThatMayChangeItsUserButNotSignalItGetsAWarning() {
        String only = "securityContext: {capabilities: {drop: [ALL], add: [%s]}}";

        assertThat(StopAnnotations.warning(pod("", only.formatted("SETUID")))).isPresent();
        assertThat(StopAnnotations.warning(pod("", only.formatted("SETUID, KILL"))))
                .isEmpty();
        assertThat(StopAnnotations.warning(pod("", only.formatted("")))).isEmpty();
    }
}
