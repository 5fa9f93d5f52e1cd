package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.rules.MemberState;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The API for whatever monitors the agent's process, such as a balancer, or a kubelet, which can't reach a pod's loopback address. It
 * only answers yes or no, because others can reach it too. Its answers promise nothing, so polls delay no handover.
 */
public final class ProbeApi implements Closeable {
    static final List<String> PATHS = List.of("/healthz", "/readyz", "/serving", "/leader");

    private static final int MAX_CONNECTIONS = 16;
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

    private final HttpListener listener;
    private final StatusBoard board;

    /** Binds the port and starts to serve. Port 0 means any free port. */
    public ProbeApi(InetSocketAddress address, StatusBoard board) throws IOException {
        this.board = board;
        this.listener = new HttpListener(address, MAX_CONNECTIONS, ANSWER_LIMIT, this::serve);
    }

    /**
     * Serves the same API on a connection that the caller reads and writes.
     *
     * @param head the part of a request that has arrived
     * @return the complete response, or no bytes if the request is invalid; empty if more of the head must arrive first
     */
    public static Optional<byte[]> answer(String head, StatusBoard board) {
        if (!head.contains("\r\n\r\n")) {
            return Optional.empty();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Optional<HttpListener.Request> request = HttpListener.parse(head);
        if (request.isPresent()) {
            try {
                serve(request.get(), new HttpAnswer(out), board);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Optional.of(out.toByteArray());
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    private void serve(HttpListener.Request request, HttpAnswer answer) throws IOException {
        serve(request, answer, board);
    }

    /** Any method works like GET, because balancers send HEAD, OPTIONS or POST too. */
    static void serve(HttpListener.Request request, HttpAnswer answer, StatusBoard board) throws IOException {
        if (request.method().equals("HEAD")) {
            answer.omitBody();
        }
        MemberState state = board.now().state();
        if (!PATHS.contains(request.path())) {
            answer.refuse(404, "not-found", "this path does not exist: try " + String.join(", ", PATHS));
        } else if (request.query().equals("trial=passed")
                && !board.apply(agent -> agent.trial().isPassed())) {
            answer.refuse(503, "on-trial", "no pod of this release has led and worked yet");
        } else if (request.path().equals("/healthz")) {
            answer.send(200, "text/plain", "ok\n");
        } else if (state != MemberState.MEMBER) {
            answer.refuse(503, "no-member", "the agent is not a member now, but " + state.word());
        } else if (request.path().equals("/readyz")) {
            answer.send(200, "text/plain", "member\n");
        } else if (request.path().equals("/serving")) {
            hint(
                    answer,
                    board.apply(agent -> agent.application().serves()),
                    "serving",
                    "the member is drained, or its application is not ready");
        } else {
            hint(
                    answer,
                    board.apply(agent -> agent.application().servesAsLeader()),
                    "leading",
                    "the member does not lead, or its application is not ready");
        }
    }

    private static void hint(HttpAnswer answer, boolean holds, String word, String otherwise) throws IOException {
        if (holds) {
            answer.send(200, "text/plain", word + "\n");
        } else {
            answer.refuse(503, "not-" + word, otherwise);
        }
    }

    @Override
    public void close() {
        listener.close();
    }
}
