package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** Reads the member's own state, from an event of its stream or from the answer to its join. */
public final class OwnStateJson {
    private OwnStateJson() {}

    /** @param onMetadata gets the member's metadata and the number of the view, if the event has metadata */
    public static OwnState read(InputStream data, ObjLongConsumer<Map<String, String>> onMetadata) throws IOException {
        try (JsonParser json = ClusterJson.parser(data)) {
            json.nextToken();
            return read(json, onMetadata);
        }
    }

    /** Reads the state in the answer to a join; empty if it has none. */
    public static Optional<OwnState> ofJoin(InputStream answer, ObjLongConsumer<Map<String, String>> onMetadata)
            throws IOException {
        try (JsonParser json = ClusterJson.parser(answer)) {
            json.nextToken();
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                if (json.nextToken() == JsonToken.START_OBJECT && field.equals("state")) {
                    return Optional.of(read(json, onMetadata));
                }
                json.skipChildren();
            }
            return Optional.empty();
        }
    }

    private static OwnState read(JsonParser json, ObjLongConsumer<Map<String, String>> onMetadata) throws IOException {
        Map<String, String> metadata = null;
        long view = -1;
        long incarnation = 0;
        String reason = null;
        boolean leads = false;
        boolean drained = false;
        boolean ready = false;
        long leadOrder = 0;
        boolean yields = false;
        boolean boundToRun = false;
        boolean outlasts = false;
        boolean revoked = false;
        boolean idle = false;
        boolean terminating = false;
        Boolean wasDrained = null;
        ShardList shards = null;
        ClusterJson.expect(json.currentToken() == JsonToken.START_OBJECT);
        for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
            switch (json.nextToken() == JsonToken.VALUE_NULL ? "" : field) {
                case "view" -> view = ClusterJson.number(json);
                case "incarnation" -> incarnation = ClusterJson.number(json);
                case "reason" -> reason = ClusterJson.text(json);
                case "leads" -> leads = json.getBooleanValue();
                case "drained" -> drained = json.getBooleanValue();
                case "ready" -> ready = json.getBooleanValue();
                case "leadOrder" -> leadOrder = ClusterJson.number(json);
                case "yields" -> yields = json.getBooleanValue();
                case "boundToRun" -> boundToRun = json.getBooleanValue();
                case "outlasts" -> outlasts = json.getBooleanValue();
                case "revoked" -> revoked = json.getBooleanValue();
                case "idle" -> idle = json.getBooleanValue();
                case "terminating" -> terminating = json.getBooleanValue();
                case "wasDrained" -> wasDrained = json.getBooleanValue();
                case "shards" -> shards = ShardJson.list(json);
                case "metadata" -> metadata = metadata(json);
                default -> json.skipChildren();
            }
        }
        ClusterJson.expect(view >= 0);
        if (metadata != null) {
            onMetadata.accept(metadata, view);
        }
        return new OwnState(
                view,
                incarnation,
                reason,
                leads,
                drained,
                ready,
                leadOrder,
                yields,
                boundToRun,
                outlasts,
                revoked,
                wasDrained,
                shards,
                idle,
                terminating);
    }

    private static Map<String, String> metadata(JsonParser json) throws IOException {
        ClusterJson.expect(json.currentToken() == JsonToken.START_OBJECT);
        Map<String, String> metadata = new LinkedHashMap<>();
        for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
            json.nextToken();
            metadata.put(key, ClusterJson.text(json));
            ClusterJson.expect(metadata.size() <= Limits.METADATA_ENTRIES);
        }
        return metadata;
    }
}
