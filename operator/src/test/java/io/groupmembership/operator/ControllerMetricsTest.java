package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControllerMetricsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ControllerMetrics metrics = new ControllerMetrics(registry);
    private final Operator operator = new Operator(configuration -> configuration
            .withKubernetesClient(server.client())
            .withCloseClientOnStop(false)
            .withMetrics(metrics));

    @AfterEach
    void close() {
        operator.stop();
        server.close();
    }

    /** Fails for one of the objects. */
    @ControllerConfiguration
    private static final class Failing implements Reconciler<ConfigMap> {
        @Override
        public UpdateControl<ConfigMap> reconcile(ConfigMap map, Context<ConfigMap> context) {
            if (map.getMetadata().getName().equals("bad")) {
                throw new IllegalStateException("as this test wants");
            }
            return UpdateControl.noUpdate();
        }
    }

    private double looks(String outcome) {
        return registry.get("gm.operator.reconciles")
                .tag("outcome", outcome)
                .functionCounter()
                .count();
    }

    @Test
    void failedReconciliationsAreCountedSeparately() {
        metrics.register();
        operator.register(new Failing());
        operator.start();

        create("good");
        await().atMost(TIMEOUT).until(() -> looks("done") > 0);
        assertThat(looks("failed")).isZero();
        create("bad");

        await().atMost(TIMEOUT).until(() -> looks("failed") > 0);
    }

    private void create(String name) {
        server.client()
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
    }
}
