package io.groupmembership.operator.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.testing.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing listens at the proxy's port, so only a direct request succeeds. */
class NoProxyTest {
    @AutoClose
    private final ApiServerInMemory server = new ApiServerInMemory();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        *                                | true
        *.corp.example,localhost         | true
        .svc, localhost                  | true
        .svc localhost                   | true
        [::1],10.*,my_host,localhost:443 | true
        *.corp.example,,10.0.0.0/8       | false
        """)
    void theClientStartsAndAvoidsTheProxyAsAsked(String noProxy, boolean isDirect) {
        var config = new ConfigBuilder(server.client().getConfiguration())
                .withMasterUrl("http://localhost:" + server.port())
                .withHttpProxy("http://127.0.0.1:" + FreePorts.next())
                .withNoProxy(noProxy.split(",", -1))
                .withRequestRetryBackoffLimit(0)
                .build();

        try (KubernetesClient client = KubernetesClients.create(config, new WriteGate())) {
            assertThat(reachesServer(client)).isEqualTo(isDirect);
        }
    }

    private static boolean reachesServer(KubernetesClient client) {
        try {
            return client.configMaps().inNamespace("shop").list().getItems().isEmpty();
        } catch (KubernetesClientException _) {
            return false;
        }
    }
}
