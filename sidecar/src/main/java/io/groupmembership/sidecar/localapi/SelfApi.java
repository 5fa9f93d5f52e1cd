package io.groupmembership.sidecar.localapi;

import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.member.GroupPath;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.rules.MemberState;
import io.groupmembership.sidecar.rules.Readers;
import io.groupmembership.sidecar.rules.Self;
import io.groupmembership.sidecar.rules.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /v1/self}: the member's state, at once, when it is as wanted, or with each change. */
final class SelfApi {
    /** Streams and waiting requests. Leaves connections for watchers of the group and for acknowledgements. */
    static final int MAX_WAITING = 32;

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);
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
            OptionalLong started =
                    query.startedNanos(board.settings(), BootClock.system().nanos());
            Optional<String> goal = query.waitsFor();
            Readers.Work work = query.work();
            if (goal.isPresent()) {
                Duration timeout = query.timeout();
                hold(
                        Promises.UNNAMED,
                        started,
                        Readers.Work.UNKNOWN,
                        answer,
                        reader -> await(reader, goal.get(), timeout, answer));
            } else if (query.watches()) {
                boolean isLauncher = query.has("launcher");
                hold(query.reader(), started, work, answer, reader -> stream(reader, work, isLauncher, answer));
            } else if (work.job().isPresent()) {
                answer.send(200, "application/json", json(askOnce(query.reader(), started, work), work, true));
            } else {
                send(
                        board.apply(agent -> agent.readers()
                                        .open(Promises.UNNAMED, started)
                                        .answer())
                                .orElseThrow(),
                        answer);
            }
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    private Readers.Answer askOnce(String name, OptionalLong started, Readers.Work work) {
        return board.apply(agent -> {
            Readers.Reader reader = agent.readers().open(name, started, work);
            Readers.Answer told = reader.answer().orElseThrow();
            reader.disconnected();
            return told;
        });
    }

    static boolean isAcknowledgement(String text) {
        return new SelfQuery(text).has("acknowledge");
    }

    void acknowledge(String text, HttpAnswer answer) throws IOException {
        SelfQuery query = new SelfQuery(text);
        try {
            String reader = query.requiredReader();
            long receipt = query.receipt();
            if (board.apply(agent -> agent.readers().acknowledge(reader, receipt))) {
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
            long token = new SelfQuery(text).token("resign");
            board.tell(agent -> agent.application().resign(token, Duration.ZERO));
            answer.send(200, "application/json", "{}");
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    void close(String text, HttpAnswer answer) throws IOException {
        try {
            String reader = new SelfQuery(text).requiredReader();
            board.tell(agent -> agent.readers().close(reader));
            answer.send(200, "application/json", "{}");
        } catch (SelfQuery.Invalid e) {
            refuse(e, answer);
        }
    }

    static void refuse(SelfQuery.Invalid e, HttpAnswer answer) throws IOException {
        answer.refuse(400, "invalid", String.valueOf(e.getMessage()));
    }

    private interface Held {
        void serve(Readers.Reader reader) throws IOException, InterruptedException;
    }

    /** Serves a request that takes its time. It ends as soon as the client has disconnected. */
    private void hold(String name, OptionalLong started, Readers.Work work, HttpAnswer answer, Held held)
            throws IOException {
        if (!waiting.tryAcquire()) {
            answer.with("Retry-After", "1")
                    .refuse(
                            429,
                            "too-many-watchers",
                            "at most " + MAX_WAITING + " clients can watch or wait at a time");
            return;
        }
        Readers.Reader reader = board.apply(agent -> agent.readers().open(name, started, work));
        Runnable disconnected = () -> board.tell(_ -> reader.disconnected());
        try {
            answer.whenDisconnected(disconnected);
            held.serve(reader);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnected.run();
            waiting.release();
        }
    }

    private void await(Readers.Reader reader, String goal, Duration timeout, HttpAnswer answer)
            throws IOException, InterruptedException {
        if (goal.equals("leader") && !board.settings().isLeased()) {
            answer.refuse(409, "no-lease", "only a member with a lease can know that it leads: use --heartbeat udp");
            return;
        }
        Predicate<Self> isReached = goal.equals("leader") ? Self::leads : self -> self.state() == MemberState.MEMBER;
        Predicate<Self> isFinal = isReached.or(self -> self.state() == MemberState.LEFT);
        Optional<Readers.Answer> told = await(
                        reader, () -> reader.answer().filter(one -> isFinal.test(one.self())), timeout)
                .or(() -> board.apply(_ -> reader.answer()));
        if (told.isEmpty()) {
            return;
        }
        Self self = told.get().self();
        if (isReached.test(self)) {
            send(told.get(), answer);
        } else if (self.state() == MemberState.MEMBER) {
            answer.refuse(503, "not-leading", "the member does not lead after " + timeout.toSeconds() + " s");
        } else {
            answer.refuse(
                    503,
                    "no-member",
                    "the agent is not a member now, but " + self.state().word());
        }
    }

    /** Empty after the time limit, or once the reader has ended. */
    private Optional<Readers.Answer> await(
            Readers.Reader reader, Supplier<Optional<Readers.Answer>> due, Duration limit) throws InterruptedException {
        return board.await(_ -> Optional.of(due.get()).filter(told -> told.isPresent() || reader.hasEnded()), limit)
                .flatMap(told -> told);
    }

    private void stream(Readers.Reader reader, Readers.Work work, boolean isLauncher, HttpAnswer answer)
            throws IOException, InterruptedException {
        answer.with("Cache-Control", "no-store").begin(200, "text/event-stream");
        while (true) {
            Optional<Readers.Answer> told = await(reader, () -> reader.news(isLauncher), KEEP_ALIVE);
            if (told.isEmpty() && board.apply(_ -> reader.hasEnded())) {
                return;
            }
            String event = told.map(news -> "event: self\ndata: " + json(news, work, true))
                    .orElse(": keepalive");
            byte[] bytes = (event + "\n\n").getBytes(StandardCharsets.UTF_8);
            answer.chunk(bytes, bytes.length);
        }
    }

    private void send(Readers.Answer told, HttpAnswer answer) throws IOException {
        answer.send(200, "application/json", json(told, Readers.Work.UNKNOWN, false));
    }

    private String json(Readers.Answer told, Readers.Work work, boolean isEvent) {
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
            if (work.job().isPresent()) {
                json.writeStringField("job", work.job().get());
            }
            if (work.wantsGrace()) {
                writeGrace(json, board.settings());
            }
            if (isEvent) {
                OptionalLong receipt = told.receipt();
                json.writeStringField(
                        "acknowledge", receipt.isPresent() ? Long.toHexString(receipt.getAsLong()) : null);
            }
            if (isEvent && board.settings().whileLeader().isPresent()) {
                writeDeadline(json, told);
            }
        });
    }

    /** Tells a library how long to wait for its work when it is closed. */
    static void writeGrace(JsonGenerator json, Settings settings) throws IOException {
        if (settings.stop().grace().isPositive()) {
            json.writeNumberField("stopGraceMillis", settings.stop().grace().toMillis());
        }
    }

    /** For the launcher in a pod, which stops the command. */
    private void writeDeadline(JsonGenerator json, Readers.Answer told) throws IOException {
        StopTime time = told.stopTime();
        Long endsNanos = told.self().leads() ? told.self().leaseEndsNanos() : null;
        OptionalLong graceEnds = told.graceEndsNanos();
        writeNumber(json, "terminateAtBoottimeNanos", endsNanos == null ? null : time.terminateAt(endsNanos));
        Long ofGrace = graceEnds.isPresent() ? graceEnds.getAsLong() : null;
        writeNumber(json, "killAtBoottimeNanos", endsNanos == null ? ofGrace : Long.valueOf(time.killAt(endsNanos)));
        json.writeNumberField("stopSignal", board.settings().stop().signal().number());
        json.writeBooleanField("stopFirst", board.settings().stop().onlyFirst());
    }

    private static void writeNumber(JsonGenerator json, String field, @Nullable Long number) throws IOException {
        if (number == null) {
            json.writeNullField(field);
        } else {
            json.writeNumberField(field, number);
        }
    }
}
