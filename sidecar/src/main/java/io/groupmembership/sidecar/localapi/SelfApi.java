package io.groupmembership.sidecar.localapi;

import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.localapi.LocalApiQuery.InvalidException;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry.Answer;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry.Reader;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry.Work;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/self}, the member's state. A client can read it, wait for a certain state, or watch its changes.
 */
final class SelfApi {
    /**
     * The maximum of streams and waiting requests. It leaves connections for the group's watchers and acknowledgements.
     */
    static final int MAX_WAITING = 32;

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);
    private final LockedAgentState state;
    private final MemberPaths paths;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    SelfApi(LockedAgentState state, MemberPaths paths) {
        this.state = state;
        this.paths = paths;
    }

    void get(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        OptionalLong started =
                query.startedNanos(state.settings(), BootClock.system().nanos());
        Optional<String> goal = query.waitsFor();
        Work work = query.work();
        if (goal.isPresent()) {
            Duration timeout = query.timeout();
            serveLongRequest(
                    Promises.UNNAMED,
                    started,
                    Work.UNKNOWN,
                    response,
                    reader -> await(reader, goal.get(), timeout, response));
        } else if (query.watches()) {
            boolean isLauncher = query.has("launcher");
            serveLongRequest(
                    query.reader(), started, work, response, reader -> stream(reader, work, isLauncher, response));
        } else if (work.job().isPresent()) {
            response.send(200, "application/json", json(readOnce(query.reader(), started, work), work, true));
        } else {
            Optional<Answer> answer = state.apply(
                    agent -> agent.readers().open(Promises.UNNAMED, started).answer());
            send(answer.orElseThrow(), response);
        }
    }

    private Answer readOnce(String name, OptionalLong started, Work work) {
        return state.apply(agent -> {
            Reader reader = agent.readers().open(name, started, work);
            Answer answer = reader.answer().orElseThrow();
            reader.onDisconnected();
            return answer;
        });
    }

    void acknowledge(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        String reader = query.requiredReader();
        long receipt = query.receipt();
        if (state.apply(agent -> agent.readers().acknowledge(reader, receipt))) {
            response.send(200, "application/json", "{}");
        } else {
            response.refuse(
                    409,
                    "still-leading",
                    "the reader still has a promise: acknowledge must be the value in its latest event");
        }
    }

    void resign(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        long token = query.token("resign");
        state.update(agent -> agent.application().resign(token, Duration.ZERO));
        response.send(200, "application/json", "{}");
    }

    void close(LocalApiQuery query, ResponseWriter response) throws IOException, InvalidException {
        String reader = query.requiredReader();
        state.update(agent -> agent.readers().close(reader));
        response.send(200, "application/json", "{}");
    }

    private interface LongRequest {
        void serve(Reader reader) throws IOException, InterruptedException;
    }

    /** Serves a request that takes its time. It ends as soon as the client has disconnected. */
    private void serveLongRequest(
            String name, OptionalLong started, Work work, ResponseWriter response, LongRequest request)
            throws IOException {
        if (!waiting.tryAcquire()) {
            response.with("Retry-After", "1")
                    .refuse(
                            429,
                            "too-many-watchers",
                            "at most " + MAX_WAITING + " clients can watch or wait at a time");
            return;
        }
        Reader reader = state.apply(agent -> agent.readers().open(name, started, work));
        state.update(_ -> reader.onWaiting());
        Runnable disconnected = () -> state.update(_ -> reader.onDisconnected());
        try {
            response.whenDisconnected(disconnected);
            request.serve(reader);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnected.run();
            waiting.release();
        }
    }

    private void await(Reader reader, String goal, Duration timeout, ResponseWriter response)
            throws IOException, InterruptedException {
        if (goal.equals("leader") && !state.settings().isLeased()) {
            response.refuse(409, "no-lease", "only a member with a lease can know that it leads: use --heartbeat udp");
            return;
        }
        Predicate<MemberSnapshot> isReached =
                goal.equals("leader") ? MemberSnapshot::leads : self -> self.state() == MemberState.MEMBER;
        Predicate<MemberSnapshot> isFinal = isReached.or(self -> self.state() == MemberState.LEFT);
        Optional<Answer> answer = await(reader, () -> reader.answer().filter(one -> isFinal.test(one.self())), timeout)
                .or(() -> state.apply(_ -> reader.answer()));
        if (answer.isEmpty()) {
            return;
        }
        MemberSnapshot self = answer.get().self();
        if (isReached.test(self)) {
            send(answer.get(), response);
        } else if (self.state() == MemberState.MEMBER) {
            response.refuse(503, "not-leading", "the member does not lead after " + timeout.toSeconds() + " s");
        } else {
            response.refuse(
                    503,
                    "no-member",
                    "the agent is not a member now, but " + self.state().word());
        }
    }

    /** Waits for an answer. Returns empty after the timeout, or once the reader has ended. */
    private Optional<Answer> await(Reader reader, Supplier<Optional<Answer>> due, Duration timeout)
            throws InterruptedException {
        return state.await(
                        _ -> Optional.of(due.get()).filter(answer -> answer.isPresent() || reader.hasEnded()), timeout)
                .flatMap(answer -> answer);
    }

    private void stream(Reader reader, Work work, boolean isLauncher, ResponseWriter response)
            throws IOException, InterruptedException {
        response.with("Cache-Control", "no-store").begin(200, "text/event-stream");
        while (true) {
            Optional<Answer> answer = await(reader, () -> reader.nextEvent(isLauncher), KEEP_ALIVE);
            if (answer.isEmpty() && state.apply(_ -> reader.hasEnded())) {
                return;
            }
            String event = answer.map(news -> "event: self\ndata: " + json(news, work, true))
                    .orElse(": keepalive");
            byte[] bytes = (event + "\n\n").getBytes(StandardCharsets.UTF_8);
            response.chunk(bytes, bytes.length);
        }
    }

    private void send(Answer answer, ResponseWriter response) throws IOException {
        response.send(200, "application/json", json(answer, Work.UNKNOWN, false));
    }

    private String json(Answer answer, Work work, boolean isEvent) {
        MemberSnapshot self = answer.self();
        boolean admitted = self.incarnation() > 0;
        return ClusterJson.object(json -> {
            json.writeStringField("state", self.state().word());
            json.writeStringField("namespace", paths.namespace());
            json.writeStringField("group", paths.group());
            json.writeStringField("memberId", paths.memberId());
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
                writeGrace(json, state.settings());
            }
            if (isEvent) {
                OptionalLong receipt = answer.receipt();
                json.writeStringField(
                        "acknowledge", receipt.isPresent() ? Long.toHexString(receipt.getAsLong()) : null);
            }
            if (isEvent && state.settings().whileLeader().isPresent()) {
                writeDeadline(json, answer);
            }
        });
    }

    /** Tells a library how long to wait for its work when it is closed. */
    static void writeGrace(JsonGenerator json, AgentSettings settings) throws IOException {
        if (settings.stop().grace().isPositive()) {
            json.writeNumberField("stopGraceMillis", settings.stop().grace().toMillis());
        }
    }

    /** Writes the deadlines and the signal with which the launcher in a pod stops the command. */
    private void writeDeadline(JsonGenerator json, Answer answer) throws IOException {
        StopTime time = answer.stopTime();
        Long endsNanos = answer.self().leads() ? answer.self().leaseEndsNanos() : null;
        OptionalLong graceEnds = answer.graceEndsNanos();
        writeNumber(json, "terminateAtBoottimeNanos", endsNanos == null ? null : time.terminateAt(endsNanos));
        Long ofGrace = graceEnds.isPresent() ? graceEnds.getAsLong() : null;
        writeNumber(json, "killAtBoottimeNanos", endsNanos == null ? ofGrace : Long.valueOf(time.killAt(endsNanos)));
        json.writeNumberField("stopSignal", state.settings().stop().signal().number());
        json.writeBooleanField("stopFirst", state.settings().stop().onlyFirst());
    }

    private static void writeNumber(JsonGenerator json, String field, @Nullable Long number) throws IOException {
        if (number == null) {
            json.writeNullField(field);
        } else {
            json.writeNumberField(field, number);
        }
    }
}
