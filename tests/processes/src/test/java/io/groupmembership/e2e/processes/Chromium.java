package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.e2e.client.StartedResources;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A headless Chromium with one page, driven by its DevTools protocol over loopback. */
public final class Chromium implements StartedResources.Part {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String LISTENS = "DevTools listening on ";

    private final Process process;
    private final WebSocket socket;
    private final Listener listener;
    private final AtomicInteger lastId = new AtomicInteger();

    private Chromium(Process process, WebSocket socket, Listener listener) {
        this.process = process;
        this.socket = socket;
        this.listener = listener;
    }

    /** Starts one that says nothing to anybody else, with a new profile below the directory. */
    public static Chromium start(Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + Files.createTempDirectory(directory, "chromium-")));
        // it has no sandbox for root, and does not start without saying so
        if (Files.getOwner(directory).getName().equals("root")) {
            command.add("--no-sandbox");
        }
        command.add("about:blank");
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            String browser = CompletableFuture.supplyAsync(() -> address(process))
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            HttpClient client = HttpClient.newHttpClient();
            URI pages = URI.create("http://" + URI.create(browser).getAuthority() + "/json/list");
            String list = client.send(
                            HttpRequest.newBuilder(pages).timeout(TIMEOUT).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            Listener listener = new Listener();
            WebSocket socket = client.newWebSocketBuilder()
                    .connectTimeout(TIMEOUT)
                    .buildAsync(URI.create(page(JSON.readTree(list))), listener)
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Chromium chromium = StartedResources.add(new Chromium(process, socket, listener));
            chromium.call("Runtime.enable", Map.of());
            chromium.call("Log.enable", Map.of());
            return chromium;
        } catch (Exception e) {
            process.destroyForcibly();
            throw e;
        }
    }

    /** Reads on afterwards: a pipe that nobody reads stops who writes to it. */
    private static String address(Process process) {
        BufferedReader lines = process.errorReader(StandardCharsets.UTF_8);
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(LISTENS)) {
                    Thread.ofVirtual().start(() -> lines.lines().forEach(_ -> {}));
                    return line.substring(LISTENS.length());
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        throw new IllegalStateException("chromium ended at once");
    }

    private static String page(JsonNode targets) {
        for (JsonNode target : targets) {
            if (target.path("type").asText().equals("page")) {
                return target.get("webSocketDebuggerUrl").asText();
            }
        }
        throw new IllegalStateException("chromium has no page: " + targets);
    }

    public void open(URI url) throws Exception {
        call("Page.navigate", Map.of("url", url.toString()));
    }

    /** The value of an expression in the page, as text. */
    public String evaluate(String expression) throws Exception {
        JsonNode answer = call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + answer.get("exceptionDetails"));
        }
        return answer.path("result").path("value").asText();
    }

    /** Waits until the first element with this selector has this text. */
    void shows(String selector, String text) {
        await(text + " in " + selector)
                .atMost(ProcessCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> text(selector), shown -> shown.contains(text));
    }

    String text(String selector) throws Exception {
        return evaluate("document.querySelector('" + selector + "')?.textContent ?? ''");
    }

    /** Clicks the first element with this selector that has this text, once there is one. */
    void click(String selector, String text) {
        String find = "[...document.querySelectorAll('" + selector + "')].find((one) => one.textContent.includes('"
                + text + "'))";
        await(text + " in " + selector)
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> evaluate("((one) => { one?.click(); return one !== undefined; })(" + find + ")")
                        .equals("true"));
    }

    /** Replaces the value of an input or a select, as a user would. */
    void enter(String selector, String value) throws Exception {
        evaluate("((input) => { input.value = " + JSON.writeValueAsString(value)
                + "; input.dispatchEvent(new Event('input', { bubbles: true })); })(document.querySelector('" + selector
                + "'))");
    }

    /** Makes later requests for these URLs fail. */
    void block(String pattern) throws Exception {
        call("Network.enable", Map.of());
        call("Network.setBlockedURLs", Map.of("urls", List.of(pattern)));
    }

    void resize(int width, int height) throws Exception {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Saves a picture of the window in {@code target/screenshots}, for a person to look at. */
    void screenshot(String name) throws Exception {
        Path directory = Files.createDirectories(BuildHome.PATH.resolve("tests/processes/target/screenshots"));
        Files.write(
                directory.resolve(name + ".png"),
                Base64.getDecoder()
                        .decode(call("Page.captureScreenshot", Map.of())
                                .path("data")
                                .asText()));
    }

    /** What the page's scripts threw, what its policy forbade, and what could not be loaded. */
    List<String> errors() {
        return listener.errors;
    }

    private JsonNode call(String method, Map<String, ?> parameters) throws Exception {
        int id = lastId.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        listener.waiting.put(id, answer);
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        socket.sendText(message.toString(), true).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static final class Listener implements WebSocket.Listener {
        private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
        private final List<String> errors = new CopyOnWriteArrayList<>();
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                String message = text.toString();
                text.setLength(0);
                try {
                    hear(JSON.readTree(message));
                } catch (IOException e) {
                    errors.add("not JSON: " + message);
                }
            }
            from.request(1);
            return CompletableFuture.completedFuture(null);
        }

        private void hear(JsonNode message) {
            CompletableFuture<JsonNode> answer =
                    waiting.remove(message.path("id").asInt());
            if (answer != null) {
                answer.complete(message.path("result"));
            }
            String method = message.path("method").asText();
            boolean logged = method.equals("Log.entryAdded")
                    && message.path("params")
                            .path("entry")
                            .path("level")
                            .asText()
                            .equals("error");
            if (logged || method.equals("Runtime.exceptionThrown")) {
                errors.add(message.get("params").toString());
            }
        }
    }

    @Override
    public void end() {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        try {
            boolean _ = process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String lastWords() {
        return "chromium: " + errors();
    }
}
