package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.StoredResults;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.member.ErrorLog;
import java.io.IOException;
import java.util.List;

/** Sends one request of the application to one node after another, for as long as that does no harm. */
final class ForwardedRequest {
    private final NodeList nodes;
    private final NodeRequest request;
    private final byte[] value;
    private final List<HttpCall> attempts;
    private volatile boolean isCancelled;
    private String lastFailure = "";

    ForwardedRequest(NodeList nodes, NodeRequest request, byte[] value) {
        this.nodes = nodes;
        this.request = request;
        this.value = value;
        this.attempts = nodes.currentFirst().stream()
                .map(node -> nodes.forwardingCall(node, request, value.length))
                .toList();
    }

    /** No node gave an answer that the application can use. */
    static final class Unanswered extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean mayHaveWritten;

        private Unanswered(String reason, boolean mayHaveWritten) {
            super(reason);
            this.mayHaveWritten = mayHaveWritten;
        }

        boolean mayHaveWritten() {
            return mayHaveWritten;
        }
    }

    /** Also ends a write that blocks, and a stream that nobody reads any more. Any thread may call this. */
    void cancel() {
        isCancelled = true;
        attempts.forEach(Closeables::closeQuietly);
    }

    /** Returns the call that has the response for the application. The caller closes it. */
    HttpCall send() throws Unanswered {
        return request.method().equals("GET") ? read() : write();
    }

    private HttpCall read() throws Unanswered {
        for (HttpCall call : attempts) {
            if (!isCancelled && getsResponse(call) && (call.status() < 500 || isLast(call))) {
                return call;
            }
            Closeables.closeQuietly(call);
        }
        throw new Unanswered(lastFailure, false);
    }

    /**
     * The application must learn if a write's outcome is unknown, and can retry it with its key. The agent repeats a write
     * only if it has such a key, and a kept connection has failed. After that, only a stored result is final.
     */
    private HttpCall write() throws Unanswered {
        boolean mayHaveWritten = false;
        for (HttpCall call : attempts) {
            if (!isCancelled && getsResponse(call)) {
                boolean isRepetition = mayHaveWritten || call.lostKeptConnection();
                if (!isRepetition || acceptRepetition(call)) {
                    return call;
                }
            }
            Closeables.closeQuietly(call);
            mayHaveWritten |= call.wasConnected();
            if (call.wasConnected() && !call.lostKeptConnection()) {
                break;
            }
        }
        throw new Unanswered(lastFailure, mayHaveWritten);
    }

    private boolean getsResponse(HttpCall call) {
        try {
            ForwardingTimeouts.send(call, request, value, isLast(call));
        } catch (IOException e) {
            onFailure(call, e);
            return false;
        }
        if (call.status() >= 500) {
            nodes.onFailure(call.node());
            lastFailure = call.node() + ": status " + call.status();
        }
        return true;
    }

    /** Accepts the response to a repeated write if it is the stored result, and otherwise records it as a failure. */
    private boolean acceptRepetition(HttpCall call) {
        if (call.status() < 300) {
            return true;
        }
        try {
            Problem problem = call.peekProblem();
            lastFailure = call.node() + ": " + problem.detail();
            return StoredResults.isStored(call.status(), problem.type().replace(Problem.TYPE_PREFIX, ""));
        } catch (IOException e) {
            onFailure(call, e);
            return false;
        }
    }

    private void onFailure(HttpCall call, IOException cause) {
        nodes.onFailure(call.node());
        lastFailure = call.node() + ": " + ErrorLog.describe(cause);
    }

    private boolean isLast(HttpCall call) {
        return call.equals(attempts.getLast());
    }
}
