package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.sidecar.rules.membership.SkipCheck;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes the agent's JSON. Ignores unknown fields, because nodes may be newer. */
public final class ClusterJson {
    /** It caches no field names: members choose their metadata keys, so the cache could grow without limit. */
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** Ten times what a node keeps of a group. */
    private static final int MAX_TERMS = 10_000;

    private ClusterJson() {}

    /** Writes the fields of a JSON object. */
    @FunctionalInterface
    public interface ObjectWriter {
        void write(JsonGenerator json) throws IOException;
    }

    /** Returns a JSON object as text. */
    public static String object(ObjectWriter fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory can't fail", e);
        }
        return text.toString();
    }

    static JsonParser parser(InputStream data) throws IOException {
        return FACTORY.createParser(data);
    }

    static void expect(boolean fulfilled) throws IOException {
        if (!fulfilled) {
            throw new IOException("the JSON does not match the API");
        }
    }

    public static String joinRequest(JoinRequest request) {
        return object(json -> {
            writeString(json, "memberId", request.memberId());
            writeString(json, "address", request.address());
            writeString(json, "heartbeat", request.heartbeat());
            writeString(json, "heartbeatAddress", request.heartbeatAddress());
            writeString(json, "instance", request.instance());
            if (request.replaces() != null) {
                json.writeNumberField("replaces", request.replaces());
            }
            Map<String, @Nullable String> metadata = request.metadata();
            if (metadata != null) {
                json.writeObjectFieldStart("metadata");
                for (Map.Entry<String, @Nullable String> entry : metadata.entrySet()) {
                    writeString(json, entry.getKey(), entry.getValue());
                }
                json.writeEndObject();
            }
            writeBoolean(json, "keep", request.keep());
            writeBoolean(json, "ready", request.ready());
            writeBoolean(json, "standby", request.standby());
            writeBoolean(json, "fit", request.fit());
        });
    }

    private static void writeBoolean(JsonGenerator json, String name, @Nullable Boolean value) throws IOException {
        if (value != null) {
            json.writeBooleanField(name, value);
        }
    }

    /** The part of a group's policy that defines its leases. */
    public static JoinResponse.Lease policy(InputStream body) throws IOException {
        JoinResponse.Lease lease = lease(JsonFields.of(body), "");
        expect(lease.intervalMillis() > 0 && lease.misses() > 0);
        return lease;
    }

    /** Reads the terms of a group's leaders. */
    public static List<SkipCheck.Term> terms(InputStream body) throws IOException {
        List<SkipCheck.Term> terms = new ArrayList<>();
        try (JsonParser json = parser(body)) {
            expect(json.nextToken() == JsonToken.START_OBJECT);
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                boolean isList = json.nextToken() == JsonToken.START_ARRAY && field.equals("terms");
                while (isList && json.nextToken() == JsonToken.START_OBJECT) {
                    JsonFields term = new JsonFields(json);
                    terms.add(new SkipCheck.Term(
                            term.text("memberId").orElse(""), term.number("view"), term.number("end.view")));
                    expect(terms.size() <= MAX_TERMS);
                }
                json.skipChildren();
            }
        }
        return terms;
    }

    /** Reads who leads from an event of the group's stream. */
    public static SkipCheck.ViewLeader viewLeader(InputStream event) throws IOException {
        JsonFields fields = JsonFields.of(event);
        return new SkipCheck.ViewLeader(fields.number("view").orElse(-1L), fields.text("leader"));
    }

    private static JoinResponse.Lease lease(JsonFields fields, String prefix) throws IOException {
        return new JoinResponse.Lease(
                fields.number(prefix + "intervalMillis").orElse(0L),
                fields.number(prefix + "misses").orElse(0L).intValue(),
                fields.isTrue(prefix + "outlasts") ? true : null);
    }

    private static void writeString(JsonGenerator json, String name, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(name, value);
        }
    }

    public static JoinResponse joinResponse(InputStream body) throws IOException {
        JsonFields fields = JsonFields.of(body);
        JoinResponse membership = new JoinResponse(
                fields.text("namespace").orElse(""),
                fields.text("group").orElse(""),
                fields.text("memberId").orElse(""),
                fields.number("incarnation").orElse(0L),
                fields.number("view").orElse(-1L),
                fields.text("monitor").orElse(""),
                lease(fields, "lease."),
                heartbeat(
                        fields.text("heartbeat.mode").orElse(""),
                        fields.number("heartbeat.keyId").map(Long::intValue).orElse(null),
                        fields.text("heartbeat.key").orElse(null)));
        expect(membership.incarnation() > 0 && membership.view() >= 0);
        return membership;
    }

    private static JoinResponse.Heartbeat heartbeat(String mode, @Nullable Integer keyId, @Nullable String key)
            throws IOException {
        try {
            if (keyId != null && key != null) {
                HeartbeatKey.of(keyId, key);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the node's answer has no valid key for heartbeats: " + e.getMessage(), e);
        }
        return new JoinResponse.Heartbeat(mode, keyId, key);
    }

    /** The problem in a response's body, or one that contains only the status. */
    public static Problem problem(int status, InputStream body) {
        String type = Problem.TYPE_PREFIX + "unknown";
        String title = "HTTP status " + status;
        String detail = "the node answered with HTTP status " + status;
        try {
            JsonFields fields = JsonFields.of(body);
            return new Problem(
                    fields.text("type").orElse(type),
                    fields.text("title").orElse(title),
                    status,
                    fields.text("detail").orElse(detail),
                    fields.text("field").orElse(null),
                    fields.number("incarnation").orElse(null),
                    null);
        } catch (IOException e) {
            // a proxy between agent and node may have answered in another format: use the status
            return new Problem(type, title, status, detail, null, null, null);
        }
    }

    static String text(JsonParser json) throws IOException {
        expect(json.currentToken() == JsonToken.VALUE_STRING);
        return json.getText();
    }

    static long number(JsonParser json) throws IOException {
        expect(json.currentToken() == JsonToken.VALUE_NUMBER_INT);
        return json.getLongValue();
    }
}
