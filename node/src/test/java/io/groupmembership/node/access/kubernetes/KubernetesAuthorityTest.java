package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.ResourceAttributes;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubernetesAuthorityTest {
    private static final ResourceAttributes READ = new ResourceAttributes("get", "groups", "shop", "orders");

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path directory;

    private long now;
    private FakeApiServer server;
    private KubernetesAuthority authority;

    @BeforeEach
    void start() throws Exception {
        server = new FakeApiServer(directory.resolve("credentials"));
        authority = new KubernetesAuthority(
                vertx,
                URI.create(server.url()),
                server.credentials(),
                FakeApiServer.TIMEOUT,
                Optional.of("team=a"),
                () -> now);
    }

    @AfterEach
    void stop() {
        vertx.close();
        server.close();
    }

    @Test
    void theTokenOfAPodNamesThePod() {
        assertThat(caller("x.pod1.x").pod()).contains(new PodIdentity("shop", "pod-1", "uid-1"));
        assertThat(caller("x.ci.x").pod()).isEmpty();
    }

    @Test
    void anExpiredTokenAndOneThatNobodyCheckedTheAudienceOfAreRefused() {
        assertThat(authority.authenticate("x.expired.x").join()).isInstanceOf(Authentication.Refused.class);
        assertThat(authority.authenticate("x.unaware.x").join()).isInstanceOf(Authentication.Refused.class);
    }

    @Test
    void aMalformedTokenIsNotSentToTheApiServer() {
        assertThat(authority.authenticate("nonsense").join()).isInstanceOf(Authentication.Refused.class);
        assertThat(authority.authenticate("x." + "y".repeat(9_000) + ".x").join())
                .isInstanceOf(Authentication.Refused.class);
        assertThat(server.reviews).hasValue(0);
    }

    @Test
    void aQuestionIsAskedOnceForAllThatAskItAtATime() {
        CompletableFuture<Authentication> one = authority.authenticate("x.slow.x");
        CompletableFuture<Authentication> other = authority.authenticate("x.slow.x");

        assertThat(one.join()).isEqualTo(other.join());
        assertThat(server.reviews).hasValue(1);
    }

    @Test
    void theApiServerDecidesWhatACallerMayDo() {
        Caller ci = caller("x.ci.x");

        assertThat(authority.decide(ci, READ).join()).isInstanceOf(AccessDecision.Allow.class);
        assertThat(authority
                        .decide(ci, new ResourceAttributes("get", "groups", "bank", "a"))
                        .join())
                .isInstanceOf(AccessDecision.Deny.class);
    }

    @Test
    void podsOfANamespaceThatTheSelectorDoesNotMatchMayNotJoin() {
        assertThat(authority.decideOnNamespace("shop").join()).isInstanceOf(AccessDecision.Allow.class);
        assertThat(authority.decideOnNamespace("bank").join())
                .isInstanceOfSatisfying(
                        AccessDecision.Deny.class,
                        deny -> assertThat(deny.reason()).contains("bank"));
        server.fault = 500;
        assertThat(authority.decideOnNamespace("other").join()).isInstanceOf(AccessDecision.Unknown.class);
        assertThat(new KubernetesAuthority(
                                vertx,
                                URI.create(server.url()),
                                server.credentials(),
                                FakeApiServer.TIMEOUT,
                                Optional.empty(),
                                () -> now)
                        .decideOnNamespace("other")
                        .join())
                .isInstanceOf(AccessDecision.Allow.class);
    }

    @Test
    void duringAnOutageCachedAnswersHoldUntilTheyExpireAndThenAreUnknown() {
        Caller ci = caller("x.ci.x");
        server.fault = 500;

        now = Duration.ofSeconds(9).toNanos();
        assertThat(caller("x.ci.x")).isEqualTo(ci);

        now = Duration.ofSeconds(10).toNanos();
        assertThat(authority.authenticate("x.ci.x").join()).isInstanceOf(Authentication.Unknown.class);
        assertThat(authority.decide(ci, READ).join()).isInstanceOf(AccessDecision.Unknown.class);
    }

    @Test
    void anUnreachableServerGivesAnUnknownResultAndCountsAsAFailure() {
        server.close();

        assertThat(authority.authenticate("x.ci.x").join()).isInstanceOf(Authentication.Unknown.class);
        assertThat(authority.failures()).isEqualTo(1);
        assertThat(authority.isUnreachable()).isTrue();
    }

    @Test
    void anOutageAndItsEndAreNoticedWithoutACaller() {
        server.fault = 503;
        authority.refresh();
        await().until(authority::isUnreachable);

        server.fault = 200;
        authority.refresh();
        await().until(() -> !authority.isUnreachable());
    }

    @Test
    void aTokenThatWasRotatedIsUsed() throws Exception {
        server.expectedToken = "next-token";
        assertThat(authority.authenticate("x.ci.x").join()).isInstanceOf(Authentication.Unknown.class);

        Files.writeString(server.credentials().resolve("token"), "next-token\n");
        authority.refresh();
        now = Duration.ofSeconds(2).toNanos();

        assertThat(caller("x.ci.x").user()).isEqualTo("ci");
    }

    @Test
    void aServerOfAnotherAuthorityIsNotBelieved() throws Exception {
        try (FakeApiServer other = new FakeApiServer(directory.resolve("other"))) {
            KubernetesAuthority deceived = new KubernetesAuthority(
                    vertx,
                    URI.create(other.url()),
                    server.credentials(),
                    FakeApiServer.TIMEOUT,
                    Optional.empty(),
                    () -> now);

            assertThat(deceived.authenticate("x.ci.x").join()).isInstanceOf(Authentication.Unknown.class);
            assertThat(other.reviews).hasValue(0);
        }
    }

    private Caller caller(String token) {
        return ((Authentication.Known) authority.authenticate(token).join()).caller();
    }
}
