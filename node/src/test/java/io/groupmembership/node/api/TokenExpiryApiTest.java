package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.watch.FrequentReauthorizer;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream keeps the token that opened it, even if its caller has a new one by now. */
@QuarkusTest
@TestProfile(TokenExpiryApiTest.Profile.class)
@Tag("slow")
class TokenExpiryApiTest {
    public static final class Profile extends KubernetesNode {
        @Override
        public Set<Class<?>> getEnabledAlternatives() {
            Set<Class<?>> alternatives = new HashSet<>(super.getEnabledAlternatives());
            alternatives.add(FrequentReauthorizer.class);
            return alternatives;
        }
    }

    @ConfigProperty(name = "quarkus.http.test-port")
    int port;

    @ConfigProperty(name = "gm.kubernetes-url")
    String kubernetes = "";

    @Test
    void anExpiredAndARevokedTokenBothEndTheirStreamsButOnlyTheRevokedOneIsAudited() throws Exception {
        String expiring = token("viewer", Instant.now().plusSeconds(5));
        String revoked = token("root", Instant.now().plusSeconds(3_600));
        HttpClient client = HttpClient.newHttpClient();
        try {
            List<JsonNode> lines = AccessLimitsApiTest.audited(() -> assertThat(CompletableFuture.allOf(
                            watchUntilRefused(client, expiring), watchUntilRefused(client, revoked)))
                    .succeedsWithin(Duration.ofSeconds(60)));

            assertThat(lines)
                    .extracting(line -> line.path("decision").asText() + " "
                            + line.path("caller").asText())
                    .containsOnly("deny root");
        } finally {
            client.shutdownNow();
        }
    }

    @Test
    void theExpiryOfATokenThatWasNeverVerifiedDoesNotHideItsDenial() throws Exception {
        JoinResponse joined = given().header("Authorization", "Bearer x.ci.x")
                .contentType("application/json")
                .body("""
                        {"memberId":"a","address":"10.1.2.3:80","heartbeat":"udp","heartbeatAddress":"10.1.2.3:7118",
                         "instance":"%s"}""".formatted(UUID.randomUUID()))
                .post("/v1/namespaces/shop/groups/forged/members")
                .then()
                .statusCode(201)
                .extract()
                .as(JoinResponse.class);
        JoinResponse.Heartbeat heartbeat = joined.heartbeat();
        HeartbeatKey key =
                HeartbeatKey.of(Objects.requireNonNull(heartbeat.keyId()), Objects.requireNonNull(heartbeat.key()));
        String target = "/v1/namespaces/shop/groups/forged?watch=true";
        RequestProof proof = RequestProof.of(key, "a", joined.incarnation(), "GET", target, new byte[0]);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .header("Authorization", "Bearer " + token("expired", Instant.EPOCH))
                .header(RequestProof.HEADER, proof.text())
                .build();
        HttpClient client = HttpClient.newHttpClient();
        try {
            tellApiServer("/fault", "500");
            List<JsonNode> lines = AccessLimitsApiTest.audited(() -> {
                CompletableFuture<?> stream = client.sendAsync(request, response -> {
                    assertThat(response.statusCode()).isEqualTo(200);
                    tellApiServer("/fault", "200");
                    return HttpResponse.BodySubscribers.discarding();
                });
                assertThat(stream).succeedsWithin(Duration.ofSeconds(60));
            });

            assertThat(lines).extracting(line -> line.path("decision").asText()).contains("deny");
        } finally {
            tellApiServer("/fault", "200");
            client.shutdownNow();
        }
    }

    private void tellApiServer(String path, String body) {
        given().relaxedHTTPSValidation()
                .body(body)
                .put(kubernetes + path)
                .then()
                .statusCode(200);
    }

    /** Opens a stream, and then has the API server refuse its token. Completes when the stream has ended. */
    private CompletableFuture<?> watchUntilRefused(HttpClient client, String token) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v1/namespaces/shop/groups/orders?watch=true"))
                .header("Authorization", "Bearer " + token)
                .build();
        return client.sendAsync(request, response -> {
            assertThat(response.statusCode()).isEqualTo(200);
            tellApiServer("/refused", token);
            return HttpResponse.BodySubscribers.discarding();
        });
    }

    private static String token(String user, Instant expiry) {
        String claims = "{\"sub\":\"" + user + "\",\"exp\":" + expiry.getEpochSecond() + "}";
        return "x." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".x";
    }
}
