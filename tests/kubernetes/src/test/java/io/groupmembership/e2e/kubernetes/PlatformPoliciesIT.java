package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.testing.Needs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The default cluster works beside a platform's own webhooks and policies. Prints for how long nobody worked. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class PlatformPoliciesIT {
    private static final String INJECT_JAVA = "instrumentation.opentelemetry.io/inject-java";

    /** Each Service of the namespace is a parameter of the policy. */
    private static final String UNIQUE_SELECTORS = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: unique-selectors}
            spec:
              paramKind: {apiVersion: v1, kind: Service}
              matchConstraints:
                resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [services]}]
              validations:
                - expression: object.metadata.name == params.metadata.name || object.spec.selector != params.spec.selector
                  message: another Service has this selector
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: unique-selectors}
            spec:
              policyName: unique-selectors
              validationActions: [Deny]
              paramRef: {selector: {}, parameterNotFoundAction: Allow}
              matchResources: {namespaceSelector: {matchLabels: {unique-selectors: enforced}}}
            """;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("policies");
    private WriterPods writers;

    /** A Java agent that only says that it runs. */
    public static final class Agent {
        private Agent() {}

        public static void premain(String unusedArguments) {
            System.out.println("the agent has started");
        }
    }

    @BeforeAll
    void threeNodesAndThreeWriters() {
        namespace.apply(Manifests.cluster("demo", 3)).awaitReady("demo", 3);
        writers = new WriterPods(namespace);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    void podsJoinANewClusterIfAPolicyForbidsTwoServicesWithOneSelector() {
        try (Namespace strict = new Namespace("unique-selectors")) {
            kubernetes.kubectl("label", "namespace", strict.name(), "unique-selectors=enforced");
            strict.apply(UNIQUE_SELECTORS).apply(Manifests.service("first", "app", "shop"));
            strict.await(
                    "the policy is in force",
                    () -> refusal(strict, Manifests.service("second", "app", "shop"))
                            .contains("another Service has this selector"));

            strict.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
            strict.apply(Manifests.deployment("shop", "payments", 1)).awaitMembers("payments", 1);

            // the policy may not have known the first Service yet when the operator created the second
            strict.kubectl("annotate", "service/demo", "service/demo-nodes", "checked=again");
        } finally {
            kubernetes.feedKubectl(UNIQUE_SELECTORS, "delete", "--ignore-not-found", "-f", "-");
        }
    }

    @Test
    void podsJoinIfALaterWebhookDropsTheRestartPolicy() throws Exception {
        AtomicInteger dropped = new AtomicInteger();
        try (var _ = new OtherWebhook(
                namespace,
                false,
                pod -> pod.at("/spec/initContainers").forEach(container -> {
                    if (((ObjectNode) container).remove("restartPolicy") != null) {
                        dropped.incrementAndGet();
                    }
                }))) {
            writers.measure("a rollout beside a webhook that drops restartPolicy", writers::rollOut);
        }

        assertThat(dropped).hasValueGreaterThanOrEqualTo(3);
    }

    @Test
    void theNodesGetNoJavaAgentUnlessTheyAskAndThenLoadIt() throws Exception {
        namespace.apply("""
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: agent}
                binaryData: {agent.jar: %s}
                """.formatted(Base64.getEncoder().encodeToString(agentJar())));
        try (var _ = new OtherWebhook(namespace, false, PlatformPoliciesIT::injectAgent)) {
            writers.measure("a GM node restarts in a namespace with a Java agent", () -> {
                namespace.kubectl("delete", "pod/demo-2");
                namespace.kubectl("wait", "--for=create", "pod/demo-2", Namespace.TIMEOUT_OPTION);
                namespace.kubectl("wait", "--for=condition=Ready", "pod/demo-2", Namespace.TIMEOUT_OPTION);
            });
            assertThat(namespace.kubectl("logs", "demo-2")).doesNotContain("-javaagent");

            namespace.containers("demo-.", "node").mayLog("\\[aot]", "with an agent, Java can't use its AOT cache");
            writers.measure(
                    "all GM nodes restart with that agent",
                    () -> namespace
                            .apply(Manifests.cluster("demo", 3, "podAnnotations: {" + INJECT_JAVA + ": 'true'}"))
                            .awaitReady("demo", 3));
            assertThat(namespace.kubectl("logs", "demo-2")).contains("the agent has started");
        }
    }

    @Test
    void theManualsQuotaKeepsATenantFromUsingOurClasses() throws IOException {
        String manual = Files.readString(Kubernetes.HOME.resolve("docs/install-operator.md"));
        int start = manual.indexOf("    apiVersion: v1\n    kind: ResourceQuota");
        String quota = manual.substring(start, manual.indexOf("    ```", start)).stripIndent();
        try (Namespace tenant = new Namespace("tenant")) {
            tenant.apply(kubernetes.kustomize("deploy/kustomize/components/preempting"))
                    .apply(quota);

            for (String name : List.of("groupmembership", "groupmembership-preempting")) {
                String pod = Manifests.plainPod("tenant") + "  priorityClassName: " + name;
                tenant.await(name + " is refused", () -> refusal(tenant, pod).contains("exceeded quota"));
            }
            assertThat(refusal(tenant, Manifests.plainPod("tenant"))).isEmpty();
        }
    }

    /** Returns an empty text if the API server would create the object. */
    private String refusal(Namespace target, String manifest) {
        try {
            kubernetes.feedKubectl(manifest, "-n", target.name(), "create", "--dry-run=server", "-f", "-");
            return "";
        } catch (IllegalStateException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** As OpenTelemetry's operator does in a namespace with its annotation. */
    private static void injectAgent(JsonNode pod) {
        if (pod.at("/metadata/annotations").path(INJECT_JAVA).asText().equals("false")) {
            return;
        }
        pod.withObject("/spec")
                .withArrayProperty("volumes")
                .addObject()
                .put("name", "agent")
                .putObject("configMap")
                .put("name", "agent");
        JsonNode container = pod.at("/spec/containers/0");
        container
                .withArrayProperty("volumeMounts")
                .addObject()
                .put("name", "agent")
                .put("mountPath", "/agent");
        ObjectNode variable = container
                .withArrayProperty("env")
                .valueStream()
                .filter(one -> one.path("name").asText().equals("JAVA_TOOL_OPTIONS"))
                .map(ObjectNode.class::cast)
                .findFirst()
                .orElseGet(() -> container.withArrayProperty("env").addObject().put("name", "JAVA_TOOL_OPTIONS"));
        variable.put("value", variable.path("value").asText() + " -javaagent:/agent/agent.jar");
    }

    private static byte[] agentJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        String file = Agent.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest);
                InputStream code = Agent.class.getResourceAsStream("/" + file)) {
            jar.putNextEntry(new JarEntry(file));
            code.transferTo(jar);
        }
        return bytes.toByteArray();
    }
}
