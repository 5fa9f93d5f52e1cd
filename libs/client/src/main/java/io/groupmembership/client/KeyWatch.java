package io.groupmembership.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.client.http.Failure;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.protocol.api.Keys;
import io.groupmembership.protocol.events.EventStream;
import io.groupmembership.protocol.events.EventStream.Event;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Reports the keys with a prefix, and then their changes: see {@link KeyValues#watch}. If the stream breaks, it resumes
 * at the next server. If that no longer has all changes, the values in between are missed, and only the differences are
 * reported. Thread-safe.
 */
public final class KeyWatch implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    private static final System.Logger LOG = System.getLogger(KeyWatch.class.getName());

    private final BiConsumer<String, Optional<KeyValues.Entry>> listener;
    private final StreamProblem problem;
    private final NodeStream stream;
    private final Thread follower;
    private final CountDownLatch listed = new CountDownLatch(1);

    /** What was last reported for a key. In another cluster, the same version may have another value. */
    private record Reported(long version, int valueHash) {}

    KeyWatch(Servers servers, String path, String name, BiConsumer<String, Optional<KeyValues.Entry>> listener) {
        this.listener = listener;
        this.problem = new StreamProblem(LOG, name, servers);
        this.stream = servers.stream(path);
        this.follower = new Thread(this::follow, "watch of " + name);
        follower.setDaemon(true);
        follower.start();
    }

    /** Waits until the listener has got all keys that existed when the watch began. */
    public void awaitKeys(Duration timeout) throws InterruptedException, TimeoutException {
        if (!listed.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("the keys did not arrive within " + timeout
                    + problem().map(reason -> ": " + reason).orElse(""));
        }
    }

    /** Why no server serves the stream, once all have failed; empty again as soon as one does. */
    public Optional<String> problem() {
        return problem.get();
    }

    private void follow() {
        try {
            stream.follow(new Reader());
        } catch (InterruptedException e) {
            // closed
        }
    }

    private final class Reader implements NodeStream.Reader {
        private final Map<String, Reported> reported = new HashMap<>();
        /** Keys that were reported before a reset, and not listed since. */
        private final Set<String> unconfirmed = new TreeSet<>();

        private Optional<String> position = Optional.empty();

        @Override
        public Optional<String> position() {
            return position;
        }

        @Override
        public void read(InputStream body) throws IOException {
            if (position.isPresent()) {
                problem.onResumed();
            }
            EventStream events = new EventStream(body);
            while (!stream.isStopped()) {
                Optional<Event<byte[]>> event = events.next((type, data) -> data.readAllBytes());
                if (event.isEmpty()) {
                    return;
                }
                byte[] data = event.get().data();
                if (data != null) {
                    take(event.get().type(), data);
                }
                if (!event.get().id().isEmpty()) {
                    position = Optional.of(event.get().id());
                    problem.onWorking();
                }
            }
        }

        private void take(String type, byte[] data) throws IOException {
            switch (type) {
                case "reset" -> {
                    position = Optional.empty();
                    unconfirmed.addAll(reported.keySet());
                }
                case "put" -> put(JSON.readValue(data, Keys.Key.class));
                case "delete" -> delete(JSON.readTree(data).path("key").asText());
                case "synced" -> {
                    unconfirmed.forEach(this::delete);
                    unconfirmed.clear();
                    listed.countDown();
                }
                default -> {}
            }
        }

        private void put(Keys.Key put) throws IOException {
            byte[] value = put.content().orElseThrow(() -> new IOException("the event has no value for " + put.key()));
            unconfirmed.remove(put.key());
            Reported now = new Reported(put.version(), Arrays.hashCode(value));
            if (!now.equals(reported.put(put.key(), now))) {
                report(put.key(), Optional.of(new KeyValues.Entry(put.key(), value, put.version())));
            }
        }

        private void delete(String key) {
            if (reported.remove(key) != null) {
                report(key, Optional.empty());
            }
        }

        @Override
        public void ended(Failure reason, boolean wasRead) {
            problem.onEnded(reason, wasRead && position.isPresent());
        }
    }

    private void report(String key, Optional<KeyValues.Entry> entry) {
        try {
            listener.accept(key, entry);
        } catch (Exception | Error e) {
            LOG.log(System.Logger.Level.WARNING, "a listener of the key " + key + " failed", e);
        }
        // the listener may have set the flag, but only close() ends the watch
        var unused = Thread.interrupted();
    }

    @Override
    public void close() {
        stream.stop();
        follower.interrupt();
    }
}
