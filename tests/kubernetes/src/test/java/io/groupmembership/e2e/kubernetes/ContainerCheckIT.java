package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The {@link ContainerCheck} fails the tests of a class that knows nothing of it, even if their pods are gone. */
@Needs({"docker-or-cluster", "apt", "musl-or-image", "go-or-image"})
@Tag("long")
class ContainerCheckIT {
    @Test
    void onlyTheTestsWithUndeclaredIncidentsFail() {
        TestExecutionSummary summary = run(Faulty.class);

        List<TestExecutionSummary.Failure> failures = summary.getFailures();
        failures.forEach(failure -> System.out.println("As intended: " + failure.getException()));
        assertThat(failures)
                .extracting(failure -> failure.getTestIdentifier().getDisplayName())
                .containsExactly("followsACrashInBeforeAll()", "declaresOnlyTheExit()");
        assertThat(summary.getTestsSucceededCount()).isOne();
        assertThat(failures.getFirst().getException())
                .hasMessageContainingAll(
                        "container main of pod container-check/sidecar exited with code 2", "gm join: ", "--mistyped");
        assertThat(failures.getLast().getException())
                .hasMessageContainingAll(
                        "container main of pod container-check/cli-2 logged an error", "error: ", "--mistyped")
                .hasMessageNotContaining("exited with");
    }

    private static TestExecutionSummary run(Class<?> tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        // The usual listeners already time and isolate this class.
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(tests))
                                .build(),
                        listener);
        return listener.getSummary();
    }

    /** Starts our programs with a wrong option, and asserts nothing. Only the test above runs this class. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class Faulty {
        private static final String REASON = "the test gives it a wrong option";

        private final Namespace namespace = new Namespace("container-check");

        @BeforeAll
        void aSidecarCrashes() {
            runAndDelete("sidecar", "sidecar", "Always", "restartCount");
        }

        @AfterAll
        void close() {
            namespace.close();
        }

        @Test
        @Order(1)
        void followsACrashInBeforeAll() {}

        @Test
        @Order(2)
        void declaresTheExitAndTheError() {
            namespace.containers("cli-.", "main").mayExit(2, REASON).mayLog("--mistyped", REASON);
            runAndDelete("cli-1", "cli", "Never", "state.terminated.exitCode");
        }

        @Test
        @Order(3)
        void declaresOnlyTheExit() {
            namespace.containers("cli-.", "main").mayExit(2, REASON).mayLog("another error", REASON);
            runAndDelete("cli-2", "cli", "Never", "state.terminated.exitCode");
        }

        /** Deletes the pod as soon as a field of its container's status is positive. */
        private void runAndDelete(String pod, String image, String restartPolicy, String field) {
            String operator = SystemDeployment.operator()
                    .pods()
                    .getFirst()
                    .getSpec()
                    .getContainers()
                    .getFirst()
                    .getImage();
            namespace.await(
                    "pods can be created",
                    () -> namespace.kubectl("get", "serviceaccounts").contains("default"));
            namespace.apply("""
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: %s}
                    spec:
                      restartPolicy: %s
                      containers: [{name: main, image: "%s", imagePullPolicy: Never, args: [--mistyped]}]
                    """.formatted(pod, restartPolicy, operator.replace("operator:", image + ":")));
            namespace.await(
                    "it has failed",
                    () -> namespace
                            .kubectl("get", "pod", pod, "-o", "jsonpath={.status.containerStatuses[0]." + field + "}")
                            .matches("[1-9].*"));
            namespace.kubectl("delete", "pod", pod, Namespace.TIMEOUT_OPTION);
        }
    }
}
