package io.groupmembership.sidecar.localapi;

import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.member.GroupPath;
import io.groupmembership.sidecar.member.MemberState;
import io.groupmembership.sidecar.member.Readers;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** {@code /v1/self}: the member's state, at once, when it is as wanted, or with each change. */
final class SelfApi {
    /** Streams and waiting requests. Leaves connections for watchers of the group and for acknowledgements. */
    static final int MAX_WAITING = 32;

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);
    /** A reader whose answer is withheld must keep asking, because that makes the nodes check its pod. */
    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    private final StatusBoard board;
    private final GroupPath path;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    SelfApi(StatusBoard board, GroupPath path) {
        this.board = board;
        this.path = path;
    }

    void get(String text, HttpAnswer answer) throws IOException {
        SelfQuery query = new SelfQuery(text);
        try {
            OptionalLong started = query.startedNanos(BootClock.system().nanos());
            Optional<String> goal = query.waitsFor();
            if (goal.isPresent()) {
                Duration timeout = query.timeout();
                hold(Promises.UNNAMED, started, answer, reader -> await(reader, goal.get(), timeout, answer));
            } else if (query.watches()) {
                boolean isLauncher = query.has("launcher");
                hold(query.reader(), started, answer, reader -> stream(reader, isLauncher, answer));
            } else {
                send(board.readers().open(Promises.UNNAMED, started).answer().orElseThrow(), answer);
            }
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    static boolean isAcknowledgement(String text) {
        return new SelfQuery(text).has("acknowledge");
    }

    void acknowledge(String text, HttpAnswer answer) throws IOException {
        SelfQuery query = new SelfQuery(text);
        try {
            if (board.readers().acknowledge(query.requiredReader(), query.receipt())) {
                answer.send(200, "application/json", "{}");
            } else {
                answer.refuse(
                        409,
                        "still-leading",
                        "the reader still has a promise: acknowledge must be the value in its latest event");
            }
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    static boolean isResignation(String text) {
        return new SelfQuery(text).has("resign");
    }

    void resign(String text, HttpAnswer answer) throws IOException {
        try {
            board.application().resign(new SelfQuery(text).resignedToken());
            answer.send(200, "application/json", "{}");
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    void close(String text, HttpAnswer answer) throws IOException {
        try {
            board.readers().close(new SelfQuery(text).requiredReader());
            answer.send(200, "application/json", "{}");
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    private static void refuse(SelfQuery.Invalid e, HttpAnswer answer) throws IOException {
        answer.refuse(400, "invalid", String.valueOf(e.getMessage()));
    }

    private interface Held {
        void serve(Readers.Reader reader) throws IOException, InterruptedException;
    }

    /** Serves a request that takes its time. It ends as soon as the client has disconnected. */
    private void hold(String name, OptionalLong started, HttpAnswer answer, Held held) throws IOException {
        if (!waiting.tryAcquire()) {
            answer.with("Retry-After", "1")
                    .refuse(
                            429,
                            "too-many-watchers",
                            "at most " + MAX_WAITING + " clients can watch or wait at a time");
            return;
        }
        Readers.Reader reader = board.readers().open(name, started);
        try {
            answer.whenDisconnected(reader::disconnected);
            held.serve(reader);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            reader.disconnected();
            waiting.release();
        }
    }

    private void await(Readers.Reader reader, String goal, Duration timeout, HttpAnswer answer)
            throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        if (goal.equals("leader") && !board.isLeased()) {
            answer.refuse(409, "no-lease", "only a member with a lease can know that it leads: use --heartbeat udp");
            return;
        }
        while (true) {
            long version = board.version();
            Optional<Readers.Answer> told = reader.answer();
            if (told.isEmpty()) {
                return;
            }
            Self self = told.get().self();
            if (goal.equals("leader") ? self.leads() : self.state() == MemberState.MEMBER) {
                send(told.get(), answer);
                return;
            }
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0 || self.state() == MemberState.LEFT) {
                boolean member = self.state() == MemberState.MEMBER;
                answer.refuse(
                        503,
                        member ? "not-leading" : "no-member",
                        member
                                ? "the member does not lead after " + timeout.toSeconds() + " s"
                                : "the agent is not a member now, but "
                                        + self.state().word());
                return;
            }
            board.awaitNews(version, Math.min(leftNanos, ASK_AGAIN.toNanos()));
        }
    }

    /** What makes an event: a change of anything else, such as the view, waits for the next one. */
    private record News(
            MemberState state,
            long token,
            boolean leads,
            @Nullable Long endsNanos,
            OptionalLong receipt,
            StopTime stopTime) {
        static News of(Readers.Answer told, StopTime stopTime) {
            Self self = told.self();
            return new News(self.state(), self.token(), self.leads(), self.leaseEndsNanos(), told.receipt(), stopTime);
        }
    }

    private void stream(Readers.Reader reader, boolean isLauncher, HttpAnswer answer)
            throws IOException, InterruptedException {
        answer.with("Cache-Control", "no-store").begin(200, "text/event-stream");
        LauncherGrace grace = new LauncherGrace(board, reader);
        News last = null;
        long sentNanos = System.nanoTime();
        while (true) {
            long version = board.version();
            Optional<Readers.Answer> told = reader.answer();
            OptionalLong graceEnds = isLauncher && told.isPresent()
                    ? grace.killAtNanos(told.get().self())
                    : OptionalLong.empty();
            if (graceEnds.isPresent()) {
                // the longer promise has another receipt
                told = reader.answer();
            }
            if (told.isEmpty()) {
                return;
            }
            News news = News.of(told.get(), board.application().stopTime());
            if (!news.equals(last) || System.nanoTime() - sentNanos >= KEEP_ALIVE.toNanos()) {
                String event =
                        news.equals(last) ? ": keepalive" : "event: self\ndata: " + json(told.get(), true, graceEnds);
                byte[] bytes = (event + "\n\n").getBytes(StandardCharsets.UTF_8);
                answer.chunk(bytes, bytes.length);
                last = news;
                sentNanos = System.nanoTime();
            }
            board.awaitNews(version, (news.token() == 0 ? ASK_AGAIN : KEEP_ALIVE).toNanos());
        }
    }

    private void send(Readers.Answer told, HttpAnswer answer) throws IOException {
        answer.send(200, "application/json", json(told, false, OptionalLong.empty()));
    }

    private String json(Readers.Answer told, boolean isEvent, OptionalLong graceEnds) {
        Self self = told.self();
        boolean admitted = self.incarnation() > 0;
        return ClusterJson.object(json -> {
            json.writeStringField("state", self.state().word());
            json.writeStringField("namespace", path.namespace());
            json.writeStringField("group", path.group());
            json.writeStringField("memberId", path.memberId());
            // the token's old name
            writeNumber(json, "incarnation", admitted ? self.token() : null);
            writeNumber(json, "view", admitted ? self.view() : null);
            json.writeBooleanField("leader", self.leads());
            writeNumber(json, "leaseRemainingMillis", self.leaseRemainingMillis());
            writeNumber(json, "leaseEndsBoottimeNanos", self.leaseEndsNanos());
            DatagramPath heartbeatPath = self.heartbeatPath();
            json.writeStringField("heartbeatPath", heartbeatPath == null ? null : heartbeatPath.word());
            json.writeStringField("clock", BootClock.system().source().word());
            json.writeStringField("instance", self.instance().toString());
            writeNumber(json, "token", admitted ? self.token() : null);
            if (isEvent) {
                OptionalLong receipt = told.receipt();
                json.writeStringField(
                        "acknowledge", receipt.isPresent() ? Long.toHexString(receipt.getAsLong()) : null);
            }
            if (isEvent && board.application().runsOnlyOnLeader()) {
                writeDeadline(json, self.leads() ? self.leaseEndsNanos() : null, graceEnds);
            }
        });
    }

    /** For the launcher in a pod, which stops the command. */
    private void writeDeadline(JsonGenerator json, @Nullable Long endsNanos, OptionalLong graceEnds)
            throws IOException {
        StopTime time = board.application().stopTime();
        writeNumber(json, "terminateAtBoottimeNanos", endsNanos == null ? null : time.terminateAt(endsNanos));
        Long ofGrace = graceEnds.isPresent() ? graceEnds.getAsLong() : null;
        writeNumber(json, "killAtBoottimeNanos", endsNanos == null ? ofGrace : Long.valueOf(time.killAt(endsNanos)));
        json.writeNumberField(
                "stopSignal", board.application().stopMethod().signal().number());
        json.writeBooleanField("stopFirst", board.application().stopMethod().onlyFirst());
    }

    private static void writeNumber(JsonGenerator json, String field, @Nullable Long number) throws IOException {
        if (number == null) {
            json.writeNullField(field);
        } else {
            json.writeNumberField(field, number);
        }
    }
}
