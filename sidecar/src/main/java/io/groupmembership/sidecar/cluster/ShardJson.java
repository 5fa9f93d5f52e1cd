package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.OwnShards;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** The JSON that an agent exchanges about shards. */
public final class ShardJson {
    private ShardJson() {}

    /** Reads an event of the member's stream. */
    public static ShardList list(InputStream data) throws IOException {
        long position = -1;
        int count = 0;
        int capacity = 0;
        List<Grant> kept = List.of();
        List<Grant> recalled = List.of();
        List<ShardFailure> failures = null;
        try (JsonParser json = ClusterJson.parser(data)) {
            ClusterJson.expect(json.nextToken() == JsonToken.START_OBJECT);
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                json.nextToken();
                switch (field) {
                    case "position" -> position = ClusterJson.number(json);
                    case "count" -> count = json.getIntValue();
                    case "capacity" -> capacity = json.getIntValue();
                    case "kept" -> kept = grants(json);
                    case "recalled" -> recalled = grants(json);
                    case "failures" -> failures = json.currentToken() == JsonToken.VALUE_NULL ? null : failures(json);
                    default -> json.skipChildren();
                }
            }
        }
        ClusterJson.expect(position >= 0);
        return new ShardList(position, count, capacity, kept, recalled, failures);
    }

    private static List<Grant> grants(JsonParser json) throws IOException {
        List<Grant> grants = new ArrayList<>();
        for (long[] one : entries(json, List.of("shard", "token"))) {
            ClusterJson.expect(one[1] > 0);
            grants.add(new Grant((int) one[0], one[1]));
        }
        return grants;
    }

    private static List<ShardFailure> failures(JsonParser json) throws IOException {
        return entries(json, List.of("shard", "exitCode", "avoided")).stream()
                .map(one -> new ShardFailure((int) one[0], (int) one[1], one[2] == 1))
                .toList();
    }

    /** Reads these fields of each object in an array, with 1 for true. The first one is a shard. */
    private static List<long[]> entries(JsonParser json, List<String> fields) throws IOException {
        ClusterJson.expect(json.currentToken() == JsonToken.START_ARRAY);
        List<long[]> entries = new ArrayList<>();
        while (json.nextToken() == JsonToken.START_OBJECT) {
            long[] one = new long[fields.size()];
            one[0] = -1;
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                boolean isBoolean = json.nextToken().isBoolean();
                if (fields.contains(field)) {
                    one[fields.indexOf(field)] = isBoolean ? json.getValueAsLong() : ClusterJson.number(json);
                }
                json.skipChildren();
            }
            ClusterJson.expect(one[0] >= 0 && one[0] < Limits.SHARDS && entries.size() < Limits.SHARDS);
            entries.add(one);
        }
        return entries;
    }

    public static String report(OwnShards.Report report) {
        return ClusterJson.object(json -> {
            json.writeNumberField("capacity", report.capacity());
            write(json, "released", report.released());
            if (report.failures().isPresent()) {
                json.writeArrayFieldStart("failures");
                for (ShardFailure failure : report.failures().get()) {
                    json.writeStartObject();
                    json.writeNumberField("shard", failure.shard());
                    json.writeNumberField("exitCode", failure.exitCode());
                    json.writeBooleanField("avoided", failure.avoided());
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
        });
    }

    public static void write(JsonGenerator json, String field, List<Grant> grants) throws IOException {
        json.writeArrayFieldStart(field);
        for (Grant grant : grants) {
            json.writeStartObject();
            json.writeNumberField("shard", grant.shard());
            json.writeNumberField("token", grant.token());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
