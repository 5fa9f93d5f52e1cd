package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.ShardJson;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.rules.OwnShards;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** {@code /v1/shards}: the shards that the application has. */
final class ShardsApi {
    static final String PATH = "/v1/shards";
    private static final int MAX_WAITING = 8;
    private static final long NANOS_OF_MILLI = 1_000_000;

    private final StatusBoard board;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    ShardsApi(StatusBoard board) {
        this.board = board;
    }

    void serve(HttpListener.Request request, HttpAnswer answer) throws IOException {
        SelfQuery query = new SelfQuery(request.query());
        try {
            if (!List.of("POST", "DELETE").contains(request.method())) {
                answer.with("Allow", "POST, DELETE")
                        .refuse(405, "method-not-allowed", "this path supports POST, DELETE");
            } else if (request.ofPage()) {
                answer.refuse(403, "forbidden", "web pages may not take shards");
            } else if (!board.settings().isLeased()) {
                answer.refuse(409, "no-lease", "only a member with a lease can own shards: use --heartbeat udp");
            } else if (!query.has("reader")) {
                answer.refuse(400, "invalid", "reader is required: a name that no other process uses, such as a UUID");
            } else if (request.method().equals("DELETE")) {
                String reader = query.reader();
                board.tell(agent -> agent.shards().leave(reader));
                answer.send(200, "application/json", "{}");
            } else {
                poll(query, answer);
            }
        } catch (SelfQuery.Invalid e) {
            answer.refuse(400, "invalid", String.valueOf(e.getMessage()));
        }
    }

    private void poll(SelfQuery query, HttpAnswer answer) throws IOException, SelfQuery.Invalid {
        String reader = query.reader();
        int capacity = query.capacity();
        long after = query.version("after").orElse(-1);
        long done = query.version("done").orElse(0);
        OptionalLong started =
                query.startedNanos(board.settings(), BootClock.system().nanos());
        Set<Integer> failing = query.failingShards();
        if (!waiting.tryAcquire()) {
            answer.with("Retry-After", "1")
                    .refuse(429, "too-many-watchers", "at most " + MAX_WAITING + " requests can wait for shards");
            return;
        }
        try {
            OwnShards.Poll poll = board.apply(agent -> agent.shards().ask(reader, capacity, after, done, started));
            board.tell(agent -> agent.shards().reportFailing(reader, failing));
            answer.whenDisconnected(() -> board.tell(_ -> poll.disconnected()));
            answer.send(200, "application/json", json(board.await(_ -> poll.answer())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.release();
        }
    }

    private String json(Ownership.Answer told) {
        return ClusterJson.object(json -> {
            // a string, because it may be too large for JavaScript
            json.writeStringField("version", Long.toString(told.version()));
            json.writeNumberField("count", told.count());
            json.writeNumberField(
                    "leaseRemainingMillis",
                    Math.max(0, told.untilNanos() - board.now().atNanos()) / NANOS_OF_MILLI);
            json.writeNumberField("leaseEndsBoottimeNanos", told.untilNanos());
            json.writeStringField("clock", BootClock.system().source().word());
            SelfApi.writeGrace(json, board.settings());
            ShardJson.write(json, "shards", told.shards());
        });
    }
}
