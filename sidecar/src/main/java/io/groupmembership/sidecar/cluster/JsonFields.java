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
                read(json, name + ".");
            } else if (token == JsonToken.VALUE_STRING) {
                values.put(prefix + name, json.getText());
            } else if (token == JsonToken.VALUE_NUMBER_INT || token == JsonToken.VALUE_TRUE) {
                values.put(prefix + name, json.getValueAsLong());
            }
            json.skipChildren();
            ClusterJson.expect(values.size() <= MAX_FIELDS);
        }
    }

    /** Empty if it is missing, or no text. */
    Optional<String> text(String name) {
        return values.get(name) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    /** Likewise, with 1 for true. */
    Optional<Long> number(String name) {
        return values.get(name) instanceof Long number ? Optional.of(number) : Optional.empty();
    }
}
