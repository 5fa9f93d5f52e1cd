package io.groupmembership.crds;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.testing.ReferencePage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReferenceTest {
    @Test
    void theReferenceHasEveryDescribedField() throws IOException {
        ReferencePage page = new ReferencePage("Custom resources", """
                The fields of `%s`, as `kubectl explain` shows them. See also
                [what a change of a cluster does](../kubernetes-cluster.md#changing-a-running-cluster), and
                [how to read a Group](../groups.md#with-kubectl).
                """.formatted(ApiGroup.API_VERSION));

        describe(CrdYaml.cluster(), page);
        describe(CrdYaml.group(), page);

        page.check(Path.of("../docs/reference/resources.md"));
    }

    private static void describe(CrdYaml resource, ReferencePage page) {
        JsonNode names = resource.crd().at("/spec/names");
        page.heading(names.path("kind").asText());
        page.paragraph(ReferencePage.escaped(resource.root().path("description").asText()) + " Short name: `"
                + names.at("/shortNames/0").asText() + "`.");
        page.table("field", "type", "meaning");
        for (CrdYaml.Place place : resource.places()) {
            JsonNode schema = place.schema();
            // the fields of an affinity are Kubernetes' own
            if (!place.path().isEmpty() && !place.path().contains(".affinity.") && schema.has("description")) {
                page.row("`" + place.path().substring(1) + "`", type(schema), meaning(schema));
            }
        }
    }

    private static String type(JsonNode schema) {
        if (schema.has("enum")) {
            return schema.path("enum")
                    .valueStream()
                    .map(value -> "`" + value.asText() + "`")
                    .collect(Collectors.joining(", "));
        }
        return schema.has("items")
                ? "list of " + type(schema.path("items"))
                : schema.path("type").asText("integer or string");
    }

    private static String meaning(JsonNode schema) {
        JsonNode preset = schema.path("default");
        return schema.path("description").asText()
                + (preset.isValueNode() ? " Default: `" + preset.asText() + "`." : "");
    }
}
