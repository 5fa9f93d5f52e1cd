package io.groupmembership.cli.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.http.Connector;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The page comes to one browser, with the rights of the caller and without the caller's token. */
class UiProxyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private final HttpClient browser = HttpClient.newHttpClient();

    /** Answers like a node that wants to know who asks. */
    private CannedServer node() {
        return new CannedServer(exchange -> {
            authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.getResponseHeaders().set("Content-Security-Policy", "default-src 'none'");
            CannedServer.send(exchange, 200, "application/json", "{\"path\":\"" + exchange.getRequestURI() + "\"}");
        });
    }

    private static UiProxy relay(String... servers) throws IOException {
        return new UiProxy(
                new Connector(Optional.empty(), Optional.empty(), Optional.of(() -> "the-callers-own")),
                List.of(servers).stream().map(URI::create).toList(),
                0);
    }

    private HttpResponse<String> get(String url, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String base(UiProxy relay) {
        return relay.url().substring(0, relay.url().indexOf("/#"));
    }

    private static String key(UiProxy relay) {
        return relay.url().substring(relay.url().indexOf('=') + 1);
    }

    private static String cookie(HttpResponse<String> page) {
        String cookie = page.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly", "SameSite=Strict");
        return cookie.substring(0, cookie.indexOf(';'));
    }

    @Test
    void theBrowserThatOpensThePageReadsAsTheCaller() throws IOException, InterruptedException {
        try (CannedServer node = node();
                UiProxy relay = relay(node.url())) {
            HttpResponse<String> page = get(base(relay) + "/", "Accept", "text/html");
            HttpResponse<String> groups = get(
                    base(relay) + "/v1/groups?consistency=stale",
                    "Authorization",
                    "Bearer " + key(relay),
                    "Cookie",
                    cookie(page));

            assertThat(page.headers().firstValue("Content-Security-Policy")).contains("default-src 'none'");
            assertThat(groups.statusCode()).isEqualTo(200);
            assertThat(groups.body()).contains("/v1/groups?consistency=stale");
            assertThat(authorizations).containsOnly("Bearer the-callers-own");
            assertThat(groups.headers().map().toString()).doesNotContain("the-callers-own");
        }
    }

    @Test
    void nobodyElseOnTheMachineReads() throws IOException, InterruptedException {
        try (CannedServer node = node();
                UiProxy relay = relay(node.url())) {
            String groups = base(relay) + "/v1/groups";
            String bearer = "Bearer " + key(relay);
            String cookie = cookie(get(base(relay) + "/"));

            // the URL alone, as it is among the arguments of a browser
            assertThat(get(base(relay) + "/").headers().firstValue("Set-Cookie"))
                    .isEmpty();
            assertThat(get(groups, "Authorization", bearer).statusCode()).isEqualTo(401);
            assertThat(get(groups, "Cookie", cookie).statusCode()).isEqualTo(401);
            assertThat(get(groups, "Authorization", bearer, "Cookie", cookie).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void nothingIsWritten() throws IOException, InterruptedException {
        try (CannedServer node = node();
                UiProxy relay = relay(node.url())) {
            String cookie = cookie(get(base(relay) + "/"));
            HttpRequest delete = HttpRequest.newBuilder(URI.create(base(relay) + "/v1/namespaces/a/groups/b/members/c"))
                    .header("Authorization", "Bearer " + key(relay))
                    .header("Cookie", cookie)
                    .timeout(TIMEOUT)
                    .DELETE()
                    .build();

            assertThat(browser.send(delete, HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(401);
            assertThat(node.seen()).extracting(CannedServer.Seen::method).containsOnly("GET");
        }
    }

    @Test
    void anotherNodeStandsInForOneThatIsGone() throws IOException, InterruptedException {
        // nothing listens there
        String gone = "http://127.0.0.1:1";
        try (CannedServer node = node();
                UiProxy relay = relay(gone, node.url())) {
            assertThat(get(base(relay) + "/").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void anEventOfAStreamComesAtOnce() throws IOException, InterruptedException {
        CountDownLatch read = new CountDownLatch(1);
        try (CannedServer node = new CannedServer(exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write("id: 1\n\n".getBytes(StandardCharsets.UTF_8));
                    exchange.getResponseBody().flush();
                    try {
                        boolean _ = read.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
                UiProxy relay = relay(node.url())) {
            HttpRequest page = HttpRequest.newBuilder(URI.create(base(relay) + "/"))
                    .timeout(TIMEOUT)
                    .build();
            try (InputStream stream = browser.send(page, HttpResponse.BodyHandlers.ofInputStream())
                    .body()) {
                assertThat(stream.readNBytes(7))
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo("id: 1\n\n");
                assertThat(read.getCount()).isEqualTo(1);
                read.countDown();
            }
        }
    }

    @Test
    void aClusterWithoutAuthenticationIsOpenedDirectlyAtTheNode() {
        try (CannedServer node = CannedServer.json(200, "{}")) {
            GmRun run = GmRun.of(node.url(), "ui", "--no-browser");
            assertThat(run).isEqualTo(new GmRun(ExitCode.OK, node.url() + "/\n", ""));
        }
    }

    @Test
    void aBrowserIsOpenedOnlyIfThereIsADisplay() {
        assertThat(Browser.command("Linux", Map.of())).isEmpty();
        assertThat(Browser.command("Linux", Map.of("DISPLAY", ":0"))).contains("xdg-open");
        assertThat(Browser.command("Linux", Map.of("BROWSER", "firefox"))).contains("firefox");
        assertThat(Browser.command("Mac OS X", Map.of())).contains("open");
    }
}
