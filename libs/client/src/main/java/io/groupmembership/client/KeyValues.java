package io.groupmembership.client;

import static io.groupmembership.client.Servers.accepted;
import static io.groupmembership.client.Servers.check;

import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.NodeCalls;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.Keys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The keys of one namespace:
 *
 * <pre>
 * KeyValues keys = MembershipClient.create().keys();
 * keys.ifLeader("payments", token).put("payments/offset", bytes);
 * </pre>
 *
 * <p>Reads and writes are linearizable. A call tries the nodes in turn, for 10 s by default, and a write takes effect at
 * most once. After a {@link RefusedException}, nothing has changed. After any other {@link IOException}, a write may
 * have taken effect. An invalid name or value causes an {@link IllegalArgumentException}.
 *
 * <p>Immutable and thread-safe.
 */
public final class KeyValues {
    /** The version of a key that does not exist. */
    public static final long ABSENT = 0;

    private final Servers servers;
    private final NodeCalls calls;
    private final String namespacePath;
    private final Optional<Fence> fence;

    /** A token that must be valid when a write is applied. */
    private record Fence(String path, Supplier<RefusedException> refusal) {}

    /**
     * A key with its value.
     *
     * @param version changes with every write, and is never reused
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by content below
    public record Entry(String key, byte[] value, long version) {
        /** The value, read as UTF-8. */
        public String text() {
            return new String(value, StandardCharsets.UTF_8);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Entry entry
                    && key.equals(entry.key)
                    && version == entry.version
                    && Arrays.equals(value, entry.value);
        }

        @Override
        public int hashCode() {
            return Objects.hash(key, version);
        }

        @Override
        public String toString() {
            return key + " (version " + version + ", " + value.length + " bytes)";
        }
    }

    KeyValues(Servers servers, NodeCalls calls, String namespacePath) {
        this(servers, calls, namespacePath, Optional.empty());
    }

    private KeyValues(Servers servers, NodeCalls calls, String namespacePath, Optional<Fence> fence) {
        this.servers = servers;
        this.calls = calls;
        this.namespacePath = namespacePath;
        this.fence = fence;
    }

    /** The nodes must accept anonymous requests in plain text. */
    public static KeyValues ofNodes(List<URI> nodes, String namespace) {
        return of(Servers.plain(nodes), namespace);
    }

    /**
     * @param http has the CAs to trust and the client certificate, if there is one
     * @param bearerToken is called before each request
     */
    public static KeyValues ofNodes(
            List<URI> nodes, String namespace, HttpClient http, Supplier<Optional<String>> bearerToken) {
        return of(Servers.of(nodes, http, bearerToken), namespace);
    }

    private static KeyValues of(Servers nodes, String namespace) {
        return new KeyValues(nodes, nodes.calls(Servers.DEFAULT_TIMEOUT), Servers.namespacePath(namespace));
    }

    /** Returns the same keys, with another timeout for each request. */
    public KeyValues withTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("limit must be positive");
        }
        return new KeyValues(servers, calls.withLimit(timeout), namespacePath, fence);
    }

    /**
     * Returns the same keys, but a write takes effect only if the fencing token leads the group at that moment.
     * Otherwise it throws a {@link NotLeaderException}. Reads have no condition.
     *
     * @param group a group in the same namespace
     */
    public KeyValues ifLeader(String group, long token) {
        return fenced(group, "if-leader", token, () -> new NotLeaderException(group, token));
    }

    /** Like {@link #ifLeader}, for the owner of a shard. Otherwise a write throws a {@link NotOwnerException}. */
    public KeyValues ifOwner(String group, int shard, long token) {
        check("shard", Names.shardProblem(Integer.toString(shard)));
        return fenced(group, "if-owner/" + shard, token, () -> new NotOwnerException(group, shard, token));
    }

    private KeyValues fenced(String group, String condition, long token, Supplier<RefusedException> refusal) {
        check("group", Names.groupProblem(group));
        check("token", Names.tokenProblem(Long.toString(token)));
        String path = "/groups/" + group + "/" + condition + "/" + token;
        return new KeyValues(servers, calls, namespacePath, Optional.of(new Fence(path, refusal)));
    }

    /** Reads a key. Returns empty if the key does not exist. */
    public Optional<Entry> get(String key) throws IOException, InterruptedException {
        check("key", Names.keyProblem(key));
        Answer answer = calls.send(Request.get(namespacePath + "/kv/" + key));
        return answer.code().equals("key-not-found")
                ? Optional.empty()
                : Optional.of(new Entry(key, accepted(answer).body(), version(answer)));
    }

    /** All keys with a prefix, in order. A long list takes several reads, so it need not be the state of one moment. */
    public List<Entry> list(String prefix) throws IOException, InterruptedException {
        check("prefix", Names.prefixProblem(prefix));
        List<Entry> entries = new ArrayList<>();
        String after = "";
        while (true) {
            Answer answer = accepted(
                    calls.send(Request.get(namespacePath + "/kv?values=true&prefix=" + prefix + "&after=" + after)));
            Keys page = answer.json(Keys.class);
            for (Keys.Key key : page.keys()) {
                byte[] value = key.content()
                        .orElseThrow(() -> new IOException(answer.server() + " has listed a key without its value"));
                entries.add(new Entry(key.key(), value, key.version()));
                after = key.key();
            }
            if (!page.more() || page.keys().isEmpty()) {
                return List.copyOf(entries);
            }
        }
    }

    /**
     * Follows all keys with a prefix, until the result is closed.
     *
     * @param listener gets each key that exists, and then each change, in order and on one thread. The entry is empty
     *     if the key was deleted. If it throws, that is logged, and it gets the next change all the same
     */
    public KeyWatch watch(String prefix, BiConsumer<String, Optional<Entry>> listener) {
        check("prefix", Names.prefixProblem(prefix));
        String path = namespacePath + "/kv?watch=true&prefix=" + prefix;
        return new KeyWatch(servers, path, "the keys " + prefix + "*", Objects.requireNonNull(listener, "listener"));
    }

    /** Sets a value, whether or not the key exists, and returns its version. */
    public long put(String key, byte[] value) throws IOException, InterruptedException {
        return version(accepted(write(putting(key, value))));
    }

    /**
     * Sets a value only if the key has this version.
     *
     * @param version {@link #ABSENT} if the key must not exist
     * @return the new version; empty if the key has another one
     */
    public OptionalLong compareAndSet(String key, long version, byte[] value) throws IOException, InterruptedException {
        Answer answer = write(
                version == ABSENT
                        ? putting(key, value).header("If-None-Match", "*")
                        : putting(key, value).header("If-Match", tag(version)));
        return answer.code().equals("condition-failed")
                ? OptionalLong.empty()
                : OptionalLong.of(version(accepted(answer)));
    }

    /** Deletes a key; false if it did not exist. */
    public boolean delete(String key) throws IOException, InterruptedException {
        return deleted(write(deleting(key)));
    }

    /** Deletes a key only if it has this version; false if it has another, or does not exist. */
    public boolean compareAndDelete(String key, long version) throws IOException, InterruptedException {
        return deleted(write(deleting(key).header("If-Match", tag(version))));
    }

    private static boolean deleted(Answer answer) throws IOException {
        return !answer.code().equals("key-not-found")
                && !answer.code().equals("condition-failed")
                && accepted(answer).status() == 204;
    }

    private Answer write(Request request) throws IOException, InterruptedException {
        Answer answer = calls.send(request);
        if (fence.isEmpty()) {
            return answer;
        }
        return switch (answer.code()) {
            case "not-leader", "not-owner" -> throw fence.get().refusal.get();
            default -> answer;
        };
    }

    private Request putting(String key, byte[] value) {
        if (value.length > Limits.VALUE_BYTES) {
            throw new IllegalArgumentException("value must have at most " + Limits.VALUE_BYTES + " bytes");
        }
        return Request.write("PUT", writePath(key), value).header("Content-Type", "application/octet-stream");
    }

    private Request deleting(String key) {
        return Request.write("DELETE", writePath(key), null);
    }

    private String writePath(String key) {
        check("key", Names.keyProblem(key));
        return namespacePath + fence.map(Fence::path).orElse("") + "/kv/" + key;
    }

    private static String tag(long version) {
        return "\"" + version + "\"";
    }

    private static long version(Answer answer) throws IOException {
        // a proxy that compresses makes the tag weak
        String number = answer.header("ETag").orElse("").replaceAll("W/|\"", "");
        if (!number.matches("\\d{1,18}")) {
            throw new IOException(answer.server() + " answered without a version: is it a group membership node?");
        }
        return Long.parseLong(number);
    }
}
