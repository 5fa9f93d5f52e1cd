package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Sends the requests that the {@link Candidacy} of one incarnation calls for, on a thread of its own. Only a view shows
 * that a request has had its effect, so it is repeated until then, whatever a node answers.
 */
final class Lead {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    /** Short, because nobody leads meanwhile, and a repeated request does no harm. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    private static final Duration BACKOFF_BASE = Duration.ofMillis(250);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofHours(1);

    private final NodeList nodes;
    private final String membership;
    private final StatusBoard board;
    private final Candidacy candidacy;
    private final ErrorLines errors;
    private final Backoff backoff;
    private final UUID keyPrefix = UUID.randomUUID();
    private final Thread thread;

    /** Call this after the incarnation was admitted. */
    Lead(NodeList nodes, String membership, StatusBoard board, ErrorLines errors, RandomGenerator random) {
        this.nodes = nodes;
        this.membership = membership;
        this.board = board;
        this.errors = errors;
        this.backoff = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        synchronized (board) {
            this.candidacy = board.candidacy();
        }
        this.thread =
                Thread.ofPlatform().name("lead").daemon().stackSize(512 * 1024).start(this::run);
    }

    private Step next() {
        synchronized (board) {
            return candidacy.next(board.nanos());
        }
    }

    private void run() {
        try {
            while (!Thread.interrupted()) {
                long version = board.version();
                Step step = next();
                switch (step) {
                    case Step.Nothing _ -> board.awaitNews(version, IDLE.toNanos());
                    case Step.Wait wait -> board.awaitNews(version, wait.nanos());
                    case Step.GiveUp up -> repeat(step, "can't give up the lead: ", node -> giveUp(node, up.token()));
                    case Step.AskForToken _ ->
                        repeat(step, "can't ask for the lead: ", node -> amend(node, "{\"lead\":true}"));
                    case Step.Report report ->
                        repeat(
                                step,
                                "can't report the check: ",
                                node -> amend(node, "{\"ready\":" + report.ready() + "}"));
                }
            }
        } catch (InterruptedException e) {
            // this incarnation has ended
        }
    }

    private interface Attempt {
        /** Returns the HTTP status. */
        int at(ServerUrl node) throws IOException;
    }

    private void repeat(Step step, String failure, Attempt attempt) throws InterruptedException {
        backoff.reset();
        do {
            ServerUrl node = nodes.current();
            Duration pause = BACKOFF_MOST;
            try {
                int status = attempt.at(node);
                // 404 and 409: the incarnation has left. 422: the key has done its work, in the other form
                if (status != 200 && status != 404 && status != 409 && status != 422) {
                    throw new IOException("HTTP status " + status);
                }
            } catch (IOException e) {
                errors.sayAtTimes(failure + node + ": " + ErrorLines.describe(e));
                nodes.failed(node);
                pause = backoff.next();
            }
            awaitOtherThan(step, pause);
        } while (next().equals(step));
    }

    private void awaitOtherThan(Step step, Duration limit) throws InterruptedException {
        long endNanos = System.nanoTime() + limit.toNanos();
        synchronized (board) {
            while (next().equals(step) && endNanos - System.nanoTime() > 0) {
                board.awaitNews(board.version(), endNanos - System.nanoTime());
            }
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * An older node refuses the token as an unknown field, and gets the request without it. All requests about one
     * token have the same key, so even that node applies only the first of them.
     */
    private int giveUp(ServerUrl node, long token) throws IOException {
        String key = keyPrefix + "-" + token;
        int status = send(node, NodeRequest.write("POST", membership, key, "{\"lead\":false,\"token\":" + token + "}"));
        return status == 400 ? send(node, NodeRequest.write("POST", membership, key, "{\"lead\":false}")) : status;
    }

    private int amend(ServerUrl node, String change) throws IOException {
        return send(node, new NodeRequest("POST", membership, List.of(), change));
    }

    private int send(ServerUrl node, NodeRequest request) throws IOException {
        try (HttpCall call = nodes.call(node)) {
            call.send(request, CONNECT_LIMIT, ANSWER_LIMIT);
            if (call.status() >= 500) {
                throw new IOException(call.problem().detail());
            }
            return call.status();
        }
    }

    /** Sends no further request. */
    void close() {
        thread.interrupt();
    }
}
