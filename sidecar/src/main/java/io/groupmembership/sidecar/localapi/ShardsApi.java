package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.ShardJson;
import io.groupmembership.sidecar.localapi.LocalApiQuery.InvalidException;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** Serves {@code /v1/shards}, where the application polls for its shards. */
final class ShardsApi {
    static final String PATH = "/v1/shards";
    private static final int MAX_WAITING = 8;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LockedAgentState state;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    ShardsApi(LockedAgentState state) {
        this.state = state;
    }

    void serve(HttpListener.Request request, ResponseWriter response) throws IOException, InvalidException {
        LocalApiQuery query = new LocalApiQuery(request.query());

        if (!List.of("POST", "DELETE").contains(request.method())) {
            response.with("Allow", "POST, DELETE").refuse(405, "method-not-allowed", "this path supports POST, DELETE");
        } else if (request.isFromWebPage()) {
            response.refuse(403, "forbidden", "web pages may not take shards");
        } else if (!state.settings().isLeased()) {
            response.refuse(409, "no-lease", "only a member with a lease can own shards: use --heartbeat udp");
        } else if (!query.has("reader")) {
            response.refuse(400, "invalid", "reader is required: a name that no other process uses, such as a UUID");
        } else if (request.method().equals("DELETE")) {
            String reader = query.reader();
            state.update(agent -> agent.shards().leave(reader));
            response.send(200, "application/json", "{}");
        } else {
            poll(query, response);
        }
    }

    private void poll(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        String reader = query.reader();
        boolean isClosing = query.isClosing();
        int capacity = query.capacity();
        long after = query.version("after").orElse(-1);
        long done = query.version("done").orElse(0);
        OptionalLong started =
                query.startedNanos(state.settings(), BootClock.system().nanos());
        Set<Integer> failing = query.failingShards();
        Optional<LocalApiQuery.Stopping> stopping = query.stopping();
        if (!waiting.tryAcquire()) {
            response.with("Retry-After", "1")
                    .refuse(429, "too-many-watchers", "at most " + MAX_WAITING + " requests can wait for shards");
            return;
        }
        try {
            MemberShards.Poll poll = state.apply(agent -> {
                if (isClosing) {
                    agent.shards().onClosing(reader);
                }
                return agent.shards().poll(reader, isClosing ? 0 : capacity, after, done, started);
            });
            state.update(agent -> agent.shards().reportFailing(reader, failing));
            stopping.ifPresent(left -> state.update(_ -> poll.confirmAllBut(left.version(), left.shards())));
            response.whenDisconnected(() -> state.update(_ -> poll.onDisconnected()));
            response.send(200, "application/json", json(state.await(_ -> poll.answer())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.release();
        }
    }

    private String json(Ownership.Answer answer) {
        return ClusterJson.object(json -> {
            // a string, because it may be too large for JavaScript
            json.writeStringField("version", Long.toString(answer.version()));
            json.writeNumberField("count", answer.count());
            json.writeNumberField(
                    "leaseRemainingMillis",
                    Math.max(0, answer.untilNanos() - state.snapshot().atNanos()) / NANOS_PER_MILLI);
            json.writeNumberField("leaseEndsBoottimeNanos", answer.untilNanos());
            json.writeStringField("clock", BootClock.system().source().word());
            SelfApi.writeGrace(json, state.settings());
            ShardJson.write(json, "shards", answer.shards());
        });
    }
}
