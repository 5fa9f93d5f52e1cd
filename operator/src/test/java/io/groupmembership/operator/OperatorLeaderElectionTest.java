package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperatorLeaderElectionTest {
    private static final String NAMESPACE = "groupmembership-system";

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();
    private final CountDownLatch leads = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final OperatorLeaderElection leadership = new OperatorLeaderElection(leads::countDown, ended::countDown);
    private final Operator operator = new Operator(configuration -> configuration
            .withKubernetesClient(kubernetes)
            .withCloseClientOnStop(false)
            .withLeaderElectionConfiguration(leadership.election(kubernetes, NAMESPACE, "one")));

    @AfterEach
    void close() {
        leadership.resign();
        operator.stop();
        server.close();
    }

    @Test
    void anOperatorThatLostTheLeadEnds() throws InterruptedException {
        lead();

        kubernetes
                .leases()
                .inNamespace(NAMESPACE)
                .withName("groupmembership-operator")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"holderIdentity\":\"two\"}}");

        assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void anOperatorThatResignsOnShutdownIsNotForcedToExit() throws InterruptedException {
        lead();

        leadership.resign();
        operator.stop();

        assertThat(ended.getCount()).isEqualTo(1);
    }

    private void lead() throws InterruptedException {
        operator.register(new Nothing());
        operator.start();
        assertThat(leads.await(1, TimeUnit.MINUTES)).isTrue();
    }

    /** JOSDK wants one to start. */
    @ControllerConfiguration
    static final class Nothing implements Reconciler<ConfigMap> {
        @Override
        public UpdateControl<ConfigMap> reconcile(ConfigMap map, Context<ConfigMap> context) {
            return UpdateControl.noUpdate();
        }
    }
}
