package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;

/**
 * Parses an answer of the API server without the fields that make up most of a pod, and that nobody reads. It skips
 * their names at any depth, so a label with such a name is missing too.
 */
final class ApiServerJson extends JsonParserDelegate {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Set<String> UNUSED =
            Set.of("managedFields", "env", "volumes", "volumeMounts", "conditions", "tolerations");

    private ApiServerJson(JsonParser all) {
        super(all);
    }

    /** Returns a missing node for an empty body. */
    static JsonNode read(byte[] body) throws IOException {
        try (JsonParser parser = new ApiServerJson(JSON.createParser(body))) {
            return Objects.requireNonNullElse(JSON.<JsonNode>readTree(parser), JSON.missingNode());
        }
    }

    @Override
    public JsonToken nextToken() throws IOException {
        JsonToken token = delegate.nextToken();
        while (token == JsonToken.FIELD_NAME && UNUSED.contains(delegate.currentName())) {
            delegate.nextToken();
            delegate.skipChildren();
            token = delegate.nextToken();
        }
        return token;
    }
}
