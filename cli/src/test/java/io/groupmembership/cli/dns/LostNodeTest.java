package io.groupmembership.cli.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.TwoAddressResolver;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.server.ServerOptions;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class LostNodeTest {
    private static final String VIEW = "{\"namespace\":\"a\",\"group\":\"g\",\"view\":1,\"members\":[]}";

    private static ViewFetcher fetcher(String url) {
        return new ViewFetcher(new ServerOptions.Target(List.of(URI.create(url)), Connector.PLAIN), _ -> {});
    }

    @Test
    void aFrozenAddressOfANameIsPassedOver() throws IOException {
        try (CannedServer healthy = CannedServer.json(200, VIEW);
                var _ = new ServerSocket(URI.create(healthy.url()).getPort(), 50, TwoAddressResolver.FIRST)) {
            ViewFetcher nodes = fetcher(healthy.url().replace("127.0.0.1", TwoAddressResolver.NAME));

            await().until(() -> nodes.find("a", "g") instanceof GroupLookup.Found);
        }
    }

    @Test
    void theFirstQueryAfterAQuietTimeWaitsForALateRead() {
        try (CannedServer node = CannedServer.json(200, VIEW)) {
            AtomicLong nanos = new AtomicLong();
            GroupCache cache = new GroupCache(
                    fetcher(node.url()),
                    Duration.ZERO,
                    Duration.ofMinutes(5),
                    nanos::get,
                    CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
            await().until(() -> {
                nanos.addAndGet(GroupCache.FRESH.toNanos() / 10);
                return cache.find("a", "g") instanceof GroupLookup.Found;
            });

            nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));

            assertThat(cache.find("a", "g")).isInstanceOf(GroupLookup.Found.class);
        }
    }
}
