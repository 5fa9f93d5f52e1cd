package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.ObservedPod.RestartPolicy;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PodParserTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:01:00Z");

    private static final String POD = """
            metadata:
              name: shop-0
              uid: 6a0f7f0e
              creationTimestamp: "2026-11-22T10:00:00Z"
              labels: {groupmembership.io/group: payments}
              annotations: {groupmembership.io/injected: sidecar:1}
            spec:
              restartPolicy: Always
              initContainers:
                - {name: groupmembership, restartPolicy: Always, startupProbe: {httpGet: {path: /healthz, port: 7118}}}
                - {name: migrate}
              containers: [{name: app}, {name: logs}]
            status:
              initContainerStatuses: [{name: groupmembership, started: true, state: {running: {}}}]
              containerStatuses:
                - {name: logs, containerID: "containerd://bb", state: {running: {}}}
                - name: app
                  containerID: containerd://a2
                  state: {running: {startedAt: "2026-11-22T10:05:01Z"}}
                  lastState:
                    terminated: {containerID: "containerd://a1", reason: OOMKilled, exitCode: 137, finishedAt: "2026-11-22T10:05:00Z"}
            """;

    private static final long ENDED = Instant.parse("2026-11-22T10:05:00Z").getEpochSecond();

    private static ObservedPod read(String yaml) throws IOException {
        return PodParser.read(new YAMLMapper().readTree(yaml), NOW);
    }

    @Test
    void theMemberIsTheFirstContainer() throws IOException {
        assertThat(read(POD))
                .isEqualTo(new ObservedPod(
                        "6a0f7f0e",
                        Optional.of("payments"),
                        true,
                        OptionalLong.empty(),
                        RestartPolicy.ALWAYS,
                        List.of(new ObservedPod.Container(
                                "app",
                                Optional.of("containerd://a2"),
                                "",
                                List.of(new ObservedPod.Termination("containerd://a1", "OOMKilled", 137, ENDED)))),
                        false,
                        ENDED,
                        List.of()));
    }

    @Test
    void anAnnotationNamesOthers() throws IOException {
        String both = POD.replace("sidecar:1}", "sidecar:1, groupmembership.io/containers: \"logs,app\"}");
        String usual = POD.replace("sidecar:1}", "sidecar:1, kubectl.kubernetes.io/default-container: logs}");

        assertThat(read(both).containers())
                .extracting(ObservedPod.Container::name)
                .containsExactly("logs", "app");
        assertThat(read(usual).containers())
                .extracting(ObservedPod.Container::name)
                .containsExactly("logs");
    }

    @Test
    void anAnnotationAsksForTheLeadOnlyWhileThePodIsReady() throws IOException {
        assertThat(read(POD.replace("sidecar:1}", "sidecar:1, groupmembership.io/lead: ready}"))
                        .leadsWhenReady())
                .isTrue();
        assertThat(read(POD.replace("sidecar:1}", "sidecar:1, groupmembership.io/lead: always}"))
                        .leadsWhenReady())
                .isFalse();
    }

    @Test
    void aContainerThatWaitsSaysWhatFor() throws IOException {
        String waiting = POD.replace(
                "state: {running: {startedAt: \"2026-11-22T10:05:01Z\"}}", "state: {waiting: {reason: ErrImagePull}}");

        ObservedPod.Container app = read(waiting).containers().getFirst();
        assertThat(app.runningId()).isEmpty();
        assertThat(app.waitingReason()).isEqualTo("ErrImagePull");
    }

    @Test
    void aPodWithMissingFieldsIsReadAsEmpty() throws IOException {
        ObservedPod pod = PodParser.read(new JsonMapper().readTree("{\"metadata\":7,\"spec\":null}"), NOW);

        assertThat(pod.injected()).isFalse();
        assertThat(pod.containers()).isEmpty();
        assertThat(pod.group()).isEmpty();
    }

    @Test
    void theGracePeriodIsMeasuredByTheClockThatWasGiven() throws IOException {
        assertThat(read("metadata: {deletionTimestamp: '2026-01-01T00:01:07Z'}").graceLeftSeconds())
                .hasValue(7);
        assertThat(read("metadata: {deletionTimestamp: '2026-01-01T00:00:58Z'}").graceLeftSeconds())
                .hasValue(-2);
    }

    @Test
    void aContainersOwnRestartPolicyOverridesThePods() throws IOException {
        String own = POD.replace("{name: app}", "{name: app, restartPolicy: Never}");
        String rule = "{name: logs, restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers}]}";

        assertThat(read(own).restart()).isEqualTo(RestartPolicy.NEVER);
        assertThat(read(own.replace("{name: logs}", rule)).restart()).isEqualTo(RestartPolicy.BY_RULES);
    }

    @Test
    void aPodOnTheHostsNetworkHasNoAddressOfItsOwn() throws IOException {
        String status = "status: {podIPs: [{ip: 10.0.0.7}]}";

        assertThat(read(status).addresses()).containsExactly("10.0.0.7");
        assertThat(read(status + "\nspec: {hostNetwork: true}").addresses()).isEmpty();
    }
}
