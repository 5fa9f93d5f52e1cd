package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Event;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The README's steps on Kubernetes, with its own manifests. It uses no tool that K3s's own image lacks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Needs({"docker-or-cluster", "apt", "musl-or-image", "go-or-image"})
class MissionIT {
    private static final int SAMPLE_PODS = 5;
    private static final int ADDED_PODS = 4;
    private static final int JOBS = 4;

    private final Namespace namespace = new Namespace("mission");

    @BeforeAll
    void aClusterAndTheSampleDeployment() throws IOException {
        namespace.apply(clusterOfTheReadme());
        namespace.awaitReady("demo", 3);
        Path sample = Kubernetes.HOME.resolve(findInReadme("kubectl apply -f (\\S+\\.yaml)"));
        namespace.apply(Files.readString(sample).replace("image: busybox:1", "image: APPLICATION_IMAGE"));
        namespace.awaitMembers("payments", SAMPLE_PODS);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    @Order(1)
    void labelledPodsJoinAndNobodyIsFencedWhileTheClusterScalesUpAndDownAndUpAgain() {
        assertThat(namespace.kubectl("get", "groups")).containsPattern("payments +5 ");
        JsonNode before = namespace.view("demo", "payments");

        scaleCluster(5);
        List<String> pvcs = pvcUids();
        List<String> firstPeers = peerIds();
        namespace.containers("demo-[34]", "node").mayExit(5, "a node exits after its removal, and after its reset");
        scaleCluster(3);
        assertThat(pvcUids()).as("the retained PVCs").hasSize(5).isEqualTo(pvcs);
        List<String> remainingPeers = peerIds();
        scaleCluster(5);

        assertThat(pvcUids()).isEqualTo(pvcs);
        assertThat(peerIds())
                .filteredOn(firstPeers::contains)
                .as("the two returning nodes are new peers")
                .containsExactlyInAnyOrderElementsOf(remainingPeers);
        namespace.await("events report both resets", () -> {
            String events = namespace.kubectl("get", "events", "--field-selector=reason=Reset");
            return events.contains("demo-3") && events.contains("demo-4");
        });

        // a member that has lost its monitors would still have its old lease for a while
        Set<String> members = Set.copyOf(before.required("members").findValuesAsText("memberId"));
        awaitRenewedLeases(members);
        JsonNode after = namespace.view("demo", "payments");
        assertThat(after.findValues("incarnation")).hasSize(5).isEqualTo(before.findValues("incarnation"));
        assertThat(after.required("leader")).isEqualTo(before.get("leader"));
        assertThat(members)
                .hasSize(5)
                .allSatisfy(pod -> assertThat(namespace.kubectl("logs", pod, "-c", "groupmembership"))
                        .contains("member mission/payments/" + pod)
                        .doesNotContain("fenced"));
    }

    /** A sidecar that starts alone is at its fastest, and can be ahead of what the kubelet has reported. */
    @Test
    @Order(2)
    void podsThatAreAddedOneAtATimeJoinWithoutAWarning() {
        for (int pods = SAMPLE_PODS + 1; pods <= SAMPLE_PODS + ADDED_PODS; pods++) {
            namespace.kubectl("scale", "deployment/shop", "--replicas=" + pods);
            namespace.kubectl("rollout", "status", "deployment/shop", Namespace.TIMEOUT_OPTION);
            namespace.awaitMembers("payments", pods);
        }

        assertThat(warningsAbout("shop")).isEmpty();
    }

    @Test
    @Order(3)
    void jobsThatRunOneAfterAnotherCompleteWithoutAWarning() {
        for (int i = 1; i <= JOBS; i++) {
            assertThat(MemberJob.run(namespace, "report-" + i)).contains("Complete");
        }

        assertThat(warningsAbout("report")).isEmpty();
    }

    /** Returns the Warning events about a workload and its pods. */
    private List<String> warningsAbout(String workload) {
        List<Event> events = namespace.client().v1().events().inNamespace(namespace.name()).list().getItems().stream()
                .filter(event -> event.getInvolvedObject().getName().startsWith(workload))
                .toList();
        assertThat(events).as("the events of %s", workload).isNotEmpty();
        return events.stream()
                .filter(event -> event.getType().equals("Warning"))
                .map(event -> event.getInvolvedObject().getName() + " " + event.getReason() + ": " + event.getMessage())
                .toList();
    }

    static String clusterOfTheReadme() throws IOException {
        return findInReadme("(?s)kubectl apply -f - <<EOF\n(.*?)\nEOF");
    }

    private static String findInReadme(String pattern) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(Kubernetes.HOME.resolve("README.md")));
        assertThat(matcher.find()).as("README.md contains %s", pattern).isTrue();
        return matcher.group(1);
    }

    /** Leaves out the PVCs that are being deleted. */
    private List<String> pvcUids() {
        return namespace.client().persistentVolumeClaims().inNamespace(namespace.name()).list().getItems().stream()
                .filter(pvc -> !pvc.isMarkedForDeletion())
                .map(pvc -> pvc.getMetadata().getUid())
                .sorted()
                .toList();
    }

    private List<String> peerIds() {
        return namespace.get("demo", "/v1/raft").required("peers").findValuesAsText("peerId");
    }

    private void scaleCluster(int nodes) {
        namespace.kubectl("scale", "gmc/demo", "--replicas=" + nodes);
        namespace.awaitReady("demo", nodes);
        namespace.await(
                "exactly " + nodes + " nodes run",
                () -> namespace
                                .client()
                                .pods()
                                .inNamespace(namespace.name())
                                .withLabel("app.kubernetes.io/name", "groupmembership-node")
                                .list()
                                .getItems()
                                .size()
                        == nodes);
        namespace.assertRaftConfiguration("demo", nodes);
    }

    /** The rest of a lease only grows when it is renewed. */
    private void awaitRenewedLeases(Set<String> pods) {
        Map<String, Long> waiting = new ConcurrentHashMap<>();
        pods.forEach(pod -> waiting.put(pod, Long.MAX_VALUE));
        namespace.await("all leases are renewed", () -> {
            for (String pod : Set.copyOf(waiting.keySet())) {
                long millis = leaseRemainingMillis(pod);
                if (millis > waiting.put(pod, millis)) {
                    waiting.remove(pod);
                }
            }
            return waiting.isEmpty();
        });
    }

    private long leaseRemainingMillis(String pod) throws IOException {
        String self = namespace.kubectl("exec", pod, "-c", "app", "--", "wget", "-qO-", "127.0.0.1:7117/v1/self");
        return new ObjectMapper()
                .readTree(self)
                .required("leaseRemainingMillis")
                .asLong();
    }
}
