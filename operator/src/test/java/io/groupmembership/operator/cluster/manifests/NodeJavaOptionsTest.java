package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeJavaOptionsTest {
    private static final String VARIABLE = "JAVA_TOOL_OPTIONS";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "requests: {cpu: 300m}",
                "{requests: {cpu: 999m}, limits: {cpu: 4}}",
                "limits: {cpu: 0.5}",
                "limits: {memory: 2Gi}"
            })
    void aNodeWithLessThanACoreGetsTheOptions(String resources) {
        assertThat(variables(resources)).singleElement().satisfies(variable -> {
            assertThat(variable.getName()).isEqualTo(VARIABLE);
            assertThat(variable.getValue().split(" ")).allMatch(option -> option.startsWith("-XX:"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"requests: {cpu: 1000m}", "requests: {cpu: 8}", "limits: {cpu: 1}"})
    void aNodeWithACoreKeepsJavasOwnChoices(String resources) {
        assertThat(variables(resources)).isEmpty();
    }

    @Test
    void theUsersOptionsComeLastAndSoOverrideThem() {
        EnvVar other = new EnvVar("GM_LOG_JSON", "true", null);
        String defaults = variables("{}").getFirst().getValue();

        assertThat(variables("{}", new EnvVar(VARIABLE, "-XX:ActiveProcessorCount=4", null), other))
                .containsExactly(new EnvVar(VARIABLE, defaults + " -XX:ActiveProcessorCount=4", null), other);
    }

    private static List<EnvVar> variables(String resources, EnvVar... own) {
        return NodeJavaOptions.addTo(
                List.of(own), new KubernetesSerialization().unmarshal("---\n" + resources, ResourceRequirements.class));
    }
}
