package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.protocol.lease.ShardList;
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
                    default -> json.skipChildren();
                }
            }
        }
        ClusterJson.expect(position >= 0);
        return new ShardList(position, count, capacity, kept, recalled);
    }

    private static List<Grant> grants(JsonParser json) throws IOException {
        ClusterJson.expect(json.currentToken() == JsonToken.START_ARRAY);
        List<Grant> grants = new ArrayList<>();
        while (json.nextToken() == JsonToken.START_OBJECT) {
            int shard = -1;
            long token = 0;
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                json.nextToken();
                switch (field) {
                    case "shard" -> shard = json.getIntValue();
                    case "token" -> token = ClusterJson.number(json);
                    default -> json.skipChildren();
                }
            }
            ClusterJson.expect(shard >= 0 && shard < Limits.SHARDS && token > 0 && grants.size() < Limits.SHARDS);
            grants.add(new Grant(shard, token));
        }
        return grants;
    }

    public static String report(Ownership.Report report) {
        return ClusterJson.object(json -> {
            json.writeNumberField("capacity", report.capacity());
            write(json, "released", report.released());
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
