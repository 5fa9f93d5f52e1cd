package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.watch.FrequentReauthorizer;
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
import java.util.Set;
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

    /** Opens a stream, and then has the API server refuse its token. Completes when the stream has ended. */
    private CompletableFuture<?> watchUntilRefused(HttpClient client, String token) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v1/namespaces/shop/groups/orders?watch=true"))
                .header("Authorization", "Bearer " + token)
                .build();
        return client.sendAsync(request, response -> {
            assertThat(response.statusCode()).isEqualTo(200);
            given().relaxedHTTPSValidation()
                    .body(token)
                    .put(kubernetes + "/refused")
                    .then()
                    .statusCode(200);
            return HttpResponse.BodySubscribers.discarding();
        });
    }

    private static String token(String user, Instant expiry) {
        String claims = "{\"sub\":\"" + user + "\",\"exp\":" + expiry.getEpochSecond() + "}";
        return "x." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".x";
    }
}
