package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Clients that write a large value again and again. Each keeps its node, and ignores Retry-After. */
final class LargeWriters implements AutoCloseable {
    static final String WRITTEN = "written";
    static final String REFUSED = "429 with Retry-After";

    private static final int CLIENTS = 12;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final byte[] value;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();
    private final Map<NodeApi, Integer> written = new ConcurrentHashMap<>();

    /** Starts twelve clients with the largest value. */
    LargeWriters(List<NodeApi> nodes) {
        this(nodes, CLIENTS, Limits.VALUE_BYTES);
    }

    LargeWriters(List<NodeApi> nodes, int count, int valueBytes) {
        value = new byte[valueBytes];
        for (int i = 0; i < count && !nodes.isEmpty(); i++) {
            NodeApi node = nodes.get(i % nodes.size());
            clients.execute(() -> writeUntilInterrupted(node));
        }
    }

    private void writeUntilInterrupted(NodeApi node) {
        try {
            while (true) {
                String outcome = write(node);
                outcomes.merge(outcome, 1, Integer::sum);
                if (outcome.equals(WRITTEN)) {
                    written.merge(node, 1, Integer::sum);
                } else {
                    Thread.sleep(RETRY_DELAY);
                }
            }
        } catch (InterruptedException _) {
            // this is how a client ends
        }
    }

    private String write(NodeApi node) throws InterruptedException {
        try {
            NodeApi.Answer answer = node.putBytes("/v1/namespaces/default/kv/large", value);
            if (answer.status() < 300) {
                return WRITTEN;
            }
            return answer.status() == 429 && answer.header("Retry-After").matches("[1-9]|10")
                    ? REFUSED
                    : String.valueOf(answer.status());
        } catch (IOException _) {
            return "no answer";
        }
    }

    int writtenAt(NodeApi node) {
        return written.getOrDefault(node, 0);
    }

    /** Returns how many writes have had each outcome. */
    Map<String, Integer> outcomes() {
        return new TreeMap<>(outcomes);
    }

    @Override
    public void close() {
        clients.shutdownNow();
        clients.close();
    }
}
