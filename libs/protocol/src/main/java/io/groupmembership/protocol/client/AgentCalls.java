package io.groupmembership.protocol.client;

import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** The requests of one reader to its agent. */
final class AgentCalls {
    private static final int LIMIT_MILLIS = 2_000;
    /** An agent sends something every 15 seconds, and may need 30 to find a node that answers. */
    private static final int LONG_LIMIT_MILLIS = 45_000;

    /** Enough for all shards of a group. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final String SELF = "/v1/self?";
    private static final String SHARDS = "/v1/shards?";

    private final URI agent;
    private final String reader = "reader=" + UUID.randomUUID();
    private final String started =
            ProcessStart.ofContainer().map(nanos -> "&started=" + nanos).orElse("");

    AgentCalls(URI agent) {
        this.agent = agent;
    }

    /**
     * Passes on the agent's answers until its stream ends. An older agent ignores the parameters that it does not
     * know, and answers once.
     *
     * @param answers returns whether it wants more
     */
    void follow(Predicate<String> answers) throws IOException {
        // the second request is for an agent that has no room for another stream
        if (!read("watch=true&" + reader + started, answers) && !read("watch=false" + started, answers)) {
            throw new IOException("the request was refused: is this the local API of an agent?");
        }
    }

    private boolean read(String query, Predicate<String> answers) throws IOException {
        HttpURLConnection connection = open("GET", SELF + query, LONG_LIMIT_MILLIS);
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                return false;
            }
            InputStream in = connection.getInputStream();
            if (!"text/event-stream".equals(connection.getContentType())) {
                var unused = answers.test(text(in));
                return true;
            }
            EventStream events = new EventStream(in);
            Optional<String> answer;
            do {
                answer = events.next((type, data) -> text(data)).map(EventStream.Event::data);
            } while (answer.filter(answers).isPresent());
            return true;
        } finally {
            connection.disconnect();
        }
    }

    /** Tells the agent that this reader has stopped leading. */
    void acknowledge(String receipt) {
        giveBack("POST", SELF + reader + "&acknowledge=" + receipt);
    }

    /** Gives back this reader's promise, and ends its stream. */
    void close() {
        giveBack("DELETE", SELF + reader);
    }

    /** Returns the agent's answer, which may wait for news. */
    String shards(String query) throws IOException {
        return send("POST", SHARDS + reader + started + query, LONG_LIMIT_MILLIS);
    }

    void leaveShards() {
        giveBack("DELETE", SHARDS + reader);
    }

    private void giveBack(String method, String target) {
        try {
            send(method, target, LIMIT_MILLIS);
        } catch (IOException e) {
            // the agent is gone or too old, so the promise runs out
        }
    }

    void drain(boolean drained) throws IOException {
        send("POST", SELF + "drained=" + drained, LONG_LIMIT_MILLIS);
    }

    private String send(String method, String target, int limitMillis) throws IOException {
        HttpURLConnection connection = open(method, target, limitMillis);
        try {
            int status = connection.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                InputStream problem = connection.getErrorStream();
                throw new IOException("the agent answered with HTTP status " + status
                        + (problem == null ? "" : ": " + text(problem)));
            }
            return text(connection.getInputStream());
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open(String method, String target, int limitMillis) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) agent.resolve(target).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setConnectTimeout(LIMIT_MILLIS);
        connection.setReadTimeout(limitMillis);
        connection.setUseCaches(false);
        return connection;
    }

    @Override
    public String toString() {
        return agent.toString();
    }

    private static String text(InputStream in) throws IOException {
        return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
    }
}
