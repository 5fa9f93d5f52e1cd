package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The API server accepts the samples and the manual's first example, and what the samples say of themselves is true. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class SamplesIT {
    private static final Path SAMPLES = Kubernetes.HOME.resolve("deploy/samples");

    private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");

    private static final int MILLICORES_OF_KINDS_OWN_PODS = 950;

    private final Namespace namespace = new Namespace("samples");

    @AfterAll
    void close() {
        namespace.close();
    }

    static List<Path> samples() throws IOException {
        try (Stream<Path> files = Files.list(SAMPLES)) {
            return files.filter(file -> file.toString().endsWith(".yaml"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("samples")
    void everySampleIsAcceptedAsWritten(Path sample) throws IOException {
        // a pod is refused without its account, which a dry run does not create
        namespace.apply("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: dashboard}\n");

        // cert-manager is not installed; OwnCertificatesIT issues what its objects ask for
        assertAccepted(Files.readString(sample).replaceAll("(?s)apiVersion: cert-manager.io/.*?\n---\n", ""));
    }

    @Test
    void theFirstExampleOfTheManualIsAcceptedAsWritten() throws IOException {
        String manual = Files.readString(Kubernetes.HOME.resolve("docs/kubernetes.md"));
        String begin = "```yaml\n";
        int start = manual.indexOf(begin) + begin.length();

        assertAccepted(manual.substring(start, manual.indexOf("```", start)));
    }

    /** It comes first, because the pods of the other samples stay until the end, and take the room. */
    @Test
    @Order(1)
    void theFirstStepsFitOnKindWithTwoCpus() throws IOException {
        Kubernetes kubernetes = Kubernetes.get();
        kubernetes.assumeOurImage();
        var pods = kubernetes.client().pods();
        // the tests run one replica of the operator and of the webhook, but an installation has two
        long operator = 2
                * CpuRequests.sum(
                        pods.inNamespace("groupmembership-system").list().getItems());
        long room = 2000 - MILLICORES_OF_KINDS_OWN_PODS - operator;
        try (Namespace laptop = new Namespace("laptop")) {
            var accounts = laptop.client().serviceAccounts().inNamespace(laptop.name());
            laptop.await(
                    "pods can be created", () -> accounts.withName("default").get() != null);
            laptop.apply(Manifests.plainPod("kind")
                    + "      resources: {requests: {cpu: %dm}}"
                            .formatted(CpuRequests.freeMillicores(kubernetes) - room));
            laptop.kubectl("wait", "--for=condition=Ready", "pod/kind", Namespace.TIMEOUT_OPTION);

            laptop.apply(MissionIT.clusterOfTheReadme()).awaitReady("demo", 3);
            laptop.apply(sample("deployment.yaml"));
            laptop.awaitMembers("payments", 5);
            laptop.kubectl("scale", "gmc/demo", "--replicas=5");
            laptop.awaitReady("demo", 5);

            // gm kube install prints the sample instead of the README's cluster
            String cpu = "jsonpath={.spec.resources.requests.cpu}";
            assertThat(kubernetes.feedKubectl(
                            sample("cluster.yaml"), "create", "--dry-run=client", "-o", cpu, "-f", "-"))
                    .isEqualTo(laptop.kubectl("get", "gmc/demo", "-o", cpu));
        }
    }

    private void assertAccepted(String objects) {
        String said = Kubernetes.get()
                .feedKubectl(
                        objects, "-n", namespace.name(), "apply", "--dry-run=server", "--validate=strict", "-f", "-");

        assertThat(said.lines()).isNotEmpty().allMatch(line -> line.endsWith("(server dry run)"));
    }

    @Test
    void theGroupsOfTheSamplesFormAndServicesFollowOne() throws IOException {
        namespace.apply(sample("cluster.yaml"));
        namespace.awaitReady("demo", 3);
        namespace.apply(sample("service-of-a-group.yaml"));
        namespace.apply(sample("deployment.yaml"));
        namespace.apply(sample("statefulset.yaml"));

        namespace.awaitMembers("payments", 5);
        namespace.awaitMembers("storage", 3);
        namespace.await("the Service has the members", () -> endpoints("payments") == 5);
        String first = leader();
        namespace.await("the leader's Service has the leader", () -> leaderServiceHas(first));
        namespace.kubectl("delete", "pod", first, "--grace-period=1");
        namespace.await("it has the next one", () -> !leader().equals(first) && leaderServiceHas(leader()));
        namespace.kubectl("rollout", "status", "statefulset/store", Namespace.TIMEOUT_OPTION);
        dnsHasTheMembersOfAHeadlessService();
        podsDivideShardsThroughARollOut();
    }

    private void podsDivideShardsThroughARollOut() throws IOException {
        String shards = sample("shards.yaml");
        namespace.apply(shards.substring(0, shards.indexOf("---")));
        namespace.apply("{apiVersion: groupmembership.io/v1alpha1, kind: Group, metadata: {name: crawlers},"
                + " spec: {clusterRef: {name: demo}, shards: {count: 64}}}");
        namespace.awaitCondition("crawlers", "ShardsOwned", "^False.*NoTakers");
        namespace.apply(shards);
        awaitEvenShards();
        assertThat(namespace.kubectl("get", "gmg", "crawlers")).contains("SHARDS", "64/64");

        String probe =
                "\n          readinessProbe: {periodSeconds: 1, exec: {command: [test, '!', -e, /dev/shm/unready]}}";
        namespace.apply(shards.replace("trap exit TERM", "trap '' TERM")
                .replace("APPLICATION_IMAGE", "APPLICATION_IMAGE" + probe));
        namespace.kubectl("rollout", "status", "deployment/crawler", Namespace.TIMEOUT_OPTION);
        awaitEvenShards();
        aPodHasNoShardsWhileItIsNotReady();
        aTerminatingPodLosesItsShardsWhileItStillAsks();
    }

    private void aPodHasNoShardsWhileItIsNotReady() {
        String pod = namespace.pods("app", "crawler").getFirst().getMetadata().getName();

        namespace.kubectl("exec", pod, "-c", "app", "--", "touch", "/dev/shm/unready");
        awaitNoShards(pod);

        namespace.kubectl("exec", pod, "-c", "app", "--", "rm", "/dev/shm/unready");
        awaitEvenShards();
    }

    private void aTerminatingPodLosesItsShardsWhileItStillAsks() {
        String pod = namespace.pods("app", "crawler").getFirst().getMetadata().getName();

        // the shards stay, and only the nodes know of them
        namespace.kubectl("patch", "gmg", "crawlers", "--type=merge", "-p", "{\"spec\":{\"shards\":null}}");
        namespace.kubectl("delete", "pod", pod, "--grace-period=600", "--wait=false");

        awaitNoShards(pod);
        namespace.awaitMembers("crawlers", 4);
        namespace.kubectl("delete", "deployment/crawler");
        namespace.kubectl("delete", "pods", "-l", "app=crawler", "--grace-period=1", "--wait=false");
    }

    private void awaitNoShards(String pod) {
        namespace.await(
                "it has no shards",
                () -> namespace
                        .kubectl("logs", pod, "-c", "app", "--tail", "1")
                        .strip()
                        .equals("my shards:"));
    }

    private void awaitEvenShards() {
        namespace.awaitMembers("crawlers", 3);
        namespace.await("each pod has its third", () -> {
            // a pod of the old revision may disappear after kubectl has listed it
            List<List<String>> shares = namespace
                    .kubectl("logs", "-l", "app=crawler", "-c", "app", "--tail", "1", "--ignore-errors")
                    .lines()
                    .map(line -> List.of(line.replace("my shards: ", "").split(" ", -1)))
                    .toList();
            return shares.stream().map(List::size).sorted().toList().equals(List.of(21, 21, 22))
                    && shares.stream().flatMap(List::stream).distinct().count() == 64;
        });
        namespace.awaitCondition("crawlers", "ShardsOwned", "^True");
    }

    private void dnsHasTheMembersOfAHeadlessService() {
        namespace.apply("""
                apiVersion: v1
                kind: Service
                metadata: {name: storage-members}
                spec:
                  clusterIP: None
                  ports: [{name: http, port: 8080}]
                ---
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: storage}
                spec: {clusterRef: {name: demo}, service: storage-members}
                """);

        Set<String> members = namespace.pods("groupmembership.io/group", "storage").stream()
                .map(pod -> pod.getStatus().getPodIP())
                .collect(Collectors.toSet());
        assertThat(members).hasSize(3);
        namespace.await(
                "DNS answers with the members", () -> lookUp("storage-members").equals(members));
    }

    /** The IPv4 addresses that a pod is told for a Service. */
    private Set<String> lookUp(String service) {
        // it fails while there is no answer, and prints the server's own address first
        String said = namespace.kubectl(
                "exec",
                "statefulset/store",
                "-c",
                "app",
                "--",
                "sh",
                "-c",
                "nslookup " + service + "." + namespace.name() + ".svc.cluster.local || true");
        return ADDRESS.matcher(said.substring(Math.max(0, said.indexOf("Name:"))))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private String leader() {
        return namespace.kubectl("get", "gmg", "payments", "-o", "jsonpath={.status.leader}");
    }

    private boolean leaderServiceHas(String pod) {
        return namespace.endpoints("payments-leader").equals(Set.of(pod));
    }

    private static String sample(String file) throws IOException {
        return Files.readString(SAMPLES.resolve(file)).replace("image: busybox:1", "image: APPLICATION_IMAGE");
    }

    private long endpoints(String service) {
        return namespace
                .client()
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace(namespace.name())
                .withLabel("kubernetes.io/service-name", service)
                .list()
                .getItems()
                .stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .flatMap((Endpoint endpoint) -> endpoint.getAddresses().stream())
                .distinct()
                .count();
    }
}
