package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The plain values of a small JSON object. Those of an inner object have names like {@code lease.misses}. */
final class JsonFields {
    private static final int MAX_FIELDS = 100;

    private final Map<String, Object> values = new HashMap<>();

    static JsonFields of(InputStream data) throws IOException {
        try (JsonParser json = ClusterJson.parser(data)) {
            json.nextToken();
            return new JsonFields(json);
        }
    }

    /** Reads the object at which the parser stands. */
    JsonFields(JsonParser json) throws IOException {
        ClusterJson.expect(json.currentToken() == JsonToken.START_OBJECT);
        read(json, "");
    }

    private void read(JsonParser json, String prefix) throws IOException {
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            JsonToken token = json.nextToken();
            if (token == JsonToken.START_OBJECT && prefix.isEmpty()) {
                values.put(name, token);
                read(json, name + ".");
            } else if (token != JsonToken.VALUE_NULL) {
                values.put(
                        prefix + name,
                        switch (token) {
                            case VALUE_STRING -> json.getText();
                            case VALUE_NUMBER_INT -> json.getLongValue();
                            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
                            default -> token;
                        });
            }
            json.skipChildren();
            ClusterJson.expect(values.size() <= MAX_FIELDS);
        }
    }

    Optional<String> text(String name) throws IOException {
        return value(name, String.class);
    }

    Optional<Long> number(String name) throws IOException {
        return value(name, Long.class);
    }

    boolean isTrue(String name) throws IOException {
        return value(name, Boolean.class).orElse(false);
    }

    /** Returns the field's value; empty if it is missing or null. Fails if it has another type. */
    private <T> Optional<T> value(String name, Class<T> type) throws IOException {
        Object value = values.get(name);
        ClusterJson.expect(value == null || type.isInstance(value));
        return Optional.ofNullable(value).map(type::cast);
    }
}
