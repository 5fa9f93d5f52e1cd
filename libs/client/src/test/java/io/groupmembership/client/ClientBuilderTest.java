package io.groupmembership.client;

import static io.groupmembership.client.ScriptedServer.json;
import static io.groupmembership.client.ScriptedServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.protocol.client.FakeAgent;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.testing.TlsContexts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClientBuilderTest {
    private static final String NO_GROUPS = "{\"groups\":[]}";
    private static final Duration LIFE = Duration.ofDays(1);

    @TempDir
    private Path directory = Path.of("");

    private static ClientBuilder builder() {
        return new ClientBuilder(Map.of());
    }

    @Test
    void withoutSettingsItAsksTheSidecar() {
        assertThat(builder().build()).hasToString("the agent's namespace at [http://127.0.0.1:7117]");
        assertThat(new ClientBuilder(Map.of("GM_AGENT", "http://[::1]:7"))
                        .build()
                        .agent())
                .contains(URI.create("http://[::1]:7"));
    }

    @Test
    void aPodThatAsksTheNodesStillHasItsSidecar() {
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "GM_SERVER", "127.0.0.1:7");

        assertThat(new ClientBuilder(pod).build().agent()).contains(URI.create("http://127.0.0.1:7117"));
        assertThat(new ClientBuilder(pod).servers("127.0.0.1:8").build().agent())
                .isPresent();
        assertThat(builder().servers("127.0.0.1:8").build().agent()).isEmpty();
    }

    @Test
    void theEnvironmentsTokenGoesOnlyToTheEnvironmentsServers() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "secret\n");
        try (ScriptedServer node = ScriptedServer.of(problem(404, "unknown-group", ""))) {
            Map<String, String> environment = Map.of(
                    "GM_SERVER", node.url().toString(), "GM_NAMESPACE", "shop", "GM_TOKEN_FILE", token.toString());

            assertThat(new ClientBuilder(environment).build().view("a")).isEmpty();
            assertThat(new ClientBuilder(environment)
                            .servers(List.of(node.url()))
                            .build()
                            .view("a"))
                    .isEmpty();

            assertThat(node.header("Authorization")).containsExactly("Bearer secret", "null");
            assertThat(node.requests())
                    .map(request -> request.getRequestURI().getPath())
                    .containsExactly("/v1/namespaces/shop/groups/a", "/v1/namespaces/default/groups/a");
        }
    }

    @Test
    void withATokenHostAndPortMeanTls() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "secret");

        assertThat(builder().servers("a:1,http://b:2").tokenFile(token).build().toString())
                .endsWith("[https://a:1, http://b:2]");
        assertThatThrownBy(builder().servers("a:1,http://b:2").ca(token)::build)
                .hasMessageStartingWith("servers: must not be http://b:2 if a CA is set");
    }

    @Test
    @SuppressWarnings("deprecation")
    void aFunctionNeedsAJobExceptWithAFakeAgent() throws Exception {
        assertThatThrownBy(() -> builder().agent("127.0.0.1:1").build().whileLeader(term -> {}))
                .hasMessageStartingWith("job is required");
        try (FakeAgent agent = FakeAgent.start();
                Lease lease = builder().agent(agent.uri().toString()).build().whileLeader(term -> term.sleep(LIFE))) {
            long token = agent.giveLead();
            assertThat(lease.leadership()).contains(token);
        }
    }

    @Test
    void anInvalidSettingIsNamed() {
        Path missing = directory.resolve("missing");
        assertThatThrownBy(builder().servers("ftp://a")::build).hasMessageStartingWith("servers: must be");
        assertThatThrownBy(new ClientBuilder(Map.of("GM_SERVER", "a"))::build)
                .hasMessageStartingWith("GM_SERVER: must be");
        assertThatThrownBy(builder().namespace("A")::build).hasMessageStartingWith("namespace must");
        assertThatThrownBy(builder().ca(missing)::build).hasMessageStartingWith("ca: requires servers");
        assertThatThrownBy(builder().servers("a:1").ca(missing)::build).hasMessageContaining(missing.toString());
        assertThatThrownBy(builder().servers("a:1").tokenFile(missing)::build)
                .hasMessage("token-file: " + missing + ": does not exist");
        assertThatThrownBy(builder().servers("a:1").certificate(missing, null)::build)
                .hasMessageStartingWith("certificate: requires a key");
        assertThatThrownBy(builder().servers("a:1").build()::lease).hasMessageContaining("needs an agent");
        assertThatThrownBy(() -> builder().build().watch("../kv")).hasMessageStartingWith("group must");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aWrongCaFailsWithoutWaitingAndChangedFilesAreUsed() throws Exception {
        CertificateAuthority right = CertificateAuthority.create("right", LIFE, Instant.now());
        KeyedCertificate own =
                right.issue(CertificateRequest.node("node-1", List.of(), List.of("127.0.0.1"), LIFE), Instant.now());
        Path ca = Files.writeString(
                directory.resolve("ca.crt"),
                CertificateAuthority.create("wrong", LIFE, Instant.now())
                        .keyed()
                        .certificatePem());
        Path token = Files.writeString(directory.resolve("token"), "first");
        try (ScriptedServer node = ScriptedServer.of(
                TlsContexts.of(own.key(), own.certificate(), right.certificate()), json(200, NO_GROUPS))) {
            MembershipClient client = builder()
                    .servers(node.url().getAuthority())
                    .ca(ca)
                    .tokenFile(token)
                    .timeout(Duration.ofHours(1))
                    .build();
            assertThatThrownBy(client::groups).hasMessageContaining("none of the trusted CAs has signed");

            Files.writeString(ca, right.keyed().certificatePem());
            await().ignoreExceptions().until(() -> client.groups().isEmpty());
            Files.writeString(token, "second");
            client.groups();

            assertThat(node.header("Authorization")).containsExactly("Bearer first", "Bearer second");
        }
    }
}
