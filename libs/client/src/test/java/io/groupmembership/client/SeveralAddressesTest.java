package io.groupmembership.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsExchange;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.TlsContexts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The servers of these tests listen only at the second address of their name. */
@Tag("slow")
class SeveralAddressesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LIFE = Duration.ofDays(1);
    private static final HttpHandler STREAM = asNode(exchange -> ScriptedServer.begin(
            exchange,
            200,
            "text/event-stream",
            "event: snapshot\nid: 1\ndata: {\"namespace\":\"a\",\"group\":\"g\",\"view\":1,\"members\":[]}\n\n"));

    private final CertificateAuthority ca = CertificateAuthority.create("ca", LIFE, Instant.now());

    private static HttpHandler asNode(HttpHandler handler) {
        return exchange -> {
            boolean isKnown = exchange.getRequestURI().getPath().contains("/groups");
            (isKnown ? handler : ScriptedServer.problem(404, "not-found", "no such path")).handle(exchange);
        };
    }

    private static List<URI> byName(ScriptedServer server) {
        return List.of(URI.create(server.url().toString().replace("127.0.0.1", TwoAddressResolver.NAME)));
    }

    private ScriptedServer certifiedFor(List<String> names, List<String> addresses, HttpHandler handler)
            throws Exception {
        KeyedCertificate own = ca.issue(CertificateRequest.node("node-1", names, addresses, LIFE), Instant.now());
        return ScriptedServer.of(TlsContexts.of(own.key(), own.certificate(), ca.certificate()), handler);
    }

    private GroupWatch watch(ScriptedServer node, HttpClient.Builder http) throws Exception {
        return GroupWatch.ofNodes(
                byName(node),
                "a",
                "g",
                http.sslContext(TlsContexts.trusting(ca.certificate())).build(),
                () -> Optional.of("secret"));
    }

    @Test
    void aWatchAndACallPassOverAFrozenAddress() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(
                        exchange -> (exchange.getRequestURI().getPath().endsWith("/g")
                                        ? STREAM
                                        : asNode(ScriptedServer.json(200, "{\"groups\":[]}")))
                                .handle(exchange));
                var _ = new ServerSocket(node.url().getPort(), 50, TwoAddressResolver.FIRST)) {
            MembershipClient client =
                    MembershipClient.builder().servers(byName(node)).build();
            try (GroupWatch watch = client.watch("g")) {
                assertThat(watch.awaitView(TIMEOUT).view()).isEqualTo(1);
            }
            assertThat(client.groups()).isEmpty();
            assertThat(node.header("Host")).containsOnly(byName(node).getFirst().getAuthority());
        }
    }

    @Test
    void theApplicationsOwnTlsContextAcceptsACertificateForTheName() throws Exception {
        try (ScriptedServer node = certifiedFor(List.of(TwoAddressResolver.NAME), List.of(), STREAM);
                GroupWatch watch = watch(node, HttpClient.newBuilder())) {
            watch.awaitView(TIMEOUT);

            var session = (ExtendedSSLSession) ((HttpsExchange) node.requests().getFirst()).getSSLSession();
            assertThat(session.getRequestedServerNames()).containsExactly(new SNIHostName(TwoAddressResolver.NAME));
        }
    }

    @Test
    void aCertificateForTheAddressAndAnotherNameIsRefused() throws Exception {
        try (ScriptedServer node = certifiedFor(List.of("other.test"), List.of("127.0.0.1"), STREAM);
                GroupWatch watch = watch(node, HttpClient.newBuilder())) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(watch.problem().orElse("")).containsPattern("#127.0.0.1: .*certificate"));

            assertThat(node.requests()).isEmpty();
        }
    }

    @Test
    void theApplicationsProxyGetsTheNameAndIsNeverBypassed() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(STREAM);
                ScriptedServer proxy = ScriptedServer.of(ScriptedServer.json(502, "{}"));
                var _ = watch(
                        node,
                        HttpClient.newBuilder()
                                .proxy(ProxySelector.of(new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(),
                                        proxy.url().getPort()))))) {
            await().atMost(TIMEOUT).until(() -> proxy.requests().size() > 2);

            assertThat(proxy.header("Host"))
                    .containsOnly(byName(node).getFirst().getAuthority());
            assertThat(node.requests()).isEmpty();
        }
    }

    @Test
    void aReverseProxysDefaultHostGetsNeitherTheTokenNorTheRequest() throws Exception {
        try (ScriptedServer proxy =
                        certifiedFor(List.of(TwoAddressResolver.NAME), List.of(), ScriptedServer.json(404, "{}"));
                GroupWatch watch = watch(proxy, HttpClient.newBuilder())) {
            await().atMost(TIMEOUT).until(() -> proxy.requests().size() > 1);
            await().atMost(TIMEOUT).until(() -> watch.problem().orElse("").contains("does not come from a GM node"));

            assertThat(proxy.header("Authorization")).containsOnly("null");
            assertThat(proxy.requests())
                    .extracting(request -> request.getRequestURI().getPath())
                    .containsOnly("/v1/address-check");
        }
    }

    @Test
    void aFragmentInTheApplicationsUrlIsNotTakenForAnAddress() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Servers.plain(List.of(URI.create("http://127.0.0.1:1#127.0.0.2"))));
    }
}
