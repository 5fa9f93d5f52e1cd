package io.groupmembership.e2e.processes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.Limits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Lets the members of a {@link Fleet} take shards. Each follows its own stream, as an agent does, and releases what is
 * recalled at once.
 */
final class FleetShards implements StartedResources.Part {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DATA = "data: ";

    private final Group group;
    private final Semaphore reporting = new Semaphore(64);
    private final List<Thread> threads = new ArrayList<>();

    /** How many shards each member has heard of, while its stream is open and the nodes know that it asks. */
    private final Map<String, Integer> kept = new ConcurrentHashMap<>();

    private volatile Instant heardAt = Instant.EPOCH;
    private volatile String failure = "none";

    private FleetShards(Group group) {
        this.group = group;
    }

    static FleetShards of(Group group, Fleet fleet) {
        FleetShards all = StartedResources.add(new FleetShards(group));
        List<NodeApi> nodes = group.nodes().apis();
        fleet.living().forEach((id, incarnation) -> {
            NodeApi node = nodes.get(all.threads.size() % nodes.size());
            all.threads.add(Thread.ofVirtual().start(() -> all.follow(node, id, incarnation)));
        });
        return all;
    }

    int takers() {
        return kept.size();
    }

    int owned() {
        return kept.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** When a member last got a list that is no repetition. */
    Instant heardAt() {
        return heardAt;
    }

    /** On a plain socket, because 10,000 streams of an HTTP client would take more processor time than the nodes. */
    private void follow(NodeApi node, String id, long incarnation) {
        String path = group.member(id) + "/shards?incarnation=" + incarnation;
        try (Socket socket = new Socket()) {
            report(node, path, JSON.createArrayNode());
            socket.connect(
                    new InetSocketAddress(node.base().getHost(), node.base().getPort()));
            String request = "GET " + path + "&watch=true HTTP/1.1\r\nHost: "
                    + node.base().getAuthority() + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8), 512);
            JsonNode last = JSON.nullNode();
            // each event is one chunk, and the chunk of length 0 ends the stream
            for (String line = lines.readLine(); line != null && !line.equals("0"); line = lines.readLine()) {
                if (!line.startsWith(DATA)) {
                    continue;
                }
                JsonNode list = JSON.readTree(line.substring(DATA.length()));
                if (list.has("kept") && !((ObjectNode) list).without("position").equals(last)) {
                    heardAt = Instant.now();
                    last = list;
                    kept.put(id, list.required("kept").size());
                    if (!list.required("recalled").isEmpty()) {
                        report(node, path, list.required("recalled"));
                    }
                }
            }
        } catch (IOException | InterruptedException e) {
            failure = id + ": " + e;
        } finally {
            kept.remove(id);
        }
    }

    private void report(NodeApi node, String path, JsonNode released) throws IOException, InterruptedException {
        reporting.acquire();
        try {
            NodeApi.Answer answer = node.post(path, Map.of("capacity", Limits.SHARDS, "released", released));
            if (answer.status() != 204) {
                throw new IOException(answer.toString());
            }
        } finally {
            reporting.release();
        }
    }

    @Override
    public void end() {
        threads.forEach(Thread::interrupt);
    }

    @Override
    public String lastWords() {
        return "shards: " + takers() + " takers have " + owned() + "; last failure: " + failure;
    }
}
