package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.e2e.kubernetes.PodTimer.Times;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the label adds to the start and the end of a pod, with this build's sidecar and with that of 0.6.0. It prints
 * figures, so it needs a machine that does nothing else: {@code ./gm soak starts}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class PodStartSoak {
    private static final String RELEASED = "groupmembership/sidecar:0.6.0";
    private static final int ROUNDS = Integer.getInteger("gm.rounds", 5);
    private static final int PODS = 50;
    private static final int ENDING_AT_ONCE = 5;
    private static final int JOBS = 20;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("starts");
    private final Map<String, Pod> variants = new LinkedHashMap<>();
    private PodTimer timer;

    @BeforeAll
    void aClusterAndThePodsToCompare() throws IOException, InterruptedException {
        kubernetes.load(Path.of(System.getProperty("gm.released.bbe56507"), "deploy/target/images/sidecar.tar"));
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
        timer = new PodTimer(namespace, "demo", "payments");
        variants.put("no label", timer.pod(false));
        Pod released = useSidecar(RELEASED);
        released.getMetadata().setName("released");
        variants.put("0.6.0", released);
        variants.put("this build", useSidecar(""));
        variants.put("without waiting", timer.pod(true, "groupmembership.io/wait-for-sidecar: 'false'"));
    }

    @AfterAll
    void close() {
        timer.close();
        namespace.close();
    }

    /** This comes first, because it also warms up the GM nodes. The fixture fails it if a sidecar restarts. */
    @ParameterizedTest
    @ValueSource(strings = {"", RELEASED})
    @Order(1)
    void podsAndJobsStartOneAfterAnother(String image) {
        useSidecar(image);
        namespace.apply(Manifests.deployment("shop", "shop", 0));
        for (int pods = 1; pods <= PODS; pods++) {
            namespace.kubectl("scale", "deployment/shop", "--replicas=" + pods);
            namespace.awaitMembers("shop", pods);
        }
        // on two cores, the operator has lost its Lease while all these pods ended at once
        for (int pods = PODS - ENDING_AT_ONCE; pods > 0; pods -= ENDING_AT_ONCE) {
            namespace.kubectl("scale", "deployment/shop", "--replicas=" + pods);
            namespace.awaitMembers("shop", pods);
        }
        namespace.kubectl("delete", "deployment/shop", "--cascade=foreground");
        for (int i = 1; i <= JOBS; i++) {
            assertThat(MemberJob.run(namespace, "report-" + i)).contains("Complete");
        }
        namespace.kubectl("delete", "jobs", "--all", "--cascade=foreground");
    }

    @Test
    @Order(2)
    void whatTheLabelCostsOnAQuietMachine() throws InterruptedException {
        System.out.println(
                "| median seconds | | application starts | ready | member | gone | gone, if deleted early |");
        compare("one pod", 1);
        compare("eight at once", 8);
    }

    /** On two cores, a larger request would leave no room for the pods beside three GM nodes. */
    @Test
    @Order(3)
    void whatTheLabelCostsOnABusyMachine() throws InterruptedException {
        int cores = Runtime.getRuntime().availableProcessors();
        namespace.apply(Manifests.plainPod("busy")
                .replace(
                        "command: [sleep, \"3600\"]",
                        "command: [sh, -c, 'for _ in $(seq " + cores + "); do yes >/dev/null & done; wait']\n"
                                + "      resources: {requests: {cpu: " + cores * 400 + "m}}"));
        namespace.kubectl("wait", "--for=condition=Ready", "pod/busy", Namespace.TIMEOUT_OPTION);
        compare("on a busy machine", 1);
    }

    private void compare(String situation, int pods) throws InterruptedException {
        Map<String, List<Times>> times = new LinkedHashMap<>();
        Map<String, List<Double>> earlyEnds = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, Pod> variant : variants.entrySet()) {
                // the kubelet looks at its containers once a second, so each round starts at another part of that
                // second
                Thread.sleep(1_000L * round / ROUNDS);
                times.computeIfAbsent(variant.getKey(), _ -> new ArrayList<>())
                        .addAll(timer.startAndDelete(variant.getValue(), pods));
                earlyEnds
                        .computeIfAbsent(variant.getKey(), _ -> new ArrayList<>())
                        .addAll(timer.deleteAfter(Duration.ofMillis(300 + 400L * round), variant.getValue(), pods));
            }
        }
        times.forEach((variant, all) -> System.out.println(Stream.of(
                        median(all, Times::started),
                        median(all, Times::ready),
                        median(all, Times::member),
                        median(all, Times::gone),
                        median(earlyEnds.getOrDefault(variant, List.of()), seconds -> seconds))
                .map(seconds -> seconds.isNaN() ? "" : String.format(Locale.ROOT, "%.1f", seconds))
                .collect(Collectors.joining(" | ", "| " + situation + " | " + variant + " | ", " |"))));
        earlyEnds.forEach((variant, all) -> System.out.printf(
                Locale.ROOT,
                "%s, %s: an early deletion took %.1f s at most%n",
                situation,
                variant,
                all.stream().mapToDouble(seconds -> seconds).max().orElseThrow()));
    }

    private static <T> double median(List<T> all, ToDoubleFunction<T> seconds) {
        return all.stream().mapToDouble(seconds).sorted().toArray()[all.size() / 2];
    }

    /**
     * Returns a pod as the webhook makes it from now on.
     *
     * @param image empty for this build's
     */
    private Pod useSidecar(String image) {
        String value = image.isEmpty() ? "null" : "\"" + image + "\"";
        namespace.kubectl(
                "patch", "gmc/demo", "--type=merge", "-p", "{\"spec\":{\"sidecar\":{\"image\":" + value + "}}}");
        namespace.awaitReady("demo", 3);
        namespace.await(
                "the webhook uses that image",
                () -> timer.pod(true)
                                .getSpec()
                                .getInitContainers()
                                .getFirst()
                                .getImage()
                                .equals(RELEASED)
                        != image.isEmpty());
        return timer.pod(true);
    }
}
