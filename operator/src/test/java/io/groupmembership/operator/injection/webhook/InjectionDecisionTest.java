package io.groupmembership.operator.injection.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.zjsonpatch.JsonDiff;
import io.fabric8.zjsonpatch.JsonPatch;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.sidecar.InjectionPlan;
import io.groupmembership.operator.injection.webhook.InjectionDecision.AlreadyInjected;
import io.groupmembership.operator.injection.webhook.InjectionDecision.Inject;
import io.groupmembership.operator.injection.webhook.InjectionDecision.NotOurs;
import io.groupmembership.operator.injection.webhook.InjectionDecision.Refuse;
import io.groupmembership.operator.settings.DefaultImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every directory of {@code src/test/resources/injection}. What is expected lies beside what comes in: expected.yaml is
 * how the patched pod differs from that of the plainest case, which has it whole; expected-warnings.txt what its creator is told, expected-refusal.txt the reason, code and message
 * of a refusal, expected-untouched.txt why nothing happens. {@code -Dgolden.write=true} writes them anew, to be read in
 * the diff.
 */
class InjectionDecisionTest {
    private static final boolean WRITE = Boolean.getBoolean("golden.write");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> EXPECTATIONS =
            List.of("expected.yaml", "expected-warnings.txt", "expected-refusal.txt", "expected-untouched.txt");
    private static final InjectionCase PLAINEST = InjectionCase.named("a-pod-of-nothing-but-a-label");
    private static final InjectionSettings SETTINGS =
            new InjectionSettings(new DefaultImage("docker.io/groupmembership/sidecar:1"), false);

    static Stream<InjectionCase> cases() throws IOException {
        return InjectionCase.all().stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void eachDecisionMatchesTheExpectedFilesOfItsCase(InjectionCase one) throws IOException {
        switch (decide(one, one.pod())) {
            case Inject(InjectionPlan plan) -> {
                JsonNode after = patched(one.podJson(), PodMutator.patch(one.podJson(), plan));
                compare(one, "expected.yaml", after);
                compare(one, "expected-warnings.txt", String.join("\n", plan.warnings()));
                expectNothingElse(one, "expected.yaml", "expected-warnings.txt");
            }
            case Refuse(AdmissionDenial refusal) -> {
                String text = refusal.reason().word() + " " + refusal.reason().code() + "\n" + refusal.message();
                compare(one, "expected-refusal.txt", text);
                expectNothingElse(one, "expected-refusal.txt");
            }
            case InjectionDecision.Readmit(RestoredPod pod) -> {
                compare(one, "expected.yaml", patched(one.podJson(), PodMutator.patch(one.podJson(), pod)));
                compare(one, "expected-warnings.txt", String.join("\n", pod.warnings()));
                expectNothingElse(one, "expected.yaml", "expected-warnings.txt");
            }
            case InjectionDecision.RaiseCpu _ -> {
                compare(one, "expected.yaml", patched(one.podJson(), PodMutator.raiseCpu(one.podJson())));
                expectNothingElse(one, "expected.yaml");
            }
            case AlreadyInjected() -> {
                compare(one, "expected-untouched.txt", "it is injected already");
                expectNothingElse(one, "expected-untouched.txt");
            }
            case NotOurs(String why, boolean asked) -> {
                compare(one, "expected-untouched.txt", why + (asked ? "\n(its creator is warned)" : ""));
                expectNothingElse(one, "expected-untouched.txt");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aPodThatWasInjectedIsLeftAsItIs(InjectionCase one) throws IOException {
        if (decide(one, one.pod()) instanceof Inject(InjectionPlan plan)) {
            JsonNode after = patched(one.podJson(), PodMutator.patch(one.podJson(), plan));

            assertThat(decide(one, JSON.treeToValue(after, Pod.class))).isEqualTo(new AlreadyInjected());
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aMessageFitsIntoAnEvent(InjectionCase one) throws IOException {
        if (decide(one, one.pod()) instanceof Refuse(AdmissionDenial refusal)) {
            assertThat(refusal.message()).hasSizeLessThan(850).doesNotContain("\n");
        }
    }

    @Test
    void theMemberStaysTheApplicationIfALaterWebhookAddsAFirstContainer() throws IOException {
        InjectionPlan plan = ((Inject) decide(PLAINEST)).plan();
        JsonNode after = patched(PLAINEST.podJson(), PodMutator.patch(PLAINEST.podJson(), plan));
        ((ArrayNode) after.at("/spec/containers")).insertObject(0).put("name", "any-proxy");
        Pod pod = JSON.treeToValue(after, Pod.class);

        assertThat(MemberPod.memberContainers(pod)).containsExactly("app");
    }

    @Test
    void aContainerWithoutANameIsLeftForTheApiServerToRefuse() throws IOException {
        Pod pod = PLAINEST.pod();
        pod.getSpec().getContainers().getFirst().setName(null);

        assertThat(decide(PLAINEST, pod)).isInstanceOf(Inject.class);
    }

    @Test
    void kubeSystemCanBeAllowed() throws IOException {
        InjectionCase one = InjectionCase.named("untouched-kube-system");
        AdmissionLookup.Result.Known known = new AdmissionLookup.Result.Known(
                one.namespace(),
                InjectionCase.named("the-only-cluster-that-allows-the-namespace-needs-no-annotation")
                        .clusters(),
                one.known().groups(),
                one.known().addresses(),
                List.of());

        assertThat(InjectionDecision.of(
                        one.pod(), known, Set.of(), new InjectionSettings(new DefaultImage("sidecar"), true)))
                .isInstanceOfSatisfying(
                        Inject.class,
                        inject -> assertThat(inject.plan().warnings())
                                .anyMatch(warning -> warning.contains("such as DNS")));
    }

    @Test
    void thereIsACaseForEveryReasonToRefuse() throws IOException {
        List<AdmissionDenial.Reason> reasons = cases().map(InjectionDecisionTest::decide)
                .filter(Refuse.class::isInstance)
                .map(decision -> ((Refuse) decision).denial().reason())
                .distinct()
                .toList();

        assertThat(reasons).containsExactlyInAnyOrder(AdmissionDenial.Reason.values());
    }

    private static InjectionDecision decide(InjectionCase one) {
        try {
            return decide(one, one.pod());
        } catch (IOException e) {
            throw new AssertionError(one.name(), e);
        }
    }

    private static InjectionDecision decide(InjectionCase one, Pod pod) throws IOException {
        return InjectionDecision.of(pod, one.known(), one.ofPods(), SETTINGS);
    }

    private static JsonNode patched(JsonNode pod, ArrayNode patch) {
        return JsonPatch.apply(patch, pod);
    }

    private static void compare(InjectionCase one, String file, JsonNode actual) throws IOException {
        String text =
                InjectionCase.YAML.writeValueAsString(one.equals(PLAINEST) ? actual : difference(file, actual)) + "\n";
        Path path = one.expected(file);
        if (WRITE) {
            Files.writeString(path, text);
        }
        assertThat(path).hasContent(text);
    }

    private static void compare(InjectionCase one, String file, String actual) throws IOException {
        Path path = one.expected(file);
        if (actual.isEmpty()) {
            assertThat(path).doesNotExist();
            return;
        }
        if (WRITE) {
            Files.writeString(path, actual + "\n");
        }
        assertThat(path).hasContent(actual);
    }

    private static JsonNode difference(String file, JsonNode actual) throws IOException {
        // parsed again, so that equal numbers have the same type
        return JsonDiff.asJson(
                InjectionCase.YAML.readTree(PLAINEST.expected(file).toFile()), JSON.readTree(actual.toString()));
    }

    private static void expectNothingElse(InjectionCase one, String... files) {
        for (String file : EXPECTATIONS) {
            if (!List.of(files).contains(file)) {
                assertThat(one.expected(file)).doesNotExist();
            }
        }
    }
}
