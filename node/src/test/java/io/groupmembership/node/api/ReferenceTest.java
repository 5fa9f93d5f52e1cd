package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.testing.ReferencePage;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class ReferenceTest {
    @Test
    void theReferenceHasEverySetting() throws IOException {
        ReferencePage page = new ReferencePage("Settings of a node", """
                Set each one as a variable, or as a property: `GM_DATA_DIR` is also `-Dgm.data-dir`.
                [Operating nodes](../operations.md#settings-of-a-node) says where.
                """);

        page.settings(Path.of("src/main/java/io/groupmembership/node/NodeSettings.java"));

        page.check(Path.of("../docs/reference/node-settings.md"));
    }

    @Test
    void theReferenceHasEveryOperation() throws IOException {
        ReferencePage page = new ReferencePage("HTTP operations", """
                From the OpenAPI document, which every node serves at `/q/openapi`. That also has the bodies of requests
                and responses. [The HTTP API](../api.md) has examples and rules. In a path, `…` stands for
                `/v1/namespaces/{namespace}`.
                """);
        JsonNode api = new ObjectMapper()
                .readTree(given().get("/q/openapi?format=json").asByteArray());

        sorted(api.path("paths"))
                .forEach(path -> sorted(path.getValue())
                        .filter(method -> method.getValue().has("operationId"))
                        .forEach(method -> {
                            page.heading(method.getKey().toUpperCase(Locale.ROOT) + " "
                                    + path.getKey().replace("/v1/namespaces/{namespace}/", "…/"));
                            describe(method.getValue(), page);
                        }));

        page.check(Path.of("../docs/reference/http.md"));
    }

    private static void describe(JsonNode operation, ReferencePage page) {
        page.paragraph(ReferencePage.escaped("%s. %s"
                .formatted(
                        operation.path("summary").asText(),
                        operation.path("description").asText())));
        List<JsonNode> parameters = operation
                .path("parameters")
                .valueStream()
                .filter(parameter -> parameter.path("in").asText().equals("query"))
                .toList();
        if (!parameters.isEmpty()) {
            page.table("parameter", "meaning");
            parameters.forEach(parameter -> page.row(
                    "`" + parameter.path("name").asText() + "`",
                    parameter.path("description").asText()));
        }
    }

    private static Stream<Map.Entry<String, JsonNode>> sorted(JsonNode object) {
        return object.propertyStream().sorted(Map.Entry.comparingByKey());
    }
}
