package io.groupmembership.operator.injection.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ListMetaBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetListBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The API server lists ReplicaSets that stay refused, and records the patches. AvailabilityIT has a real one. */
class ReplicaSetRetriesTest {
    private static final String UNREACHABLE =
            "Internal error occurred: failed calling webhook \"%s.groupmembership.io\"";
    private static final String DENIED = "admission webhook \"inject.groupmembership.io\" denied the request";

    private final ReplicaSetListBuilder replicaSets = new ReplicaSetListBuilder()
            .withMetadata(new ListMetaBuilder().withResourceVersion("7").build());
    private final List<String> patches = new CopyOnWriteArrayList<>();
    private final List<String> probes = new CopyOnWriteArrayList<>();
    private final GroupMembershipCluster cluster =
            GroupMembershipCluster.of("platform", "demo", GroupMembershipClusterSpec.EMPTY);
    private final Map<String, String> labels = new HashMap<>();
    private final KubernetesMockServer server =
            new KubernetesMockServer(new Context(), new MockWebServer(), new HashMap<>(), new Api(), false);
    private volatile Optional<String> probeFailure = Optional.empty();
    private volatile boolean mayPatch = true;
    private Instant now = Instant.EPOCH;
    private KubernetesClient client;
    private ReplicaSetRetries retries;

    @BeforeEach
    void connect() {
        server.init();
        client = server.createClient();
        retries = new ReplicaSetRetries(client, WatchedNamespaces.ALL, () -> now);
    }

    @AfterEach
    void close() {
        retries.close();
        client.close();
        server.destroy();
    }

    @Test
    void onlyAConditionThatNamesOurWebhookIsRemoved() {
        start(List.of(
                "exceeded quota", UNREACHABLE.formatted("inject"), "failed calling webhook \"inject.example.org\""));

        assertThat(sweep(1)).isEqualTo(1);
        assertThat(patches.getFirst())
                .contains(
                        "/namespaces/shop/replicasets/app-1/status",
                        "\"/metadata/resourceVersion\", \"value\": \"7\"",
                        "/status/conditions/1");
        assertThat(probes).containsExactly("/api/v1/namespaces/platform/services?dryRun=All");
    }

    @Test
    void nothingIsSentWhileNobodyIsRefused() {
        start(List.of("exceeded quota"));

        assertThat(sweep(3)).isZero();
        assertThat(probes).isEmpty();
    }

    @Test
    void nothingIsWrittenUntilAClusterExistsAndTheWebhookAnswers() {
        start(List.of(DENIED));
        retries.sweep(List.of(), _ -> labels);
        probeFailure = Optional.of(UNREACHABLE.formatted("services"));
        sweep(20);
        assertThat(patches).isEmpty();

        probeFailure = Optional.of("exceeded quota");
        assertThat(sweep(1)).isEqualTo(1);
    }

    @Test
    void theDelayGrowsUntilAClusterOrTheNamespaceChanges() {
        start(List.of(DENIED));
        assertThat(sweep(127)).isEqualTo(7);
        assertThat(sweep(600)).isEqualTo(5);

        labels.put("trusted", "true");
        assertThat(sweep(20)).isEqualTo(4);
        cluster.getMetadata().setGeneration(2L);
        assertThat(sweep(1)).isEqualTo(1);
    }

    @Test
    void theDelayStaysShortIfTheWebhookCouldNotDecide() {
        start(List.of(UNREACHABLE.formatted("inject"), DENIED + ": try again"));
        sweep(100);

        assertThat(sweep(8)).isEqualTo(2);
    }

    @Test
    void manyReplicaSetsTakeTurnsEvenIfTheirPatchesAreForbidden() {
        mayPatch = false;
        start(Collections.nCopies(40, DENIED));

        assertThat(sweep(1)).isEqualTo(10);
        sweep(3);
        assertThat(patches).hasSize(40).doesNotHaveDuplicates();
    }

    private void start(List<String> failures) {
        for (int i = 0; i < failures.size(); i++) {
            replicaSets.addToItems(
                    client.getKubernetesSerialization().unmarshal("""
                    metadata: {namespace: shop, name: app-%d, resourceVersion: "7"}
                    spec: {replicas: 2}
                    status: {replicas: 1, conditions: [{type: Other}, {type: ReplicaFailure, message: '%s'}]}
                    """.formatted(i, failures.get(i)), ReplicaSet.class));
        }
        assertThat(retries.start()).succeedsWithin(Duration.ofMinutes(1));
    }

    /** Returns the number of patches in this time. */
    private int sweep(int seconds) {
        int before = patches.size();
        for (int i = 0; i < seconds; i++) {
            retries.sweep(List.of(cluster), _ -> labels);
            now = now.plusSeconds(1);
        }
        return patches.size() - before;
    }

    private final class Api extends KubernetesCrudDispatcher {
        @Override
        public MockResponse handleGet(String path) {
            return path.contains("watch=true") ? super.handleGet(path) : answer(200, replicaSets.build());
        }

        @Override
        public MockResponse handleCreate(RecordedRequest request) {
            probes.add(request.getPath());
            return probeFailure.map(Api::refusal).orElseGet(() -> answer(201, Map.of()));
        }

        @Override
        public MockResponse handlePatch(RecordedRequest request) {
            patches.add(request.getPath() + " " + request.getUtf8Body());
            return mayPatch ? answer(200, Map.of()) : refusal("forbidden");
        }

        private static MockResponse refusal(String message) {
            return answer(
                    403, new StatusBuilder().withCode(403).withMessage(message).build());
        }

        private static MockResponse answer(int code, Object body) {
            return new MockResponse().setResponseCode(code).setBody(Serialization.asJson(body));
        }
    }
}
