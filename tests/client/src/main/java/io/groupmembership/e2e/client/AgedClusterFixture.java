package io.groupmembership.e2e.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a cluster the state of an old and busy one, through the HTTP API of any release, and checks later that none of
 * it is lost.
 *
 * {@snippet :
 * AgedClusterFixture aged = new AgedClusterFixture(nodes, listener.address()).age(1).fill(0.9);
 * // faults, upgrades, restores
 * aged.assertAllThere();
 * }
 */
public final class AgedClusterFixture {
    private static final int GROUPS = 500;
    private static final int MEMBERS_OF_A_GROUP = 2;
    private static final int GROUPS_WITH_SHARDS = 8;
    private static final int SHARDS = 4_096;

    /** Each member of a batch counts as one of the 65,536 results that a cluster keeps. */
    private static final int BATCHES = 66;

    /** Few heartbeats, but no lease so long that a restore would wait for many minutes. */
    private static final Map<String, Integer> POLICY = Map.of("intervalMillis", 30_000, "misses", 3);

    private static final Map<String, String> METADATA = Map.of("zone", "eu-1", "notes", "n".repeat(300));

    /** What the store counts for each key, besides its name, with the namespace, and its value. */
    private static final int KEY_OVERHEAD_BYTES = 64;

    private static final List<Size> SIZES = List.of(
            new Size(Limits.VALUE_BYTES, 0.75), new Size(100_000, 0.22), new Size(8_192, 0.028), new Size(200, 0.002));

    private static final int REWRITTEN_ONE_IN = 4;
    private static final int CLIENTS = 4;

    /** @param share the fraction of the bytes in the store */
    private record Size(int bytes, double share) {}

    /** The fields determine the content, so that this process need not keep it. */
    private record Value(int number, int length, long rewrites) {
        String key() {
            return "aged/" + number;
        }

        byte[] content() {
            byte[] content = new byte[length];
            new SplittableRandom((rewrites << 32) + number).nextBytes(content);
            return content;
        }
    }

    private record Written(Value value, long version) {}

    private final Nodes nodes;
    private final String memberAddress;
    private final String namespace;
    private final String api;
    private final List<String> headers;
    private final AtomicInteger turn = new AtomicInteger();
    private final Map<String, Written> keys = new ConcurrentHashMap<>();
    private final Map<String, Map<String, Long>> incarnations = new ConcurrentHashMap<>();
    private final Map<String, JsonNode> removals = new ConcurrentHashMap<>();
    private final List<String> groupsWithShards = new ArrayList<>();
    private final AtomicInteger refused = new AtomicInteger();

    /** @param memberAddress accepts TCP connections from all nodes for as long as the members are to stay */
    public AgedClusterFixture(Nodes nodes, String memberAddress) {
        this(nodes, memberAddress, "default");
    }

    /** @param headers names and values for every request, such as credentials */
    public AgedClusterFixture(Nodes nodes, String memberAddress, String namespace, String... headers) {
        this.nodes = nodes;
        this.memberAddress = memberAddress;
        this.namespace = namespace;
        this.api = "/v1/namespaces/" + namespace;
        this.headers = List.of(headers);
    }

    // ---- groups and their past

    /**
     * Adds groups with members that stay, shards if the release has them, and members that join and are removed.
     *
     * @param share 1 for 500 groups and 66,000 removals, which fill the history of views, the records of removals and
     *     the results of requests
     */
    public AgedClusterFixture age(double share) throws IOException, InterruptedException {
        inParallel(IntStream.range(0, part(GROUPS, share)).boxed().toList(), number -> {
            String group = group(number);
            expect(200, call((node, all) -> node.put(group + "/policy", POLICY, all)));
            incarnations.put(group, join(group, "standing-", MEMBERS_OF_A_GROUP));
        });
        for (int number = 0; number < part(GROUPS_WITH_SHARDS, share); number++) {
            addShards(group(number));
        }
        for (int batch = 0; batch < part(BATCHES, share); batch++) {
            joinAndRemove(group(batch), "passing-" + batch + "-", batch == part(BATCHES, share) - 1);
        }
        return this;
    }

    private static int part(int all, double share) {
        return (int) Math.ceil(all * share);
    }

    private String group(int number) {
        return api + "/groups/aged-" + number;
    }

    private Map<String, Long> join(String group, String prefix, int count) throws IOException {
        List<Map<String, Object>> joiners = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<String, Object> joiner = Group.joiner(prefix + i, memberAddress, "tcp");
            joiner.put("metadata", METADATA);
            joiners.add(joiner);
        }
        JsonNode results = expect(
                        200, write((node, all) -> node.post(group + "/members:batch", Map.of("members", joiners), all)))
                .json()
                .required("results");
        Map<String, Long> joined = new ConcurrentHashMap<>();
        for (int i = 0; i < count; i++) {
            JsonNode result = results.required(i);
            assertThat(result.path("status").asInt()).as("%s", result).isEqualTo(201);
            joined.put(prefix + i, result.findValue("incarnation").asLong());
        }
        return joined;
    }

    /** @param checked only for the newest removals, because later ones take the place of the oldest */
    private void joinAndRemove(String group, String prefix, boolean checked) throws IOException {
        List<Map<String, Object>> ended = new ArrayList<>();
        join(group, prefix, Limits.BATCH_MEMBERS)
                .forEach((memberId, incarnation) -> ended.add(Map.of(
                        "memberId", memberId, "incarnation", incarnation, "failed", true, "detail", "exit code 137")));
        Map<String, Object> evidence = Map.of("by", "aging", "members", ended);
        expect(200, write((node, all) -> node.post(group + "/evidence", evidence, all)));
        for (int i = 0; checked && i < Limits.BATCH_MEMBERS; i += 100) {
            String path = group + "/removals/" + prefix + i;
            removals.put(
                    path, expect(200, call((node, all) -> node.get(path, all))).json());
        }
    }

    private void addShards(String group) throws IOException {
        Answer answer = call((node, all) -> node.put(group + "/shards", Map.of("count", SHARDS), all));
        if (answer.status() != 404 && !answer.isProblem("older-node")) {
            expect(200, answer);
            groupsWithShards.add(group);
        }
    }

    // ---- the store

    /**
     * Writes values of 200 bytes to 512 KiB, and a quarter of them again. A write may be {@link #refused}.
     *
     * @param share the fraction of the store's limit; with 1, not a byte is left
     */
    public AgedClusterFixture fill(double share) throws InterruptedException {
        inParallel(plan((long) (Limits.STORE_BYTES * share)), this::put);
        rewrite();
        return this;
    }

    /** Gives a quarter of the keys new values of the same length, so the log grows and the store does not. */
    public void rewrite() throws InterruptedException {
        inParallel(
                keys.values().stream()
                        .map(Written::value)
                        .filter(value -> value.number() % REWRITTEN_ONE_IN == 0)
                        .map(value -> new Value(value.number(), value.length(), value.rewrites() + 1))
                        .toList(),
                this::put);
    }

    private List<Value> plan(long bytes) {
        List<Value> values = new ArrayList<>();
        long planned = 0;
        double share = 0;
        for (Size size : SIZES) {
            share += size.share();
            Value next = new Value(values.size(), size.bytes(), 0);
            while (planned + size(next) <= Math.min(share, 1) * bytes) {
                values.add(next);
                planned += size(next);
                next = new Value(values.size(), size.bytes(), 0);
            }
        }
        Value last = values.removeLast();
        values.add(new Value(last.number(), Math.toIntExact(last.length() + bytes - planned), 0));
        return values;
    }

    private long size(Value value) {
        return KEY_OVERHEAD_BYTES + (namespace + "/" + value.key()).length() + (long) value.length();
    }

    private void put(Value value) throws IOException {
        byte[] content = value.content();
        Answer answer = write((node, all) -> node.putBytes(api + "/kv/" + value.key(), content, all));
        if (answer.status() == 507) {
            refused.incrementAndGet();
            return;
        }
        expect(keys.containsKey(value.key()) ? 200 : 201, answer);
        keys.put(
                value.key(),
                new Written(value, answer.json().required("version").asLong()));
    }

    /** The number of values for which the cluster had no room. */
    public int refused() {
        return refused.get();
    }

    /** What the acknowledged values take of the store's limit. */
    public long storedBytes() {
        return keys.values().stream()
                .mapToLong(written -> size(written.value()))
                .sum();
    }

    // ---- the check

    /** Every node that runs has all values with their versions, all members, policies and shards, and the removals. */
    public void assertAllThere() throws IOException, InterruptedException {
        for (NodeApi node : nodes.apis()) {
            assertContentAt(node, true);
            inParallel(incarnations.keySet(), group -> assertMembers(node, group));
            for (Map.Entry<String, JsonNode> removal : removals.entrySet()) {
                assertThat(read(node, removal.getKey()).json().get("incarnation"))
                        .as("%s at %s", removal.getKey(), node)
                        .isEqualTo(removal.getValue().required("incarnation"));
            }
        }
    }

    /**
     * Checks the values, policies and shards of a restored or recovered cluster, which has new versions and lacks the
     * members.
     */
    public void assertContentIn(Nodes restored) throws IOException, InterruptedException {
        for (NodeApi node : restored.apis()) {
            assertContentAt(node, false);
        }
    }

    private void assertContentAt(NodeApi node, boolean sameVersions) throws IOException, InterruptedException {
        // after one linearizable read, the node has applied every earlier write
        expect(404, call(() -> List.of(node), (one, all) -> one.get(api + "/kv/none", all)));
        inParallel(keys.values(), written -> {
            String key = written.value().key();
            Answer answer = read(node, api + "/kv/" + key);
            assertThat(Arrays.equals(answer.body(), written.value().content()))
                    .as("%s has its value at %s", key, node)
                    .isTrue();
            if (sameVersions) {
                assertThat(answer.header("ETag")).as("%s at %s", key, node).isEqualTo("\"" + written.version() + "\"");
            }
        });
        inParallel(incarnations.keySet(), group -> {
            JsonNode policy = read(node, group + "/policy").json();
            POLICY.forEach((field, value) -> assertThat(policy.path(field).asInt())
                    .as("%s of %s at %s", field, group, node)
                    .isEqualTo(value));
        });
        for (String group : groupsWithShards) {
            assertThat(read(node, group + "/shards").json().path("count").asInt())
                    .as("shards of %s at %s", group, node)
                    .isEqualTo(SHARDS);
        }
    }

    private void assertMembers(NodeApi node, String group) throws IOException {
        JsonNode view = read(node, group).json();
        assertThat(Group.incarnations(view)).as("%s at %s", group, node).isEqualTo(incarnations.get(group));
        for (JsonNode member : view.get("members")) {
            assertThat(member.path("metadata").path("notes").asText()).isEqualTo(METADATA.get("notes"));
        }
    }

    private Answer read(NodeApi node, String path) {
        return expect(200, call(() -> List.of(node), (one, all) -> one.get(path + "?consistency=stale", all)));
    }

    @Override
    public String toString() {
        return keys.size() + " keys of " + storedBytes() + " bytes (" + refused + " refused), " + incarnations.size()
                + " groups, " + groupsWithShards.size() + " with shards";
    }

    // ---- requests

    private interface Request {
        Answer to(NodeApi node, String[] headers) throws IOException, InterruptedException;
    }

    private Answer write(Request request) {
        List<String> key = List.of("Idempotency-Key", UUID.randomUUID().toString());
        return call((node, all) ->
                request.to(node, Stream.concat(Stream.of(all), key.stream()).toArray(String[]::new)));
    }

    private Answer call(Request request) {
        return call(nodes, request);
    }

    /** Asks one node after the other until one can answer. */
    private Answer call(Nodes asked, Request request) {
        return await("an answer for the aged state")
                .atMost(Nodes.TIMEOUT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            List<NodeApi> apis = asked.apis();
                            if (apis.isEmpty()) {
                                throw new IOException("no node runs");
                            }
                            NodeApi node = apis.get(Math.floorMod(turn.getAndIncrement(), apis.size()));
                            return request.to(node, headers.toArray(String[]::new));
                        },
                        answer -> answer.status() != 503 && answer.status() != 429);
    }

    private static Answer expect(int status, Answer answer) {
        assertThat(answer.status()).as("%s", answer).isEqualTo(status);
        return answer;
    }

    private interface Step<T> {
        void take(T item) throws IOException;
    }

    private static <T> void inParallel(Iterable<T> items, Step<T> step) throws InterruptedException {
        ExecutorService clients =
                Executors.newFixedThreadPool(CLIENTS, Thread.ofVirtual().factory());
        try {
            List<Future<T>> steps = new ArrayList<>();
            for (T item : items) {
                steps.add(clients.submit(() -> {
                    step.take(item);
                    return item;
                }));
            }
            for (Future<T> each : steps) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new AssertionError(Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            clients.shutdownNow();
        }
    }
}
