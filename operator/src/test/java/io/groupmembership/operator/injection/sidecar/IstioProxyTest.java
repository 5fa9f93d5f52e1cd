package io.groupmembership.operator.injection.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.groupmembership.operator.injection.placement.PodNamespace;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IstioProxyTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
                    # namespace,            pod,                           is added
                    team=a,                 app=x,                         false
                    istio-injection=enabled, app=x,                        true
                    istio-injection=disabled, app=x,                       false
                    istio.io/rev=canary,    app=x,                         true
                    team=a,                 istio.io/rev=canary,           true
                    team=a,                 sidecar.istio.io/inject=true,  true
                    istio-injection=enabled, sidecar.istio.io/inject=false, false
                    """)
    void theLabelsOfThePodGoBeforeThoseOfItsNamespace(String namespace, String pod, boolean added) {
        assertThat(IstioProxy.isAddedTo(
                        new PodBuilder()
                                .withNewMetadata()
                                .withLabels(labels(pod))
                                .endMetadata()
                                .build(),
                        new PodNamespace("shop", labels(namespace), Map.of())))
                .isEqualTo(added);
    }

    private static Map<String, String> labels(String text) {
        String[] label = text.split("=", 2);
        return Map.of(label[0], label[1]);
    }
}
