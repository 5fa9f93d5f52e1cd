package io.groupmembership.node.api.openapi;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.media.Schema;

/**
 * Adds the descriptions of fields to the OpenAPI document. They are the {@code @param} tags of the records in
 * {@code protocol.api}.
 *
 * <p>{@code ./gm docs --reference} extracts them into a resource, and a test fails if that is out of date. The resource
 * is checked in, so that building a node needs neither the protocol's sources nor an annotation processor.
 */
final class FieldDescriptions {
    static final String RESOURCE = "/field-descriptions.properties";

    private FieldDescriptions() {}

    static void addTo(OpenAPI api) {
        Properties descriptions = load();
        api.getComponents().getSchemas().forEach((name, schema) -> {
            Map<String, Schema> fields = Objects.requireNonNullElse(schema.getProperties(), Map.of());
            fields.forEach((field, property) ->
                    property.setDescription(descriptions.getProperty(name + "." + field, property.getDescription())));
        });
    }

    private static Properties load() {
        try (InputStream in = Objects.requireNonNull(FieldDescriptions.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            Properties descriptions = new Properties();
            descriptions.load(new InputStreamReader(in, StandardCharsets.UTF_8));
            return descriptions;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
