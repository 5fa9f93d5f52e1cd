package io.groupmembership.operator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.evidence.ReadinessReporter;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.WatchServer;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodInformer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains and labels end when they should, even if each step happens while no operator runs. */
@Tag("slow")
final class OperatorRestartTest {
    private static final String DRAINED_BY = "groupmembership.io/drained-by";

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();
    private final PodResource pod = kubernetes.pods().inNamespace("shop").withName("a");
    private @Nullable Workers running;
    private boolean restarts = true;

    // the member as the nodes know it; like a sidecar, it keeps its drain when it joins again
    private boolean isMember = true;
    private long incarnation = 1;
    private boolean drained;
    private boolean ready = true;

    /** All that one operator has in memory, and its connection to a node. */
    private final class Workers {
        final WatchServer node = new WatchServer();
        final HttpClient http = HttpClient.newHttpClient();
        final PodInformer pods = new PodInformer(kubernetes, WatchedNamespaces.ALL);
        final ObjectCache cache = new ObjectCache(kubernetes, WatchedNamespaces.ALL, pods);
        final GroupMirror mirror = new GroupMirror(
                GroupMembershipCluster.of("shop", "gm", GroupMembershipClusterSpec.EMPTY),
                () -> List.of(node.url()),
                http,
                cache,
                kubernetes,
                new EventWriter(kubernetes, "test", InstantSource.system()),
                new SimpleMeterRegistry(),
                InstantSource.system());
        final ReadinessReporter readiness = new ReadinessReporter(pods, mirror, () -> List.of(node.url()), http);
        int view;

        Workers() throws IOException {
            pods.start();
            cache.start();
            mirror.start();
            readiness.start();
        }

        void sendView() {
            String member = "{\"memberId\":\"a\",\"incarnation\":" + incarnation + ",\"drained\":" + drained
                    + ",\"ready\":" + ready + ",\"leadOrder\":" + (drained ? 0 : incarnation)
                    + ",\"metadata\":{\"kubernetes.io/pod-uid\":\""
                    + pod.get().getMetadata().getUid() + "\"}}";
            view++;
            node.send("event: reset\nid: " + view + "\ndata: {\"namespace\":\"shop\",\"group\":\"orders\",\"view\":"
                    + view + ",\"members\":[" + (isMember ? member : "") + "]}\n\n");
        }

        void applyAmendments() {
            while (!node.amendments().isEmpty()) {
                String amendment = node.amendments().removeFirst();
                drained = amendment.contains("drained") ? amendment.contains("\"drained\":true") : drained;
                ready = amendment.contains("ready") ? amendment.contains("\"ready\":true") : ready;
                sendView();
            }
        }

        void stop() {
            readiness.close();
            mirror.close();
            cache.close();
            pods.close();
            node.close();
            http.shutdownNow();
            applyAmendments();
        }
    }

    @AfterEach
    void stop() {
        Objects.requireNonNull(running).stop();
        server.close();
    }

    private void createPod(boolean hasCheck) {
        kubernetes
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName("shop")
                        .endMetadata()
                        .build())
                .create();
        kubernetes
                .resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName("a")
                        .addToLabels(MemberPod.GROUP_LABEL, "orders")
                        .addToAnnotations(MemberPod.INJECTED_ANNOTATION, "sidecar")
                        .addToAnnotations(MemberPod.CLUSTER_ANNOTATION, "gm")
                        .endMetadata()
                        .withNewSpec()
                        .addNewInitContainer()
                        .withName(MemberPod.SIDECAR_NAME)
                        .withRestartPolicy("Always")
                        .withEnv(hasCheck ? List.of(new EnvVar("GM_CHECK", "set", null)) : List.of())
                        .endInitContainer()
                        .endSpec()
                        .build())
                .create();
    }

    private void set(String field, String key, String value) {
        pod.patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"%s\":{\"%s\":\"%s\"}}}".formatted(field, key, value));
    }

    private void annotate(boolean drain) {
        set("annotations", MemberPod.DRAIN_ANNOTATION, Boolean.toString(drain));
    }

    private void crash() {
        isMember = false;
    }

    private void rejoin() {
        isMember = true;
        incarnation++;
        ready = true;
    }

    private Map<String, String> labels() {
        return pod.get().getMetadata().getLabels();
    }

    /** Takes a step, and waits until the operator knows of it, and the drain and its owner are as expected. */
    private void step(Runnable step, boolean isDrained, @Nullable String owner) throws IOException {
        if (restarts && running != null) {
            running.stop();
            running = null;
        }
        step.run();
        Workers workers = running == null ? new Workers() : running;
        running = workers;
        workers.sendView();
        eventually(() -> {
            assertThat(workers.cache.hasSynced() && workers.mirror.knowsAllGroups())
                    .isTrue();
            assertThat(workers.mirror.podMembers(new GroupKey("shop", "orders")))
                    .hasSize(isMember ? 1 : 0)
                    .allSatisfy((_, member) -> assertThat(member.isDrained()).isEqualTo(isDrained));
            assertThat(labels().get(DRAINED_BY)).isEqualTo(owner);
        });
    }

    private void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(20)).pollInSameThread().untilAsserted(() -> {
            Objects.requireNonNull(running).applyAmendments();
            assertion.run();
        });
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aDrainEndsWithItsAnnotation(boolean hasCheck, boolean withRestarts) throws IOException {
        restarts = withRestarts;
        createPod(hasCheck);
        step(() -> annotate(true), true, "operator");
        step(() -> annotate(false), false, null);
        assertThat(ready).isTrue();

        step(() -> annotate(true), true, "operator");
        step(this::crash, true, "operator");
        step(() -> annotate(false), true, "operator");
        step(this::rejoin, false, null);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aDrainBySomebodyElseStays(boolean hasCheck, boolean withRestarts) throws IOException {
        restarts = withRestarts;
        step(() -> createPod(hasCheck), false, null);
        step(() -> drained = true, true, "other");
        step(this::crash, true, "other");
        step(() -> annotate(true), true, "other");
        step(this::rejoin, true, "other");
        eventually(() -> assertThat(ready).isEqualTo(hasCheck));
        step(() -> annotate(false), true, "other");
        eventually(() -> assertThat(ready).isTrue());
        step(() -> annotate(true), true, "other");

        step(() -> drained = false, true, "operator");
    }

    @Test
    void aDrainBySomebodyElseStaysIfTheOperatorSeesItOnlyTogetherWithTheAnnotation() throws IOException {
        createPod(false);
        drained = true;
        step(() -> annotate(true), true, "other");
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aDrainByAnEarlierReleaseEndsWithItsAnnotation(boolean hasCheck, boolean hasCrashed) throws IOException {
        createPod(hasCheck);
        drained = true;
        ready = hasCheck;
        isMember = !hasCrashed;
        step(() -> annotate(true), true, "operator");
        step(this::crash, true, "operator");
        step(() -> annotate(false), true, "operator");
        step(this::rejoin, false, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDrainEndsWithItsTrial(boolean byEarlierRelease) throws IOException {
        createPod(true);
        drained = true;
        set("annotations", PodTrial.HOLD_ANNOTATION, "true");
        if (!byEarlierRelease) {
            set("labels", DRAINED_BY, "operator");
        }
        step(this::crash, true, "operator");
        eventually(() -> assertThat(pod.get().getMetadata().getAnnotations().get(PodTrial.HOLD_ANNOTATION))
                .isNull());
        step(this::rejoin, false, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorThatEndedBetweenTheLabelAndTheRequestIsContinued(boolean drain) throws IOException {
        createPod(true);
        set("labels", DRAINED_BY, "operator");
        step(() -> annotate(drain), drain, drain ? "operator" : null);
    }

    @Test
    void aLeaderThatLosesTheLabelOfItsGroupLosesTheOthersToo() throws IOException {
        step(() -> createPod(false), false, null);
        eventually(() -> assertThat(labels()).containsEntry(MemberPod.LEADER_LABEL, "orders"));

        step(
                () -> pod.edit(one -> one.edit()
                        .editMetadata()
                        .removeFromLabels(MemberPod.GROUP_LABEL)
                        .addToLabels(MemberPod.SERVING_LABEL, "orders")
                        .endMetadata()
                        .build()),
                false,
                null);

        eventually(() -> assertThat(labels()).doesNotContainValue("orders"));
    }
}
