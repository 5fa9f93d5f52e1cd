package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.cli.certs.CertificateDirectory;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.ReferencePage;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What is shipped for Prometheus and Grafana, in front of a real Prometheus. */
@ExtendWith(StartedResources.class)
@Needs("prometheus")
@Tag("long")
class PrometheusIT {
    private static final Path MONITORING = BuildHome.PATH.resolve("deploy/monitoring");
    private static final Path DOCUMENTS = BuildHome.PATH.resolve("docs");
    private static final Duration LIFE = Duration.ofDays(30);

    /** Those of the operator are where it runs, and refusals are counted from the first one on. */
    private static final Pattern FIGURE =
            Pattern.compile("gm_(?!operator_|mirror_|injection_|access_)[a-z]+_[a-z_]+[a-z]|gm_(nodes|members)\\b");

    @TempDir
    private static Path directory;

    @Test
    void eachAlertFiresWhenItShouldAndStaysQuietOtherwise() throws Exception {
        Path tests = BuildHome.PATH.resolve("tests/processes/src/test/resources/monitoring/alerts-test.yaml");
        Path output = directory.resolve("promtool.log");
        Process promtool = new ProcessBuilder("promtool", "test", "rules", tests.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();

        assertThat(promtool.waitFor(ProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(promtool.exitValue()).as(Files.readString(output)).isZero();
    }

    @Test
    void everyQueriedMetricExistsAndAnAlertFiresWhenANodeIsKilled() throws Exception {
        // given three nodes that ask who calls and send traces, and a Prometheus that may read their metrics
        TraceCollector traces = StartedResources.add(TraceCollector.start());
        ProcessCluster cluster = ProcessCluster.create(directory.resolve("cluster"), "-Dgm.traces=" + traces.url());
        CertificateDirectory certificates = certificates(new ClusterDirectory(directory.resolve("cluster")));
        cluster.startAll();
        PrometheusProcess prometheus = PrometheusProcess.start(configuration(cluster, certificates));
        await("all nodes are scraped")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> prometheus.query("up == 1 and gm_nodes_live == 3").size() == 3);
        // and a member whose metrics are those of Prometheus itself
        AgentProcess agent = AgentProcess.join(
                directory,
                as(certificates, "admin"),
                cluster.urls(),
                "payments",
                "worker-1",
                "--address",
                "127.0.0.1:1",
                "--metadata",
                "zone=eu-1",
                "--metadata",
                "prometheus.io/port=" + prometheus.url().getPort());
        assertThat(agent.incarnation()).isPositive();
        assertThat(GmRun.of(
                                directory,
                                as(certificates, "admin"),
                                "shards",
                                "payments",
                                "--count",
                                "1",
                                "--server",
                                cluster.urls())
                        .status())
                .isZero();

        // then the member is scraped, once, though each node names it
        await("the member is scraped")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> !prometheus.query("up{job='members'} == 1").isEmpty());
        JsonNode scraped = prometheus.query("up{job='members'}");
        assertThat(scraped).hasSize(1);
        assertThat(scraped.at("/0/metric/member").asText()).isEqualTo("worker-1");
        assertThat(scraped.at("/0/metric/zone").asText()).isEqualTo("eu-1");

        // and its join has a trace, which names the node
        await("the trace of the join")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() ->
                        traces.contain("POST /v1/namespaces/{namespace}/groups/{group}/members", "gm-node", "node-"));

        // and each figure that an alert or the documentation names is there
        await("the shards are reported")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> !prometheus.query("gm_shards_problem").isEmpty()
                        && !prometheus.query("gm_group_problem_seconds").isEmpty());
        JsonNode rules = prometheus.rules();
        assertThat(rules).hasSizeGreaterThan(10);
        for (String figure : figures(rules)) {
            assertThat(prometheus.query(figure)).as(figure).isNotEmpty();
        }

        // and the reference has every figure, also those that need a limit or a denied request
        assertThat(GmRun.of(
                                directory,
                                as(certificates, "admin"),
                                "limits",
                                "--groups",
                                "100",
                                "--server",
                                cluster.urls())
                        .status())
                .isZero();
        assertThat(GmRun.of(directory, as(certificates, "prometheus"), "groups", "--server", cluster.urls())
                        .status())
                .isNotZero();
        await("the limit and the denial are reported")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> !prometheus
                        .query("count(gm_namespace_max) and count(gm_access_denied_total)")
                        .isEmpty());
        reference(prometheus).check(DOCUMENTS.resolve("reference/metrics.md"));

        // and each panel shows something, but nothing of another Java application
        await("the other application has a rate")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> !prometheus
                        .query("rate(http_server_requests_seconds_count{job='other'}[1m])")
                        .isEmpty());
        for (String query : queriesOfTheDashboard()) {
            await(query)
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> !prometheus.query(query).isEmpty());
            assertThat(prometheus.query(query).toString()).as(query).doesNotContain("\"other\"");
        }

        // and each alert says what to do
        String runbook = Files.readString(DOCUMENTS.resolve("alerts.md"));
        assertThat(rules).allSatisfy(rule -> {
            String name = rule.path("name").asText();
            assertThat(runbook).contains("\n## " + name + "\n");
            assertThat(rule.at("/annotations/runbook").asText())
                    .isEqualTo("docs/alerts.md#" + name.toLowerCase(Locale.ROOT));
        });

        // when a node is killed
        String nodeDown = "ALERTS{alertname=\"GroupMembershipNodeDown\", alertstate=\"firing\"}";
        assertThat(prometheus.query(nodeDown)).isEmpty();
        String killed = cluster.nodeIds().getLast();
        cluster.kill(killed);

        // then an alert names it
        await("an alert for " + killed)
                .atMost(ProcessCluster.TIMEOUT)
                .until(
                        () -> prometheus.query(nodeDown).findValuesAsText("instance"),
                        List.of(address(cluster, killed))::equals);
    }

    @Test
    void onlyTheSampledRequestsAreTraced() throws Exception {
        TraceCollector traces = StartedResources.add(TraceCollector.start());
        ProcessCluster cluster = ProcessCluster.create(
                directory.resolve("sampling"),
                "-Dgm.traces=" + traces.url(),
                "-Dquarkus.otel.traces.sampler.arg=0",
                "-Dquarkus.otel.resource.attributes=team=payments");
        // one node is enough for this request
        String node = cluster.nodeIds().getFirst();
        cluster.start(node);

        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest unsampled = HttpRequest.newBuilder(cluster.url(node).resolve("/v1/raft"))
                    .header("User-Agent", "without-a-parent")
                    .build();
            HttpRequest sampled = HttpRequest.newBuilder(unsampled.uri())
                    .header("User-Agent", "with-a-parent")
                    .header("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
                    .build();
            await("the node answers")
                    .atMost(ProcessCluster.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> http.send(unsampled, BodyHandlers.discarding()).statusCode() == 200);
            http.send(sampled, BodyHandlers.discarding());
        }

        await("the sampled request")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> traces.contain("with-a-parent", "service.instance.id", "payments"));
        assertThat(traces.contain("without-a-parent")).isFalse();
    }

    /** By these the nodes speak TLS; the policy makes them ask who calls. */
    private static CertificateDirectory certificates(ClusterDirectory cluster) throws IOException {
        CertificateDirectory set = cluster.tls().certificates();
        set.create("ca", LIFE, Instant.now());
        issue(set, "admin", CertificateRequest.ADMINISTRATORS);
        issue(set, "prometheus", CertificateRequest.METRICS);
        Files.writeString(cluster.policyFile(), """
                tokens: []
                rules:
                  - {users: [prometheus], verbs: [get], resources: [groups], namespaces: [default]}
                """);
        return set;
    }

    private static void issue(CertificateDirectory set, String name, String group) throws IOException {
        set.issue(name, CertificateRequest.client(name, List.of(group), LIFE), false, Instant.now());
    }

    private static Map<String, String> as(CertificateDirectory set, String name) {
        return Map.of(
                "GM_CA", set.bundleFile().toString(),
                "GM_CERTIFICATE", set.certificateFile(name).toString(),
                "GM_KEY", set.keyFile(name).toString());
    }

    private static String address(ProcessCluster cluster, String nodeId) {
        return cluster.url(nodeId).getAuthority();
    }

    /** As docs/monitoring.md has it, and in a hurry: alerts do not wait. */
    private static Path configuration(ProcessCluster cluster, CertificateDirectory set) throws IOException {
        Path own = Files.createDirectory(directory.resolve("prometheus"));
        String alerts = Files.readString(MONITORING.resolve("alerts.yaml"));
        Files.writeString(own.resolve("alerts.yaml"), alerts.replaceAll("(?m)^( +for:) .*$", "$1 0s"));
        String tls = "{ca_file: \"%s\", cert_file: \"%s\", key_file: \"%s\"}"
                .formatted(set.bundleFile(), set.certificateFile("prometheus"), set.keyFile("prometheus"));
        return Files.writeString(own.resolve("prometheus.yaml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yaml]
                scrape_configs:
                  - job_name: groupmembership
                    metrics_path: /q/metrics
                    scheme: https
                    tls_config: %s
                    static_configs:
                      - targets: [%s]
                        labels: {gm_cluster: local}
                  - job_name: other
                    metrics_path: /q/metrics
                    scheme: https
                    tls_config: %s
                    static_configs:
                      - targets: ["%s"]
                        labels: {instance: other, status: other}
                    metric_relabel_configs:
                      - {source_labels: [__name__], regex: "(jvm|http)_.*", action: keep}
                  - job_name: members
                    http_sd_configs: [%s]
                    relabel_configs:
                      - {source_labels: [__meta_groupmembership_member], target_label: member}
                      - {source_labels: [__meta_groupmembership_metadata_zone], target_label: zone}
                """.formatted(
                tls,
                cluster.nodeIds().stream()
                        .map(nodeId -> "\"" + address(cluster, nodeId) + "\"")
                        .collect(Collectors.joining(", ")),
                tls,
                address(cluster, cluster.nodeIds().getFirst()),
                cluster.nodeIds().stream()
                        .map(cluster::url)
                        .map(url -> "{url: \"%s\", refresh_interval: 1s, tls_config: %s}"
                                .formatted(url.resolve("/v1/namespaces/default/groups/payments/prometheus"), tls))
                        .collect(Collectors.joining(", "))));
    }

    private static ReferencePage reference(PrometheusProcess prometheus) throws IOException, InterruptedException {
        Map<String, Set<String>> labels = new TreeMap<>();
        for (JsonNode series : prometheus.query("{__name__=~'gm_.*'}").findValues("metric")) {
            Set<String> own = labels.computeIfAbsent(series.path("__name__").asText(), _ -> new TreeSet<>());
            series.fieldNames().forEachRemaining(own::add);
            own.removeAll(Set.of("__name__", "job", "instance", "gm_cluster"));
        }
        ReferencePage page = new ReferencePage("Metrics of a node", """
                What a node with TLS and a policy file exports, besides the metrics of Java and HTTP. Some appear only
                when there is something to count. [Monitoring](../monitoring.md#metrics) says which to watch, and lists
                those that exist only on Kubernetes.
                """);
        page.table("metric", "type", "labels", "meaning");
        JsonNode families = prometheus.metadata();
        labels.forEach((name, own) -> {
            JsonNode family = families.path(families.has(name) ? name : name.replaceFirst("_(total|count|sum)$", ""))
                    .path(0);
            assertThat(family.path("help").asText()).as("the help of " + name).isNotBlank();
            page.row(
                    "`" + name + "`",
                    family.path("type").asText(),
                    String.join(", ", own),
                    family.path("help").asText());
        });
        return page;
    }

    private static List<String> figures(JsonNode rules) throws IOException {
        List<String> texts = new ArrayList<>(rules.findValuesAsText("query"));
        assertThat(texts).hasSameSizeAs(rules);
        texts.add(Files.readString(DOCUMENTS.resolve("monitoring.md")));
        List<String> figures = texts.stream()
                .flatMap(text -> FIGURE.matcher(text).results())
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertThat(figures).hasSizeGreaterThan(15).contains("gm_raft_is_leader", "gm_heartbeat_lag_seconds");
        return figures;
    }

    /** With the values that Grafana puts in for all clusters. */
    private static List<String> queriesOfTheDashboard() throws IOException {
        JsonNode dashboard =
                new ObjectMapper().readTree(MONITORING.resolve("dashboard.json").toFile());
        List<String> queries = dashboard.path("panels").findValuesAsText("expr").stream()
                .map(query -> query.replace("$gm_cluster", ".*").replace("$__rate_interval", "1m"))
                .toList();
        assertThat(queries).hasSizeGreaterThan(10).noneMatch(query -> query.contains("$"));
        return queries;
    }
}
