package io.groupmembership.operator.injection.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fabric8.zjsonpatch.JsonPatch;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderServiceMutatorTest {
    private static final String ASKED = "labels: {groupmembership.io/leader-of: web}";

    private static JsonNode service(String metadata, String spec) throws IOException {
        return InjectionCase.YAML.readTree("{metadata: {" + metadata + "}, spec: {" + spec + "}}");
    }

    private static JsonNode admitted(JsonNode service, JsonNode before) throws AdmissionDeniedException {
        return JsonPatch.apply(LeaderServiceMutator.patch(service, before), service);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itIsNarrowedOnceAndRestoredWhenItsOwnerStopsAsking(boolean publishes) throws Exception {
        JsonNode original = service(ASKED, "selector: {app: web}, publishNotReadyAddresses: " + publishes);

        JsonNode narrowed = admitted(original, NullNode.getInstance());

        assertThat(narrowed.get("spec"))
                .isEqualTo(service(
                                "",
                                "selector: {app: web, groupmembership.io/serving: web}, publishNotReadyAddresses: true")
                        .get("spec"));
        assertThat(admitted(narrowed, narrowed)).isEqualTo(narrowed);
        JsonNode unasked = narrowed.deepCopy();
        unasked.withObject("/metadata").remove("labels");
        assertThat(admitted(unasked, narrowed).get("spec")).isEqualTo(original.get("spec"));
    }

    @Test
    void aSelectorThatItsOwnerHasWrittenStays() throws Exception {
        JsonNode own = service("", "selector: {groupmembership.io/serving: web}");

        assertThat(LeaderServiceMutator.patch(own, own)).isEmpty();
    }

    @Test
    void aMistakeIsRefusedWithItsField() {
        assertThatThrownBy(() -> admitted(service(ASKED, ""), NullNode.getInstance()))
                .hasMessageContaining("requires spec.selector");
        assertThatThrownBy(() -> admitted(
                        service("annotations: {groupmembership.io/leader-of: Web!}", "selector: {a: b}"),
                        NullNode.getInstance()))
                .hasMessageContainingAll("leader-of", "'Web!'");
    }
}
