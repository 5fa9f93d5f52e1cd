package io.groupmembership.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams that break. {@code LibrariesIT} watches keys at real nodes. */
@Tag("slow")
class KeyWatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String RESET = "event: reset\nid:\ndata: {}\n\n";
    private static final String SYNCED = "event: synced\nid: 7\ndata: {}\n\n";

    private final List<String> heard = new CopyOnWriteArrayList<>();

    private static String put(String key, int version, String value) {
        return "event: put\ndata: {\"key\":\"%s\",\"version\":%d,\"bytes\":1,\"value\":\"%s\"}\n\n"
                .formatted(key, version, value);
    }

    private static HttpHandler streaming(String events) {
        return exchange -> ScriptedServer.begin(exchange, 200, "text/event-stream", events);
    }

    private static HttpHandler ending(String events) {
        return exchange -> {
            streaming(events).handle(exchange);
            exchange.close();
        };
    }

    private KeyWatch watch(ScriptedServer... nodes) {
        return KeyValues.ofNodes(Stream.of(nodes).map(ScriptedServer::url).toList(), "shop")
                .watch("", (key, entry) -> {
                    heard.add(key + "=" + entry.map(KeyValues.Entry::text).orElse("deleted"));
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("expected by the test");
                });
    }

    @Test
    void afterAResetOnlyTheDifferencesAreReported() throws Exception {
        String unchanged = put("a", 1, "1");
        try (ScriptedServer one =
                        ScriptedServer.of(ending(RESET + unchanged + put("b", 2, "2") + put("c", 3, "3") + SYNCED));
                ScriptedServer two = ScriptedServer.of(ending(RESET + unchanged));
                ScriptedServer three = ScriptedServer.of(streaming(RESET + unchanged + put("c", 3, "4") + SYNCED));
                KeyWatch _ = watch(one, two, three)) {
            await().atMost(TIMEOUT).until(() -> heard.contains("b=deleted"));

            assertThat(heard).containsExactly("a=1", "b=2", "c=3", "c=4", "b=deleted");
            assertThat(two.header("Last-Event-ID")).containsExactly("7");
            assertThat(three.header("Last-Event-ID")).containsExactly("null");
        }
    }

    @Test
    void aWaitThatFailsNamesTheCause() throws Exception {
        try (ScriptedServer node =
                        ScriptedServer.of(ScriptedServer.problem(403, "forbidden", "shop may not read keys"));
                KeyWatch watch = watch(node)) {
            await().atMost(TIMEOUT).until(() -> watch.problem().isPresent());

            assertThatThrownBy(() -> watch.awaitKeys(Duration.ZERO)).hasMessageContaining("shop may not read keys");
        }
    }
}
