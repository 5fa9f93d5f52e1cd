package io.groupmembership.e2e.client;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** One connection to a stream of server-sent events, and what has come over it. */
public final class WatchStream implements StartedResources.Part {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client;
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final Thread reader;
    private volatile boolean ended;

    /** One event; the data is parsed. */
    public record Event(String id, String type, JsonNode data) {
        public long view() {
            return data.get("view").asLong();
        }
    }

    private WatchStream(HttpClient client, InputStream stream) {
        this.client = client;
        this.reader = Thread.ofVirtual().name("watch").unstarted(() -> read(stream));
    }

    /** @param lastEventId where to go on from, empty for the present */
    public static WatchStream open(NodeApi node, String path, String lastEventId)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.base().resolve(path + "?watch=true"))
                .header("Accept", "text/event-stream");
        if (!lastEventId.isEmpty()) {
            request.header("Last-Event-ID", lastEventId);
        }
        HttpClient client = node.newClient(node.client().connectTimeout().orElseThrow());
        HttpResponse<InputStream> response = client.send(request.build(), BodyHandlers.ofInputStream());
        if (response.statusCode() != 200) {
            client.shutdownNow();
            throw new IOException("a watch was answered " + response.statusCode());
        }
        WatchStream watch = StartedResources.add(new WatchStream(client, response.body()));
        watch.reader.start();
        return watch;
    }

    private void read(InputStream in) {
        EventStream stream = new EventStream(in);
        String lastId = "";
        try (in) {
            while (true) {
                Optional<EventStream.Event<JsonNode>> event = stream.next((_, data) -> JSON.readTree(data));
                if (event.isEmpty()) {
                    return;
                }
                lastId = event.get().id().isEmpty() ? lastId : event.get().id();
                JsonNode data = event.get().data();
                if (data != null) {
                    events.add(new Event(lastId, event.get().type(), data));
                }
            }
        } catch (IOException e) {
            // the node was killed
        } finally {
            ended = true;
        }
    }

    public List<Event> events() {
        return List.copyOf(events);
    }

    public Event awaitEvent(String what, Predicate<Event> wanted) {
        return await(what)
                .atMost(Nodes.TIMEOUT)
                .until(() -> events.stream().filter(wanted).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    public void awaitEnd() {
        await("end of the stream").atMost(Nodes.TIMEOUT).until(() -> ended);
    }

    @Override
    public void end() {
        client.shutdownNow();
        reader.interrupt();
    }

    @Override
    public String lastWords() {
        List<Event> last = events.subList(Math.max(0, events.size() - 3), events.size());
        return "watch: " + events.size() + " events, the last of them " + last;
    }

    public boolean hasEnded() {
        return ended;
    }
}
