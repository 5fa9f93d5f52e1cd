package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The prometheus that is in PATH, as a process of its own. */
final class PrometheusProcess implements StartedResources.Part {
    private final Process process;
    private final Path output;
    private final NodeApi api;

    private PrometheusProcess(Process process, Path output, URI url) {
        this.process = process;
        this.output = output;
        this.api = new NodeApi(url);
    }

    /** Starts one, and waits until it answers. What it gathers goes to the directory of its configuration. */
    static PrometheusProcess start(Path configuration) throws IOException {
        Path directory = configuration.resolveSibling(".");
        Path output = directory.resolve("prometheus.log");
        String address = "127.0.0.1:" + FreePorts.next();
        Process process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=" + address)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        PrometheusProcess started =
                StartedResources.add(new PrometheusProcess(process, output, URI.create("http://" + address)));
        await("Prometheus is ready")
                .atMost(ProcessCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> started.api.get("/-/ready").status() == 200);
        return started;
    }

    /** Where it listens, and shows its own metrics. */
    URI url() {
        return api.base();
    }

    /** What an expression is now: a series each, with its "metric" and its "value"; none where there is no data. */
    JsonNode query(String expression) throws IOException, InterruptedException {
        return data("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .path("result");
    }

    /** The rules that it has read. */
    JsonNode rules() throws IOException, InterruptedException {
        return data("/api/v1/rules").at("/groups/0/rules");
    }

    /** The type and the help of each family of metrics, by its name. */
    JsonNode metadata() throws IOException, InterruptedException {
        return data("/api/v1/metadata");
    }

    private JsonNode data(String path) throws IOException, InterruptedException {
        NodeApi.Answer answer = api.get(path);
        if (answer.status() != 200) {
            throw new IOException(answer.toString());
        }
        return answer.json().path("data");
    }

    @Override
    public void end() {
        process.destroyForcibly();
    }

    @Override
    public String lastWords() {
        return FileTail.of(output);
    }
}
