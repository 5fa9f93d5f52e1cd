package io.groupmembership.e2e.processes;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.processes.Flood.Call;
import io.groupmembership.protocol.Limits;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The largest call of team b for each route in the OpenAPI document. A write without a body here fails the soak. */
final class FloodCalls {
    static final String NAMESPACE = "/v1/namespaces/{namespace}";
    static final int GROUPS = 3_000;

    private static final String GROUP = NAMESPACE + "/groups/{group}";
    private static final String VALUE = "v".repeat(Limits.VALUE_BYTES);
    private static final String METADATA = "{\"note\":\"" + "m".repeat(Limits.METADATA_BYTES - 300) + "%d\"}";

    private final Map<String, Long> members;
    private final long leaderToken;

    /** @param members the incarnations of team b's group {@code big}, whose first member leads */
    FloodCalls(Map<String, Long> members) {
        this.members = members;
        this.leaderToken = incarnation(0);
    }

    /** Returns the calls by their route. Deletions come last, and that of the namespace at the very end. */
    SequencedMap<String, IntFunction<Call>> of(JsonNode openApi) {
        SequencedMap<String, IntFunction<Call>> calls = new LinkedHashMap<>();
        for (String method : new String[] {"GET", "PUT", "POST", "PATCH", "DELETE"}) {
            openApi.path("paths").properties().forEach(path -> {
                JsonNode operation = path.getValue().path(method.toLowerCase(Locale.ROOT));
                if (!operation.isMissingNode()) {
                    add(calls, method, path.getKey(), operation);
                }
            });
        }
        calls.putLast("DELETE " + NAMESPACE, calls.get("DELETE " + NAMESPACE));
        return calls;
    }

    private void add(Map<String, IntFunction<Call>> calls, String method, String path, JsonNode operation) {
        String route = method + " " + path;
        IntFunction<String> body = method.equals("GET") || method.equals("DELETE") ? _ -> "" : body(route);
        calls.put(route, number -> new Call(method, target(route, path, number), body.apply(number)));
        for (String variant : new String[] {"watch", "values"}) {
            if (operation.path("parameters").findValuesAsText("name").contains(variant)) {
                String query = "?" + variant + "=true";
                calls.put(route + query, number -> new Call(method, target(route, path, number) + query, ""));
            }
        }
    }

    private String target(String route, String path, int number) {
        int member = 1 + number % (members.size() - 1);
        String group = switch (route) {
            case "PUT " + GROUP + "/policy" -> number % 10 == 0 ? "big" : "empty-" + number % GROUPS;
            case "DELETE " + GROUP -> "empty-" + number % GROUPS;
            case "POST " + GROUP + "/members", "POST " + GROUP + "/members:batch" -> "churn";
            default -> "big";
        };
        String query = switch (route) {
            case "GET " + GROUP + "/members/{memberId}/shards", "POST " + GROUP + "/members/{memberId}/shards" ->
                "?incarnation=" + incarnation(member);
            case "DELETE " + NAMESPACE -> "?evict=true";
            default -> "";
        };
        return path.replace("{namespace}", "b")
                        .replace("{group}", group)
                        .replace("{memberId}", "m-" + member)
                        .replace("{nodeId}", "node-1")
                        .replace("{token}", Long.toString(leaderToken))
                        .replace("{shard}", "0")
                        .replace("{key}", "large-" + number % 50)
                + query;
    }

    private IntFunction<String> body(String route) {
        return switch (route) {
            case "PUT " + NAMESPACE + "/kv/{key}",
                    "PUT " + GROUP + "/if-leader/{token}/kv/{key}",
                    "PUT " + GROUP + "/if-owner/{shard}/{token}/kv/{key}" -> _ -> VALUE;
            case "PUT " + GROUP + "/policy" ->
                number -> "{\"intervalMillis\":" + (60_000 - number % 997) + ",\"misses\":10}";
            case "PUT " + GROUP + "/shards" -> number -> "{\"count\":" + (Limits.SHARDS - number % 2) + "}";
            case "PUT /v1/limits", "POST /v1/limits" -> _ -> "{}";
            case "POST " + GROUP + "/members" -> number -> joiner(number % Limits.BATCH_MEMBERS, number);
            case "POST " + GROUP + "/members:batch" ->
                number -> "{\"members\":[" + batch(one -> joiner(one, number)) + "]}";
            case "POST " + GROUP + "/members/{memberId}" ->
                number -> "{\"metadata\":" + METADATA.formatted(number) + "}";
            case "POST " + GROUP + "/members/{memberId}/shards" ->
                number -> "{\"capacity\":" + (1 + number % 100) + "}";
            case "POST " + GROUP + "/leaders" ->
                number -> "{\"memberId\":\"m-" + (members.size() - 1 - number % 100) + "\"}";
            case "POST " + GROUP + "/evidence", "POST " + GROUP + "/evidence:look" -> {
                String ended =
                        batch(one -> "{\"memberId\":\"m-%d\",\"incarnation\":%d,\"failed\":true,\"detail\":\"exit 1\"}"
                                .formatted(one + 1, incarnation(one + 1)));
                yield _ -> "{\"by\":\"flood\",\"members\":[" + ended + "]}";
            }
            case "POST " + GROUP + "/pods" ->
                number -> "{\"memberId\":\"p\",\"address\":\"127.0.0.1:9\",\"metadata\":{\"kubernetes.io/pod-uid\":\""
                        + number + "\"}}";
            default -> throw new AssertionError("add the largest body of this route: " + route);
        };
    }

    private long incarnation(int member) {
        return members.getOrDefault("m-" + member, 0L);
    }

    private static String batch(IntFunction<String> item) {
        return IntStream.range(0, Limits.BATCH_MEMBERS).mapToObj(item).collect(Collectors.joining(","));
    }

    /** Its metadata differs each time, so it replaces the member of its name. */
    private static String joiner(int member, int number) {
        return "{\"memberId\":\"j-" + member + "\",\"address\":\"127.0.0.1:9\",\"heartbeat\":\"tcp\",\"metadata\":"
                + METADATA.formatted(number) + "}";
    }
}
