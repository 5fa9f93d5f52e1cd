package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.operator.connection.KubernetesClients;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.node.NodeHttpClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperatorLeaderElectionTest {
    private static final String NAMESPACE = "groupmembership-system";

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final WriteGate gate = new WriteGate();
    private final KubernetesClient kubernetes =
            KubernetesClients.create(server.client().getConfiguration(), gate);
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
        kubernetes.close();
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

    @Test
    void theLeaseIsReleasedOnlyAfterTheLastWrite() throws Exception {
        lead();
        FutureTask<Void> handover = new FutureTask<>(() -> {
            leadership.handOver(kubernetes, NAMESPACE, "one", gate);
            return null;
        });

        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NodeHttpClient http = NodeHttpClient.plain().behind(gate)) {
            HttpRequest write = HttpRequest.newBuilder(http.node("127.0.0.1", node.getLocalPort()))
                    .DELETE()
                    .build();
            var _ = http.client().sendAsync(write, HttpResponse.BodyHandlers.discarding());
            try (Socket call = node.accept()) {
                Thread.startVirtualThread(handover);
                assertThatThrownBy(() -> handover.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
                assertThat(holder()).contains("one");

                call.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                handover.get();
            }
        }

        // the elector still runs, and would take the lease again
        Awaitility.await().during(Duration.ofSeconds(2)).until(() -> holder().isEmpty());
        assertThatThrownBy(() -> kubernetes.leases().inNamespace(NAMESPACE).delete())
                .hasRootCauseMessage("the operator is stopping");
        assertThat(ended.getCount()).isEqualTo(1);
    }

    @Test
    void aStoppingStandbyLeavesTheLeaseAlone() throws InterruptedException {
        lead();
        leadership.resign();
        operator.stop();

        new OperatorLeaderElection(() -> {}, () -> {}).handOver(kubernetes, NAMESPACE, "two", gate);

        assertThat(holder()).contains("one");
    }

    private Optional<String> holder() {
        return Optional.ofNullable(kubernetes
                .leases()
                .inNamespace(NAMESPACE)
                .withName("groupmembership-operator")
                .get()
                .getSpec()
                .getHolderIdentity());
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
