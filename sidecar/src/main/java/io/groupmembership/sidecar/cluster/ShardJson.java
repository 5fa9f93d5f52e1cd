package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The JSON that an agent exchanges about shards. */
public final class ShardJson {
    private ShardJson() {}

    /** Reads the object at which the parser stands. */
    static ShardList list(JsonParser json) throws IOException {
        long position = -1;
        int count = 0;
        int capacity = 0;
        List<Grant> kept = List.of();
        List<Grant> recalled = List.of();
        List<ShardFailure> failures = null;
        ClusterJson.expect(json.currentToken() == JsonToken.START_OBJECT);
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
        ClusterJson.expect(position >= 0);
        return new ShardList(position, count, capacity, kept, recalled, failures);
    }

    private static List<Grant> grants(JsonParser json) throws IOException {
        List<Grant> grants = entries(
                json, (shard, fields) -> new Grant(shard, fields.number("token").orElse(0L)));
        ClusterJson.expect(grants.stream().allMatch(grant -> grant.token() > 0));
        return grants;
    }

    private static List<ShardFailure> failures(JsonParser json) throws IOException {
        return entries(
                json,
                (shard, fields) -> new ShardFailure(
                        shard, fields.number("exitCode").orElse(0L).intValue(), fields.isTrue("avoided")));
    }

    private interface EntryReader<T> {
        T read(int shard, JsonFields fields) throws IOException;
    }

    /** Reads an array of objects that name a shard. */
    private static <T> List<T> entries(JsonParser json, EntryReader<T> entry) throws IOException {
        ClusterJson.expect(json.currentToken() == JsonToken.START_ARRAY);
        List<T> entries = new ArrayList<>();
        while (json.nextToken() == JsonToken.START_OBJECT) {
            JsonFields fields = new JsonFields(json);
            long shard = fields.number("shard").orElse(-1L);
            ClusterJson.expect(shard >= 0 && shard < Limits.SHARDS && entries.size() < Limits.SHARDS);
            entries.add(entry.read((int) shard, fields));
        }
        return entries;
    }

    public static String report(MemberShards.Report report) {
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
