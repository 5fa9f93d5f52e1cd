package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The charts are what the manifests are, and an API server that has the manifests takes them as no change. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class HelmIT {
    private static final String SYSTEM = "groupmembership-system";
    private static final String OPERATOR = "Deployment/groupmembership-operator";
    private static final String WEBHOOK = "Deployment/groupmembership-webhook";
    private static final String CONFIGURATION = "MutatingWebhookConfiguration/groupmembership";
    private static final String CA_BUNDLE = "jsonpath={.webhooks[0].clientConfig.caBundle}";
    private static final Path MONITORING = Kubernetes.HOME.resolve("deploy/monitoring");
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Helm helm = new Helm();

    @ParameterizedTest
    @ValueSource(strings = {"groupmembership", "groupmembership-crds"})
    void aChartIsSound(String chart) {
        assertThat(helm.run("lint", "--strict", Helm.chart(chart))).contains("1 chart(s) linted, 0 chart(s) failed");
    }

    @Test
    void theChartsAreTheManifests() {
        Map<String, JsonNode> manifests = objects(kubernetes.kustomize("deploy/kustomize/loaded-images"));
        Map<String, JsonNode> charts = objects(system());
        charts.putAll(crds());

        assertThat(manifests.remove("Namespace/" + SYSTEM)).isNotNull();
        assertThat(charts).hasSizeGreaterThan(10).isEqualTo(manifests);
    }

    @Test
    void theNetworkPoliciesAreThoseOfTheComponent() {
        Map<String, JsonNode> charts = objects(system("--set", "networkPolicies.enabled=true"));

        assertThat(charts.keySet().removeAll(objects(system()).keySet())).isTrue();
        assertThat(charts)
                .isNotEmpty()
                .isEqualTo(objects(kubernetes.kustomize("deploy/kustomize/components/network-policies")));
    }

    /** What stands beside them is of the operator of Prometheus, whose kinds this Kubernetes does not know. */
    @Test
    void theAlertsAndTheDashboardAreTheFiles() throws IOException {
        Map<String, JsonNode> charts = objects(
                system(
                        "--set",
                        "monitoring.alerts.enabled=true,monitoring.dashboard.enabled=true,monitoring.labels.release=prometheus"));

        charts.keySet().removeAll(objects(system()).keySet());
        assertThat(charts)
                .hasSize(2)
                .allSatisfy((name, object) -> assertThat(
                                object.at("/metadata/labels/release").asText())
                        .isEqualTo("prometheus"));
        assertThat(Objects.requireNonNull(charts.get("PrometheusRule/groupmembership"))
                        .path("spec"))
                .isEqualTo(YAML.readTree(MONITORING.resolve("alerts.yaml").toFile()));
        JsonNode dashboard = Objects.requireNonNull(charts.get("ConfigMap/groupmembership-dashboard"));
        assertThat(dashboard.at("/metadata/labels/grafana_dashboard").asText()).isEqualTo("1");
        assertThat(dashboard.path("data").path("groupmembership.json").asText())
                .isEqualToIgnoringNewLines(Files.readString(MONITORING.resolve("dashboard.json")));
    }

    @Test
    void theNodesOfAClusterAreScrapedWithItsCertificateForMetrics() {
        Map<String, JsonNode> charts = objects(system(
                "--set",
                "monitoring.podMonitors.enabled=true,monitoring.podMonitors.clusters[0].namespace=shop",
                "--set",
                "monitoring.podMonitors.clusters[0].name=demo"));

        assertThat(charts).containsKey("PodMonitor/groupmembership-operator");
        JsonNode monitor = Objects.requireNonNull(charts.get("PodMonitor/demo-nodes"));
        assertThat(monitor.at("/metadata/namespace").asText()).isEqualTo("shop");
        JsonNode endpoint = monitor.at("/spec/podMetricsEndpoints/0");
        assertThat(endpoint.path("scheme").asText()).isEqualTo("https");
        assertThat(endpoint.at("/tlsConfig/serverName").asText()).isEqualTo("demo.shop.svc");
        assertThat(endpoint.findValuesAsText("name")).containsOnly("demo-metrics-tls");
        assertThat(endpoint.findValuesAsText("replacement")).containsExactly("groupmembership", "shop/demo");
        // Argo CD would report a default that the API server adds as a difference
        assertThat(endpoint.findValuesAsText("action")).containsExactly("replace", "replace");
    }

    /** An alert on a name that nobody has would never fire. */
    @Test
    void theOperatorExposesTheMetricsThatItsAlertsRead() throws IOException {
        String alerts = Files.readString(MONITORING.resolve("alerts.yaml"));
        List<String> figures = Pattern.compile("gm_operator_[a-z_]+(\\{[^}]*})?")
                .matcher(alerts)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertThat(figures).hasSize(2);
        String pods = kubernetes.kubectl(
                "get", "pods", "-n", SYSTEM, "-l", "app.kubernetes.io/name=groupmembership-operator", "-o", "name");

        assertThat(pods.lines())
                .isNotEmpty()
                .allSatisfy(pod -> assertThat(kubernetes.kubectl(
                                "get",
                                "--raw",
                                "/api/v1/namespaces/" + SYSTEM + "/pods/" + pod.replace("pod/", "")
                                        + ":8080/proxy/q/metrics"))
                        .contains(figures));
    }

    /** What is linked to is in the package. */
    @Test
    void aPackageIsTheChart(@TempDir Path directory) {
        helm.run("package", Helm.chart("groupmembership"), "--destination", directory.toString());
        String chart = directory
                .resolve("groupmembership-" + System.getProperty("gm.version") + ".tgz")
                .toString();

        String values = "networkPolicies.enabled=true,monitoring.alerts.enabled=true,monitoring.dashboard.enabled=true";
        assertThat(objects(helm.template(chart, SYSTEM, "--set", values))).isEqualTo(objects(system("--set", values)));
    }

    @Test
    void valuesReachTheDeploymentsAndNothingElse() {
        Map<String, JsonNode> before = objects(system());
        Map<String, JsonNode> after = objects(system(
                "--set",
                "image.registry=mirror/ours,image.tag=1.2.3,image.pullPolicy=Always,image.pullSecrets[0].name=pull",
                "--set",
                "operator.replicas=3,operator.resources.limits.memory=1Gi,operator.nodeSelector.pool=system",
                "--set",
                "operator.tolerations[0].operator=Exists,operator.priorityClassName=system-cluster-critical"));

        JsonNode operator = Objects.requireNonNull(after.remove(OPERATOR)).path("spec");
        JsonNode pod = operator.at("/template/spec");
        JsonNode container = pod.at("/containers/0");
        assertThat(operator.path("replicas").asInt()).isEqualTo(3);
        assertThat(pod.at("/imagePullSecrets/0/name").asText()).isEqualTo("pull");
        assertThat(pod.at("/nodeSelector/pool").asText()).isEqualTo("system");
        assertThat(pod.at("/tolerations/0/operator").asText()).isEqualTo("Exists");
        assertThat(pod.path("priorityClassName").asText()).isEqualTo("system-cluster-critical");
        assertThat(container.path("image").asText()).isEqualTo("mirror/ours/groupmembership/operator:1.2.3");
        assertThat(container.path("imagePullPolicy").asText()).isEqualTo("Always");
        assertThat(container.at("/resources/limits/memory").asText()).isEqualTo("1Gi");
        assertThat(container.at("/resources/requests")).isNotEmpty();
        assertThat(container.path("env"))
                .anyMatch(variable -> variable.path("name").asText().equals("GM_NODE_IMAGE")
                        && variable.path("value").asText().equals("mirror/ours/groupmembership/node:1.2.3"));

        JsonNode webhook = Objects.requireNonNull(after.remove(WEBHOOK)).path("spec");
        assertThat(webhook.path("replicas").asInt()).isEqualTo(2);
        assertThat(pod.at("/nodeSelector/kubernetes.io~1os").asText()).isEqualTo("linux");
        assertThat(webhook.at("/template/spec/nodeSelector")).hasSize(1);
        assertThat(webhook.at("/template/spec/containers/0/image").asText())
                .isEqualTo("mirror/ours/groupmembership/operator:1.2.3");
        assertThat(webhook.at("/template/spec/containers/0/env"))
                .anyMatch(variable -> variable.path("name").asText().equals("GM_SIDECAR_IMAGE")
                        && variable.path("value").asText().equals("mirror/ours/groupmembership/sidecar:1.2.3"));

        before.keySet().removeAll(List.of(OPERATOR, WEBHOOK));
        assertThat(after).isNotEmpty().isEqualTo(before);
    }

    @Test
    void eachImageCanHaveAReferenceOfItsOwn() {
        String digest = "@sha256:" + "0".repeat(64);
        Map<String, JsonNode> charts = objects(system(
                "--set",
                "image.tag=1.2.3,image.operator=mirror/gm-operator" + digest + ",image.node=mirror/gm-node:1"
                        + digest));

        JsonNode container = container(charts, OPERATOR);
        assertThat(container.path("image").asText()).isEqualTo("mirror/gm-operator" + digest);
        assertThat(container.path("env").findValuesAsText("value"))
                .contains("mirror/gm-node:1" + digest, "groupmembership/sidecar:1.2.3");
        assertThatThrownBy(() -> system("--set", "image.node=node@sha256:abc")).hasMessageContaining("node");
    }

    @Test
    void variablesAreAddedButReplaceNoneOfTheChart() {
        Map<String, JsonNode> charts =
                objects(system("--set", "operator.env[0].name=GM_CERTIFICATE_LIFE,operator.env[0].value=30d"));

        assertThat(container(charts, OPERATOR).path("env").findValuesAsText("value"))
                .contains("controller", "30d");
        assertThat(container(charts, WEBHOOK)).isEqualTo(container(objects(system()), WEBHOOK));
        assertThatThrownBy(() -> system("--set", "webhook.env[0].name=GM_ROLE,webhook.env[0].value=controller"))
                .hasMessageContaining("webhook.env: GM_ROLE is already set");
    }

    private static JsonNode container(Map<String, JsonNode> objects, String deployment) {
        return Objects.requireNonNull(objects.get(deployment)).at("/spec/template/spec/containers/0");
    }

    @Test
    void theChartWorksAsASubchartWithACondition(@TempDir Path parent) throws IOException {
        Files.writeString(parent.resolve("Chart.yaml"), """
                apiVersion: v2
                name: platform
                version: 1.0.0
                dependencies: [{name: groupmembership, version: "%s", alias: gm, condition: gm.enabled}]
                """.formatted(System.getProperty("gm.version")));
        helm.run(
                "package",
                Helm.chart("groupmembership"),
                "--destination",
                parent.resolve("charts").toString());

        assertThat(objects(helm.template(parent.toString(), SYSTEM, "--set", "gm.enabled=true,global.team=a")))
                .isEqualTo(objects(system()));
        assertThat(helm.template(parent.toString(), SYSTEM, "--set", "gm.enabled=false"))
                .isBlank();
    }

    /** Flux leaves out symbolic links when it reads a Git repository. */
    @ParameterizedTest
    @ValueSource(strings = {"groupmembership", "groupmembership-crds"})
    void aChartWithoutItsLinksFailsInsteadOfInstallingNothing(String chart, @TempDir Path copy) throws IOException {
        Path source = Path.of(Helm.chart(chart));
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file :
                    files.skip(1).filter(file -> !Files.isSymbolicLink(file)).toList()) {
                Files.copy(file, copy.resolve(source.relativize(file)));
            }
        }

        assertThatThrownBy(() -> helm.template(copy.toString(), SYSTEM))
                .hasMessageContaining("install the packaged chart");
    }

    @Test
    void chosenNamespacesAreTheOnlyOnesWithRightsAndSidecars() {
        String all = system();
        String chosen = system("--set", "watchNamespaces={shop,billing}");

        for (String component : List.of("operator", "webhook")) {
            String binding = "ClusterRoleBinding/groupmembership-" + component;
            assertThat(objects(all)).containsKey(binding);
            assertThat(bindings(chosen, "groupmembership-" + component))
                    .containsExactlyInAnyOrder("RoleBinding shop", "RoleBinding billing");
        }
        assertThat(chosen.lines())
                .filteredOn(line -> line.contains("GM_WATCH_NAMESPACES"))
                .hasSize(2);
        assertThat(chosen).contains("value: shop,billing");
        assertThat(chosen.substring(chosen.indexOf("kind: MutatingWebhookConfiguration")))
                .containsSubsequence("operator: In", "- shop", "- billing");
        assertThatThrownBy(() -> system("--set", "watchNamespaces={Shop}")).hasMessageContaining("watchNamespaces");
    }

    @Test
    void theRightsToHostClustersApplyOnlyInTheirNamespaces() {
        String hosting = "groupmembership-operator-hosting";
        String chosen = system("--set", "clusterNamespaces={platform}");

        assertThat(bindings(chosen, hosting)).containsExactly("RoleBinding platform");
        assertThat(bindings(chosen, "groupmembership-operator")).containsExactly("ClusterRoleBinding ");
        assertThat(bindings(system("--set", "watchNamespaces={shop}"), hosting)).containsExactly("RoleBinding shop");
        assertThatThrownBy(() -> system("--set", "watchNamespaces={shop},clusterNamespaces={platform}"))
                .hasMessageContaining("clusterNamespaces: platform must be in watchNamespaces too");
    }

    @Test
    void labelsAndAnnotationsReachEveryObjectButNoSelector() {
        Map<String, JsonNode> charts = objects(system(
                "--set",
                "commonLabels.owner=a,commonAnnotations.note=b,watchNamespaces={shop},networkPolicies.enabled=true",
                "--set",
                "monitoring.podMonitors.enabled=true,monitoring.alerts.enabled=true,monitoring.dashboard.enabled=true",
                "--set",
                "operator.podLabels.owner=c,operator.podLabels.app\\.kubernetes\\.io/name=other",
                "--set-json",
                "operator.podAnnotations={\"x\":\"y\"},operator.affinity={\"nodeAffinity\":{}}"));

        assertThat(charts).allSatisfy((name, object) -> {
            assertThat(object.at("/metadata/labels/owner").asText()).isEqualTo("a");
            assertThat(object.at("/metadata/annotations/note").asText()).isEqualTo("b");
            assertThat(object.at("/spec/selector").findValue("owner")).isNull();
        });
        JsonNode operator = Objects.requireNonNull(charts.get(OPERATOR)).at("/spec/template");
        assertThat(operator.at("/metadata/labels").toString())
                .isEqualTo("{\"app.kubernetes.io/name\":\"groupmembership-operator\",\"owner\":\"c\"}");
        assertThat(operator.at("/metadata/annotations").toString()).endsWith(",\"note\":\"b\",\"x\":\"y\"}");
        assertThat(operator.at("/spec/affinity").has("nodeAffinity")).isTrue();
        JsonNode webhook = Objects.requireNonNull(charts.get(WEBHOOK)).at("/spec/template");
        assertThat(webhook.at("/metadata/labels/owner").asText()).isEqualTo("a");
        assertThat(webhook.findValue("affinity")).isNull();
    }

    @Test
    void withoutThePriorityClassNoPodNamesIt() {
        Map<String, JsonNode> objects =
                objects(system("--set", "priorityClass.create=false,webhook.priorityClassName=ours"));

        assertThat(objects).doesNotContainKey("PriorityClass/groupmembership");
        assertThat(objects.values())
                .flatMap(one -> one.findValuesAsText("priorityClassName"))
                .containsExactly("ours");
    }

    @Test
    void thePreemptingValueDoesWhatTheComponentDoes(@TempDir Path overlay) throws IOException {
        Files.writeString(
                overlay.resolve("kustomization.yaml"),
                "{resources: [%1$s/loaded-images], components: [%1$s/components/preempting]}"
                        .formatted(overlay.relativize(Kubernetes.HOME.resolve("deploy/kustomize"))));
        Map<String, JsonNode> objects = objects(system("--set", "priorityClass.preempting=true"));

        assertThat(objects).containsKeys("PriorityClass/groupmembership", "PriorityClass/groupmembership-preempting");
        assertThat(objects(kubernetes.kustomize(overlay.toString()))).containsAllEntriesOf(objects);
        assertThat(objects.values())
                .flatMap(one -> one.findValuesAsText("priorityClassName"))
                .containsExactly("groupmembership-preempting", "groupmembership-preempting");
    }

    @Test
    void aUserCanAskForOpenTelemetrysAgent() {
        String inject = "instrumentation.opentelemetry.io/inject-java";

        assertThat(objects(system("--set-json", "operator.podAnnotations={\"" + inject + "\":\"true\"}"))
                        .values())
                .flatMap(one -> one.findValuesAsText(inject))
                .containsExactlyInAnyOrder("true", "false");
    }

    @Test
    void withoutRbacOnlyRolesAndBindingsAreLeftOut() {
        Map<String, JsonNode> expected = objects(system("--set", "watchNamespaces={shop}"));

        assertThat(expected.keySet().removeIf(name -> name.matches("(Cluster)?Role(Binding)?/.*")))
                .isTrue();
        assertThat(objects(system("--set", "watchNamespaces={shop},rbac.create=false")))
                .isEqualTo(expected);
    }

    @Test
    void kubernetes129GetsEverythingButTheAdmissionPolicies() {
        // that kustomization is a base for overlays with a registry
        String pulls = "--set=image.pullPolicy=IfNotPresent";
        Map<String, JsonNode> expected = objects(system(pulls));
        Map<String, JsonNode> manifests = objects(kubernetes.kustomize("deploy/kustomize/kubernetes-1.29"));
        manifests.keySet().removeIf(name -> name.matches("(Namespace|CustomResourceDefinition)/.*"));

        assertThat(expected.keySet().removeIf(name -> name.startsWith("ValidatingAdmissionPolicy")))
                .isTrue();
        assertThat(objects(system(pulls, "--kube-version", "1.29.8-eks-1"))).isEqualTo(expected);
        assertThat(manifests).isEqualTo(expected);
    }

    @Test
    void theValuesOfTheChecklistForProductionTakeEffect(@TempDir Path directory) throws IOException {
        Path page = Kubernetes.HOME.resolve("docs/production.md");
        String values = DocsExampleFile.save(page, "values.yaml", directory).toString();
        String monitoring =
                DocsExampleFile.save(page, "monitoring.yaml", directory).toString();

        String yaml = system("-f", values);

        assertThat(bindings(yaml, "groupmembership-operator-hosting")).containsExactly("RoleBinding default");
        assertThat(yaml)
                .contains("cpu: 200m", "memory: 192Mi", "kind: NetworkPolicy")
                .doesNotContain("apiVersion: monitoring.coreos.com");
        assertThat(system("-f", values, "-f", monitoring)).contains("PrometheusRule", "demo-metrics-tls");
    }

    /** Kind and namespace of each binding of a role. */
    private static List<String> bindings(String yaml, String clusterRole) {
        return documents(yaml).stream()
                .filter(object -> object.at("/roleRef/kind").asText().equals("ClusterRole")
                        && object.at("/roleRef/name").asText().equals(clusterRole))
                .map(object -> object.path("kind").asText() + " "
                        + object.at("/metadata/namespace").asText())
                .toList();
    }

    @Test
    void theWebhookListensWhereTheApiServerReachesIt() {
        Map<String, JsonNode> charts =
                objects(system("--set", "networkPolicies.enabled=true,webhook.port=9443,webhook.hostNetwork=true"));

        JsonNode webhook = Objects.requireNonNull(charts.get(WEBHOOK)).path("spec");
        JsonNode pod = webhook.at("/template/spec");
        assertThat(webhook.at("/strategy/rollingUpdate/maxSurge").asInt(-1)).isZero();
        assertThat(pod.path("hostNetwork").asBoolean()).isTrue();
        assertThat(pod.path("dnsPolicy").asText()).isEqualTo("ClusterFirstWithHostNet");
        assertThat(pod.at("/containers/0/ports/0/containerPort").asInt()).isEqualTo(9_443);
        assertThat(pod.at("/containers/0/env"))
                .anyMatch(variable -> variable.path("name").asText().equals("QUARKUS_HTTP_SSL_PORT")
                        && variable.path("value").asText().equals("9443"));
        assertThat(Objects.requireNonNull(charts.get("NetworkPolicy/groupmembership-webhook"))
                        .at("/spec/ingress/0/ports/0/port")
                        .asInt())
                .isEqualTo(9_443);
        assertThatThrownBy(() -> system("--set", "webhook.port=10250,webhook.hostNetwork=true"))
                .hasMessageContaining("10250 is the kubelet's");
        assertThatThrownBy(() -> system("--set", "operator.port=9443")).hasMessageContaining("port");
    }

    @Test
    void theChosenNamespaceIsUsedEverywhere() {
        assertThat(objects(helm.template(Helm.chart("groupmembership"), "elsewhere")))
                .isEqualTo(objects(system().replace(SYSTEM, "elsewhere")));
    }

    @Test
    void anUnknownValueIsRefused() {
        assertThatThrownBy(() -> system("--set", "operator.replica=3")).hasMessageContaining("replica");
    }

    /** The tests install fewer pods than the default, and a different number is a conflict. */
    @Test
    void anApiServerThatHasTheManifestsTakesTheChartsWithoutAConflict() {
        String replicas = "operator.replicas=%d,webhook.replicas=%d"
                .formatted(
                        SystemDeployment.operator().originalReplicas(),
                        SystemDeployment.webhook().originalReplicas());
        String charts = system("--set", "networkPolicies.enabled=true", "--set", replicas)
                + helm.template(Helm.chart("groupmembership-crds"), SYSTEM);

        assertThat(applyAsHelm(charts, "name"))
                .contains("deployment.apps/groupmembership-webhook", "groupmembership-api-server");
    }

    /** The bundle is the operator's: what Helm applies has none, and leaves the one that is there. */
    @Test
    void helmNeitherSetsNorResetsTheBundleOfTheWebhook() throws IOException {
        JsonNode configuration = objects(system()).get(CONFIGURATION);
        assertThat(configuration).isNotNull();
        assertThat(configuration.findValue("caBundle")).isNull();
        String bundle = Awaitility.await("the operator has written the bundle")
                .atMost(Duration.ofMinutes(1))
                .until(() -> kubernetes.kubectl("get", CONFIGURATION, "-o", CA_BUNDLE), there -> !there.isEmpty());

        assertThat(applyAsHelm(YAML.writeValueAsString(configuration), CA_BUNDLE))
                .isEqualTo(bundle);
    }

    /** As Helm 4 does, but for the release that it would record; nothing is changed. */
    private String applyAsHelm(String manifests, String output) {
        return kubernetes.feedKubectl(
                manifests,
                "apply",
                "--server-side",
                "--field-manager=helm",
                "--dry-run=server",
                "--validate=strict",
                "-o",
                output,
                "-f",
                "-");
    }

    private String system(String... more) {
        return helm.template(Helm.chart("groupmembership"), SYSTEM, more);
    }

    /** The CRDs of their chart, without the annotation by which they outlive the release. */
    private Map<String, JsonNode> crds() {
        Map<String, JsonNode> crds = objects(helm.template(Helm.chart("groupmembership-crds"), SYSTEM));
        assertThat(crds).hasSize(2).allSatisfy((name, crd) -> {
            JsonNode annotations = ((ObjectNode) crd.path("metadata")).remove("annotations");
            assertThat(annotations).isEqualTo(YAML.createObjectNode().put("helm.sh/resource-policy", "keep"));
        });
        return crds;
    }

    /** By kind and name; two of one kind and name are an error. */
    private static Map<String, JsonNode> objects(String yaml) {
        Map<String, JsonNode> objects = new TreeMap<>();
        for (JsonNode object : documents(yaml)) {
            String name = object.path("kind").asText() + "/"
                    + object.at("/metadata/name").asText();
            assertThat(objects.put(name, object)).as(name).isNull();
        }
        return objects;
    }

    private static List<JsonNode> documents(String yaml) {
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(yaml)) {
            return documents.readAll().stream().filter(JsonNode::isObject).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
