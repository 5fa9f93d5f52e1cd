package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.access.PodSource.PodLookup;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with open access, which may run where no API server can be reached. */
class KubernetesPodSourceTest {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path directory;

    private long seconds;
    private FakeApiServer server;
    private KubernetesPodSource pods;

    @BeforeEach
    void start() throws Exception {
        server = new FakeApiServer(directory.resolve("credentials"));
        pods = new KubernetesPodSource(
                vertx,
                URI.create(server.url()),
                server.credentials(),
                FakeApiServer.TIMEOUT,
                false,
                () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    @AfterEach
    void stop() {
        vertx.close();
        server.close();
    }

    private PodLookup look() {
        return pods.lookUp("shop", "pod-1").join();
    }

    @Test
    void aPodHasTheAddressesThatTheServerReports() {
        assertThat(((PodLookup.Found) look()).addresses().ips())
                .containsOnly(InetAddress.ofLiteral("10.1.2.3"), InetAddress.ofLiteral("fd00::3"));
    }

    @Test
    void aBriefApiServerOutageDoesNotSkipThePodCheck() {
        server.close();

        assertThat(look()).isInstanceOf(PodLookup.Unavailable.class);
        seconds += 29;
        assertThat(look()).isInstanceOf(PodLookup.Unavailable.class);
    }

    @Test
    void withoutAnApiServerPodsJoinUnchecked() {
        server.close();
        var _ = look();

        seconds += 30;

        assertThat(look()).isInstanceOf(PodLookup.NotAllowed.class);
        long calls = pods.calls();
        assertThat(look()).isInstanceOf(PodLookup.NotAllowed.class);
        assertThat(pods.calls()).as("nobody waits for it again").isEqualTo(calls);
    }

    @Test
    void aServerThatHasAnsweredIsWaitedFor() {
        assertThat(look()).isInstanceOf(PodLookup.Found.class);
        server.close();

        var _ = look();
        seconds += 600;

        assertThat(look()).isInstanceOf(PodLookup.Unavailable.class);
    }

    @Test
    void theServersDateCountsAndWithoutOneTheGracePeriodSeemsShorter() {
        Instant own = Instant.parse("2026-01-01T00:00:00Z");

        assertThat(KubernetesPodSource.serverTime(Optional.of(own.plusSeconds(600)), own))
                .isEqualTo(own.plusSeconds(600));
        assertThat(KubernetesPodSource.serverTime(Optional.empty(), own)).isEqualTo(own.plusSeconds(5));
        assertThat(new ApiServerClient(vertx, URI.create(server.url()), server.credentials(), FakeApiServer.TIMEOUT)
                        .get("/api/v1/namespaces/shop/pods/pod-1")
                        .join()
                        .date())
                .isPresent();
    }
}
