package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.operator.connection.KubernetesClients;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.node.NodeHttpClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection dies after the headers of an answer, where the timeout of the JDK's client ends. */
@Tag("slow")
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HalfAnswerTest {
    @Test
    void aRequestToANodeGoesOnToTheNextNode() throws Exception {
        try (HalfAnswerServer server = new HalfAnswerServer("whole");
                NodeHttpClient http = NodeHttpClient.plain()) {
            AnyNodeClient nodes = new AnyNodeClient(http.client(), () -> List.of(server.url(), server.url()));

            assertThat(nodes.send(Request.get("/v1/nodes"), Answer::body))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("whole");
        }
    }

    @Test
    void aRequestToTheApiServerFailsAndTheNextOneSucceeds() throws Exception {
        try (HalfAnswerServer server =
                        new HalfAnswerServer("{\"apiVersion\":\"coordination.k8s.io/v1\",\"kind\":\"Lease\"}");
                KubernetesClient kubernetes = KubernetesClients.create(
                        new ConfigBuilder(Config.empty())
                                .withMasterUrl(server.url().toString())
                                .build(),
                        new WriteGate())) {
            var lease = kubernetes.leases().inNamespace("shop").withName("one");

            assertThatThrownBy(lease::get)
                    .isInstanceOf(KubernetesClientException.class)
                    .hasStackTraceContaining("the answer stopped for 5 s");
            assertThat(lease.get()).isNotNull();
        }
    }
}
