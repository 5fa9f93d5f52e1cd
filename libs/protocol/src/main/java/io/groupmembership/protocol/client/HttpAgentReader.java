package io.groupmembership.protocol.client;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sends the requests of one reader to its agent over HTTP. */
final class HttpAgentReader implements AgentReader {
    private static final int TIMEOUT_MILLIS = 2_000;
    /** An agent sends something every 15 seconds, and may need 30 to find a node that answers. */
    private static final int LONG_TIMEOUT_MILLIS = 45_000;

    /** The largest response that is read. It is enough for all shards of a group. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final String SELF = "/v1/self?";
    private static final String SHARDS = "/v1/shards?";

    private final URI agent;
    private final LeaseClock clock;
    private final int shortTimeoutMillis;
    private final ClockOffset offset = new ClockOffset();
    private final String reader = "reader=" + UUID.randomUUID();
    private final String started =
            ProcessStart.ofContainer().map(nanos -> "&started=" + nanos).orElse("");

    HttpAgentReader(URI agent) {
        this(agent, BootClock.system(), TIMEOUT_MILLIS);
    }

    HttpAgentReader(URI agent, LeaseClock clock, int shortTimeoutMillis) {
        this.agent = agent;
        this.clock = clock;
        this.shortTimeoutMillis = shortTimeoutMillis;
    }

    @Override
    public void follow(Optional<String> job, boolean wantsGrace, Predicate<State> answers) throws IOException {
        String query = reader + started + "&grace=" + wantsGrace
                + job.map(name -> "&job=" + name).orElse("");
        offset.forget();
        Outcome outcome;
        do {
            outcome = read("watch=true&" + query, job, answers);
        } while (outcome == Outcome.IMPRECISE);
        // the second request is for an agent that has no room for another stream
        if (outcome == Outcome.REFUSED && read("watch=false&" + query, job, answers) == Outcome.REFUSED) {
            throw new IOException("the request was refused: is this the local API of an agent?");
        }
    }

    private enum Outcome {
        ENDED,
        REFUSED,
        /** A new request must measure the agent's clock. */
        IMPRECISE
    }

    private Outcome read(String query, Optional<String> job, Predicate<State> answers) throws IOException {
        HttpURLConnection connection = open("GET", SELF + query, LONG_TIMEOUT_MILLIS);
        try {
            long sentNanos = clock.nanos();
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                return Outcome.REFUSED;
            }
            InputStream in = connection.getInputStream();
            if (!"text/event-stream".equals(connection.getContentType())) {
                var unused = answers.test(state(text(in), job, sentNanos));
                return Outcome.ENDED;
            }
            EventStream events = new EventStream(in);
            for (boolean isFirst = true; ; isFirst = false) {
                Optional<String> json = events.next((type, data) -> text(data)).map(EventStream.Event::data);
                if (json.isEmpty() || !answers.test(state(json.get(), job, sentNanos))) {
                    return Outcome.ENDED;
                }
                if (!isFirst && !offset.isPrecise()) {
                    return Outcome.IMPRECISE;
                }
            }
        } finally {
            connection.disconnect();
        }
    }

    private State state(String json, Optional<String> job, long sentNanos) throws IOException {
        if (job.isPresent() && !job.equals(SelfAnswer.field(json, "job", "\"([^\"]+)\""))) {
            throw new UnsupportedException("the job " + job.get() + " can't run: upgrade the agent to 0.4.0 or newer");
        }
        Optional<SelfAnswer> self = SelfAnswer.read(json).filter(SelfAnswer::isMember);
        return new State(
                self.map(SelfAnswer::incarnation).orElse(0L),
                leaseEnd(json, self.map(SelfAnswer::leaseEndsNanos), sentNanos),
                self.filter(SelfAnswer::leader).isPresent(),
                SelfAnswer.receipt(json),
                SelfAnswer.nanosOf(json, "stopGraceMillis"));
    }

    /** @param endsNanos by the agent's clock; empty without a lease */
    private long leaseEnd(String json, Optional<Long> endsNanos, long sentNanos) throws IOException {
        String agentClock = SelfAnswer.field(json, "clock", "\"([a-z_]+)\"").orElse("");
        if (endsNanos.isPresent()
                && !(BootClock.system().source().isShared() && BootClock.Source.isShared(agentClock))) {
            throw new UnsupportedException(
                    "a lease needs Linux, whose boot clock counts a suspension. Tests can use a FakeAgent");
        }
        long remainingNanos = endsNanos.isPresent() ? SelfAnswer.nanosOf(json, "leaseRemainingMillis") : 0;
        return offset.leaseEnd(sentNanos, clock.nanos(), endsNanos.orElse(0L), remainingNanos);
    }

    @Override
    public void acknowledge(String receipt) {
        release("POST", SELF + reader + "&acknowledge=" + receipt);
    }

    @Override
    public void resign(long token) throws IOException {
        send("POST", SELF + "resign=" + token, shortTimeoutMillis);
    }

    @Override
    public void reportFailure(long token) {
        try {
            send("POST", SELF + "failed=" + token, shortTimeoutMillis);
        } catch (IOException e) {
            // the failure is in the log anyway
        }
    }

    @Override
    public void close() {
        release("DELETE", SELF + reader);
    }

    @Override
    public ShardsAnswer shards(OptionalLong after, ShardStatus status) throws IOException {
        String query = reader + started + "&capacity=" + status.capacity() + "&done=" + status.done() + "&failing="
                + joined(status.failing())
                + (status.isClosing() ? "&closing=true" : "")
                + (status.seen() == 0 ? "" : "&stopping=" + status.seen() + ":" + joined(status.stopping()));
        ShardsAnswer answer = shards(after.isPresent() ? query + "&after=" + after.getAsLong() : query);
        return after.isEmpty() || offset.isPrecise() ? answer : shards(query);
    }

    private static String joined(List<Integer> shards) {
        return shards.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private ShardsAnswer shards(String query) throws IOException {
        long sentNanos = clock.nanos();
        try {
            String json = send("POST", SHARDS + query, LONG_TIMEOUT_MILLIS);
            ShardsAnswer answer = ShardsAnswer.read(json);
            return answer.endingAt(leaseEnd(json, Optional.of(answer.endsNanos()), sentNanos));
        } catch (IOException e) {
            offset.forget();
            throw e;
        }
    }

    @Override
    public void leaveShards() {
        release("DELETE", SHARDS + reader);
    }

    private void release(String method, String target) {
        try {
            send(method, target, shortTimeoutMillis);
        } catch (IOException e) {
            // the agent is gone, so the promise runs out
        }
    }

    @Override
    public void drain(boolean drained) throws IOException {
        send("POST", SELF + "drained=" + drained, LONG_TIMEOUT_MILLIS);
    }

    private String send(String method, String target, int timeoutMillis) throws IOException {
        HttpURLConnection connection = open(method, target, timeoutMillis);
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

    private HttpURLConnection open(String method, String target, int timeoutMillis) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) agent.resolve(target).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setConnectTimeout(shortTimeoutMillis);
        connection.setReadTimeout(timeoutMillis);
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
