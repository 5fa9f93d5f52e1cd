package io.groupmembership.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.api.ViewChange;
import io.groupmembership.protocol.events.EventStream;
import io.groupmembership.protocol.events.EventStream.Event;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group, kept up to date by a stream of its changes:
 *
 * <pre>
 * try (GroupWatch payments = GroupWatch.ofAgent(URI.create("http://127.0.0.1:7117"))) {
 *     payments.onChange(view -&gt; balance(view.members()));
 *     ...
 * }
 * </pre>
 *
 * <p>If the stream breaks, it resumes at the next server after the last change. Until then, the view stays as it is and
 * may be out of date. To find out whether this process itself is still a member, use a {@link
 * io.groupmembership.protocol.client.Lease}.
 *
 * <p>Thread-safe.
 */
public final class GroupWatch implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

    /** Three times the interval of the comments that nodes send to keep a stream alive. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(45);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final List<URI> streams;
    private final HttpClient http;
    private final Supplier<Optional<String>> token;
    private final List<ViewListener> listeners = new CopyOnWriteArrayList<>();
    private final Thread follower = Thread.ofVirtual().name("group watch").unstarted(this::follow);
    private final KnownView known = new KnownView();
    private @Nullable View view;
    private long received;
    private volatile long heardNanos;
    private volatile boolean closed;

    private GroupWatch(List<URI> streams, HttpClient http, Supplier<Optional<String>> token) {
        this.streams = List.copyOf(streams);
        this.http = http;
        this.token = token;
        follower.start();
    }

    /**
     * Watches the group that this process is a member of.
     *
     * @param agent the URL of this process's agent, such as {@code http://127.0.0.1:7117}
     */
    public static GroupWatch ofAgent(URI agent) {
        return new GroupWatch(List.of(agent.resolve("/v1/watch")), plain(), Optional::empty);
    }

    /** Watches any group. The nodes must accept anonymous requests in plain text. */
    public static GroupWatch ofNodes(List<URI> nodes, String namespace, String group) {
        return ofNodes(nodes, namespace, group, plain(), Optional::empty);
    }

    /**
     * Watches any group.
     *
     * @param http has the CAs to trust and the client certificate, if there is one; {@link #close} does not close it
     * @param token is called before each connection; the result is sent as a bearer token
     */
    public static GroupWatch ofNodes(
            List<URI> nodes, String namespace, String group, HttpClient http, Supplier<Optional<String>> token) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("nodes must not be empty");
        }
        String path = "/v1/namespaces/" + namespace + "/groups/" + group + "?watch=true";
        return new GroupWatch(nodes.stream().map(node -> below(node, path)).toList(), http, token);
    }

    /** Keeps the path of the node's URL, which a proxy may need. */
    static URI below(URI node, String path) {
        return node.resolve(Objects.toString(node.getRawPath(), "").replaceFirst("/+$", "") + path);
    }

    static HttpClient plain() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_LIMIT)
                .build();
    }

    /** The newest view; empty until the first one arrives. */
    public synchronized Optional<View> view() {
        return Optional.ofNullable(view);
    }

    /** Waits for the first view if there is none yet. */
    public synchronized View awaitView(Duration limit) throws InterruptedException, TimeoutException {
        long endNanos = System.nanoTime() + limit.toNanos();
        for (long left = limit.toMillis(); view == null; left = (endNanos - System.nanoTime()) / 1_000_000) {
            if (left <= 0) {
                throw new TimeoutException("no view arrived within " + limit);
            }
            wait(left);
        }
        return Objects.requireNonNull(view);
    }

    /** The leader; empty if there is none, or if no view has arrived yet. */
    public Optional<Member> leader() {
        return view().flatMap(now -> now.members().stream()
                .filter(member -> member.memberId().equals(now.leader()))
                .findFirst());
    }

    /**
     * Calls the listener with the current view, if there is one, and with each later view.
     *
     * @param listener gets the current view on this thread, and later ones on the thread that reads the stream, which
     *     waits for it
     */
    public void onChange(Consumer<View> listener) {
        ViewListener added = new ViewListener(listener);
        View now;
        long number;
        synchronized (this) {
            listeners.add(added);
            now = view;
            number = received;
        }
        if (now != null) {
            added.accept(number, now);
        }
    }

    // ---- following

    private void follow() {
        for (int turn = 0; !closed; turn++) {
            try {
                read(streams.get(turn % streams.size()));
            } catch (IOException e) {
                // resume at the next server
            } catch (InterruptedException e) {
                return;
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void read(URI stream) throws IOException, InterruptedException {
        // with HTTP/2, closing a silent stream would keep its dead connection, and the next stream would use it again
        HttpRequest.Builder request = HttpRequest.newBuilder(stream)
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(ANSWER_LIMIT)
                .header("Accept", "text/event-stream");
        known.position().ifPresent(id -> request.header("Last-Event-ID", id));
        token.get().ifPresent(text -> request.header("Authorization", "Bearer " + text));
        HttpResponse<InputStream> response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            if (response.statusCode() != 200) {
                throw new IOException(stream + " answered with status " + response.statusCode());
            }
            heardNanos = System.nanoTime();
            Thread silence = Thread.ofVirtual().start(() -> closeIfSilent(body));
            try {
                EventStream events = new EventStream(body, () -> heardNanos = System.nanoTime());
                while (!closed) {
                    Optional<Event<Boolean>> event = events.next(this::take);
                    if (event.isEmpty()) {
                        return;
                    }
                    known.reached(event.get().id());
                    if (Boolean.TRUE.equals(event.get().data())) {
                        publish();
                    }
                }
            } finally {
                silence.interrupt();
            }
        }
    }

    /** Processes an event; returns whether it changed the view. */
    private boolean take(String type, InputStream data) throws IOException {
        return switch (type) {
            case "snapshot", "reset" -> known.replace(JSON.readValue(data, View.class));
            case "view" -> known.change(JSON.readValue(data, ViewChange.class));
            default -> false;
        };
    }

    private void closeIfSilent(InputStream body) {
        try {
            while (System.nanoTime() - heardNanos < SILENCE_LIMIT.toNanos()) {
                Thread.sleep(SILENCE_LIMIT.dividedBy(10));
            }
            body.close();
        } catch (IOException | InterruptedException e) {
            // the stream is over
        }
    }

    private void publish() {
        View next = known.view();
        long number;
        synchronized (this) {
            view = next;
            number = ++received;
            notifyAll();
        }
        listeners.forEach(listener -> listener.accept(number, next));
    }

    @Override
    public void close() {
        closed = true;
        follower.interrupt();
    }
}
