package io.groupmembership.operator.injection.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitRangeFitTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    /** The amounts are the request and the limit of CPU, and then those of memory. */
    private static ResourceRequirements resources(String amounts) {
        String[] parts = amounts.split(" ", -1);
        return YAML.unmarshal(
                "requests: {cpu: %s, memory: %s}\nlimits: {cpu: %s, memory: %s}"
                        .formatted(parts[0], parts[2], parts[1], parts[3]),
                ResourceRequirements.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "type: Container, min: {memory: 64Mi}                              | 10m 500m 64Mi 96Mi",
                "type: Container, min: {cpu: 1, memory: 128Mi}                     | 1 1 128Mi 128Mi",
                "type: Container, max: {cpu: 200m, memory: 1Gi}                    | 10m 200m 48Mi 96Mi",
                "type: Container, max: {memory: 32Mi}                              | 10m 500m 48Mi 96Mi",
                "type: Container, max: {cpu: 200m}, maxLimitRequestRatio: {cpu: 3} | 67m 200m 48Mi 96Mi",
                "type: Container, maxLimitRequestRatio: {memory: 1}                | 10m 500m 96Mi 96Mi",
                "type: Container, min: {ephemeral-storage: 1Gi}                    | 10m 500m 48Mi 96Mi",
                "type: Pod, min: {memory: 1Gi}                                     | 10m 500m 48Mi 96Mi"
            })
    void theSidecarFitsWithTheSmallestChange(String item, String expected) {
        LimitRange range = YAML.unmarshal("spec: {limits: [{" + item + "}]}", LimitRange.class);

        assertThat(LimitRangeFit.of(resources("10m 500m 48Mi 96Mi"), List.of(range)))
                .isEqualTo(resources(expected));
    }
}
