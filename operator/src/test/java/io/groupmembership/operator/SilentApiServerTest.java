package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.groupmembership.operator.connection.KubernetesClients;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.testing.SilencingRelay;
import io.javaoperatorsdk.operator.Operator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connections to the API server stay open, but nothing passes. */
@Tag("long")
class SilentApiServerTest {
    private static final String NAMESPACE = "groupmembership-system";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final List<Replica> replicas = new ArrayList<>();
    private SilencingRelay relay;
    private KubernetesClient relayed;

    private static final class Replica {
        final CompletableFuture<Instant> leads = new CompletableFuture<>();
        final CompletableFuture<Instant> ended = new CompletableFuture<>();
        final OperatorLeaderElection leadership =
                new OperatorLeaderElection(() -> leads.complete(Instant.now()), () -> ended.complete(Instant.now()));
        final Operator operator;

        Replica(String name, KubernetesClient kubernetes) {
            operator = new Operator(configuration -> configuration
                    .withKubernetesClient(kubernetes)
                    .withCloseClientOnStop(false)
                    .withLeaderElectionConfiguration(leadership.election(kubernetes, NAMESPACE, name)));
            operator.register(new OperatorLeaderElectionTest.Nothing());
        }

        void stop() {
            leadership.resign();
            operator.stop();
        }
    }

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        relay = SilencingRelay.to(server.port());
        relayed = KubernetesClients.create(
                new ConfigBuilder(server.client().getConfiguration())
                        .withMasterUrl("http://127.0.0.1:" + relay.port())
                        .withHttp2Disable(false)
                        .build(),
                new WriteGate());
        // the first request upgrades the connection, which all requests then share, as with a real API server
        relayed.configMaps().inNamespace(NAMESPACE).list();
        relayed.configMaps().inNamespace(NAMESPACE).list();
        assertThat(server.lastHttpVersion()).contains("2");
    }

    @AfterEach
    void close() throws IOException {
        replicas.forEach(replica -> replica.leadership.resign());
        // first, because a replica that stops would try to release its lease
        relayed.close();
        relay.close();
        replicas.forEach(Replica::stop);
        server.close();
    }

    @Test
    void aWatchAndARequestContinueOnNewConnections() {
        try (SharedIndexInformer<ConfigMap> maps =
                relayed.configMaps().inNamespace(NAMESPACE).inform()) {
            relay.silenceOpenConnections();
            createMap();

            CompletableFuture<ConfigMap> read = CompletableFuture.supplyAsync(
                    () -> relayed.configMaps()
                            .inNamespace(NAMESPACE)
                            .withName("new")
                            .get(),
                    Thread::startVirtualThread);

            await().atMost(TIMEOUT).until(() -> !maps.getStore().list().isEmpty());
            assertThat(read).succeedsWithin(TIMEOUT).isNotNull();
        }
    }

    @Test
    void aWatchWithoutEventsKeepsItsConnection() {
        try (SharedIndexInformer<ConfigMap> _ =
                relayed.configMaps().inNamespace(NAMESPACE).inform()) {
            int connections = relay.connections();

            await().during(Duration.ofSeconds(18)).atMost(TIMEOUT).until(() -> relay.connections() == connections);
        }
    }

    @Test
    void theLeaderRenewsItsLeaseOnANewConnection() {
        Replica leader = start("leader", relayed);
        assertThat(leader.leads).succeedsWithin(TIMEOUT);
        Replica standby = start("standby", server.client());

        relay.silenceOpenConnections();
        Instant silenced = Instant.now();

        await().atMost(TIMEOUT).until(() -> renewed().isAfter(silenced.plusSeconds(15)));
        assertThat(standby.leads).isNotDone();
        assertThat(leader.ended).isNotDone();
    }

    @Test
    void aStandbyTakesOverOnANewConnection() {
        Replica leader = start("leader", server.client());
        assertThat(leader.leads).succeedsWithin(TIMEOUT);
        Replica standby = start("standby", relayed);

        relay.silenceOpenConnections();
        leader.stop();

        assertThat(standby.leads).succeedsWithin(TIMEOUT);
    }

    @Test
    void aLeaderThatIsCutOffEndsBeforeTheNextOneLeads() {
        Replica leader = start("leader", relayed);
        assertThat(leader.leads).succeedsWithin(TIMEOUT);
        Replica standby = start("standby", server.client());

        relay.silenceAllConnections();

        assertThat(standby.leads).succeedsWithin(TIMEOUT);
        assertThat(leader.ended).isCompletedWithValueMatching(standby.leads.join()::isAfter);
    }

    private Replica start(String name, KubernetesClient kubernetes) {
        Replica replica = new Replica(name, kubernetes);
        replicas.add(replica);
        replica.operator.start();
        return replica;
    }

    private Instant renewed() {
        return server.client()
                .leases()
                .inNamespace(NAMESPACE)
                .withName("groupmembership-operator")
                .require()
                .getSpec()
                .getRenewTime()
                .toInstant();
    }

    private void createMap() {
        server.client()
                .configMaps()
                .inNamespace(NAMESPACE)
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName("new")
                        .endMetadata()
                        .build())
                .create();
    }
}
