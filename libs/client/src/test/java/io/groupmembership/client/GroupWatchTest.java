package io.groupmembership.client;

import static io.groupmembership.client.ScriptedServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GroupWatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String FIRST =
            "event: snapshot\nid: 1\ndata: {\"namespace\":\"a\",\"group\":\"g\",\"view\":1,\"members\":[]}\n\n";
    private static final String SECOND =
            "event: view\nid: 2\ndata: {\"namespace\":\"a\",\"group\":\"g\",\"view\":2,\"joined\":[],\"left\":[]}\n\n";

    private static HttpHandler streaming(String events) {
        return exchange -> ScriptedServer.begin(exchange, 200, "text/event-stream", events);
    }

    private static GroupWatch watch(URI... nodes) {
        return GroupWatch.ofNodes(List.of(nodes), "a", "g");
    }

    @Test
    void aStreamThatIsSilentForItsAnnouncedTimeoutResumesAtTheNextNode() throws Exception {
        try (ScriptedServer lost = ScriptedServer.of(exchange -> {
                    exchange.getResponseHeaders().set("Gm-Idle-Timeout", "1");
                    streaming(FIRST).handle(exchange);
                });
                ScriptedServer healthy = ScriptedServer.of(streaming(SECOND));
                GroupWatch watch = watch(lost.url(), healthy.url())) {
            await().atMost(TIMEOUT)
                    .until(() -> watch.view().filter(view -> view.view() == 2).isPresent());
        }
    }

    @Test
    void aListenerThatThrowsOrInterruptsStopsNothing() throws Exception {
        List<Long> views = new CopyOnWriteArrayList<>();
        AtomicBoolean hasSentHeaders = new AtomicBoolean();
        try (ScriptedServer node = ScriptedServer.of(exchange -> {
                    streaming("").handle(exchange);
                    hasSentHeaders.set(true);
                });
                GroupWatch watch = watch(node.url())) {
            watch.onChange(_ -> {
                Thread.currentThread().interrupt();
                throw new AssertionError("expected by the test");
            });
            watch.onChange(view -> views.add(view.view()));
            await().atMost(TIMEOUT).untilTrue(hasSentHeaders);

            for (String event : List.of(FIRST, SECOND)) {
                int before = views.size();
                ScriptedServer.write(node.requests().getFirst(), event);
                await().atMost(TIMEOUT).until(() -> views.size() > before);
            }

            assertThat(views).containsExactly(1L, 2L);
            assertThat(node.requests()).hasSize(1);
        }
    }

    @Test
    void aTokenSupplierThatThrowsIsAskedAgain() throws Exception {
        AtomicBoolean works = new AtomicBoolean();
        try (ScriptedServer node = ScriptedServer.of(streaming(FIRST));
                GroupWatch watch = GroupWatch.ofNodes(List.of(node.url()), "a", "g", HttpClient.newHttpClient(), () -> {
                    if (!works.get()) {
                        throw new IllegalStateException("the vault is sealed");
                    }
                    return Optional.of("secret");
                })) {
            await().atMost(TIMEOUT).until(() -> watch.problem().orElse("").contains("the vault is sealed"));
            works.set(true);

            assertThat(watch.awaitView(TIMEOUT).view()).isEqualTo(1);
            assertThat(watch.problem()).isEmpty();
        }
    }

    @Test
    void aStreamResumesAtTheNextNode() throws Exception {
        try (ScriptedServer one = ScriptedServer.of(streaming(FIRST));
                ScriptedServer two = ScriptedServer.of(streaming(SECOND));
                GroupWatch watch = watch(one.url(), two.url())) {
            watch.awaitView(TIMEOUT);

            one.requests().getFirst().close();

            await().atMost(TIMEOUT).until(() -> watch.view().orElseThrow().view() == 2);
            assertThat(two.header("Last-Event-ID")).containsExactly("1");
        }
    }

    @Test
    void aSilentNodeIsPassedOverAndTheNextWatchAvoidsIt() throws Exception {
        try (ScriptedServer silent = ScriptedServer.of(_ -> {});
                ScriptedServer healthy = ScriptedServer.of(streaming(FIRST))) {
            MembershipClient client = MembershipClient.builder()
                    .servers(List.of(silent.url(), healthy.url()))
                    .build();

            try (GroupWatch first = client.watch("g")) {
                first.awaitView(TIMEOUT);
            }
            int asked = silent.requests().size();
            try (GroupWatch second = client.watch("g")) {
                second.awaitView(TIMEOUT);
            }

            assertThat(silent.requests()).hasSize(asked);
        }
    }

    @Test
    void aSlowNodeGetsMoreTimeInTheNextRound() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(streaming(FIRST));
                SilencingRelay slow = SilencingRelay.to(node.url().getPort())) {
            slow.delayAnswers(Duration.ofMillis(2_200));
            try (GroupWatch watch = watch(URI.create("http://127.0.0.1:" + slow.port()))) {
                assertThat(watch.awaitView(TIMEOUT).view()).isEqualTo(1);
            }
        }
    }

    @Test
    void aWaitThatFailsNamesTheCause() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(problem(403, "forbidden", "shop may not watch groups"));
                GroupWatch watch = watch(node.url())) {
            await().atMost(TIMEOUT).until(() -> watch.problem().isPresent());

            assertThatThrownBy(() -> watch.awaitView(Duration.ZERO))
                    .hasMessageContaining("status 403: shop may not watch groups");
        }
    }

    @Test
    void anInvalidEventIsAProblem() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(exchange -> streaming(
                                exchange.getRequestHeaders().containsKey("Last-Event-ID")
                                        ? "event: view\ndata: ?\n\n"
                                        : FIRST + "event: view\ndata: ?\n\n")
                        .handle(exchange));
                GroupWatch watch = watch(node.url())) {
            await().atMost(TIMEOUT).until(() -> node.requests().size() > 2);

            assertThat(watch.problem()).isPresent();
        }
    }

    @Test
    void closingEndsTheConnectionOfASilentStream() throws Exception {
        try (ScriptedServer node = ScriptedServer.of(streaming(FIRST))) {
            try (GroupWatch watch = watch(node.url())) {
                watch.awaitView(TIMEOUT);
            }

            // a write inside a line wakes no reader of events
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> ScriptedServer.write(node.requests().getFirst(), ":"))
                            .isInstanceOf(IOException.class));
        }
    }
}
