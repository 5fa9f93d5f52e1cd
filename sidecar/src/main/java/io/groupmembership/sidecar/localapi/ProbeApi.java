package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.rules.lease.MemberState;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The API for whatever monitors the agent's process, such as a balancer, or a kubelet, which can't reach a pod's
 * loopback address. Others can reach it too, so it only answers yes or no, and tells the operator why the nodes refuse a
 * sidecar's join. Its answers promise nothing, so polls delay no handover.
 */
public final class ProbeApi implements Closeable {
    static final List<String> PATHS = List.of("/healthz", "/readyz", "/serving", "/leader");

    /**
     * With this header, a probe passes only if the member has joined, and is fit or works as the leader. With the value
     * {@code fit}, it need not be a member any more. This is not in the query, because sidecars of 0.6.0 would then
     * ignore the trial too.
     */
    private static final String STANDBY_HEADER = "GM-Standby";

    private static final int MAX_CONNECTIONS = 16;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private final HttpListener listener;

    /** Binds the port and starts to serve. Port 0 means any free port. */
    public ProbeApi(InetSocketAddress address, LockedAgentState state) throws IOException {
        listener = new HttpListener(address, MAX_CONNECTIONS, RESPONSE_TIMEOUT, (in, out) -> serve(in, out, state));
    }

    /**
     * Serves the same API on a connection that the caller reads and writes.
     *
     * @param head the part of a request that has arrived
     * @param mayWait whether a sidecar's readiness probe may wait for the join. The kubelet would report a 503 as a Warning
     * @return the complete response, or no bytes if the request is invalid; empty if more of the head must arrive first,
     *     or if the request waits
     */
    public static Optional<byte[]> answer(String head, boolean mayWait, LockedAgentState state) {
        if (!head.contains("\r\n\r\n")) {
            return Optional.empty();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Optional<HttpListener.Request> request = HttpListener.parse(head);
        if (mayWait
                && request.filter(one -> one.query().equals("wait=member")).isPresent()
                && state.snapshot().state() == MemberState.JOINING) {
            return Optional.empty();
        }
        if (request.isPresent()) {
            try {
                serve(request.get(), new ResponseWriter(out), state);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Optional.of(out.toByteArray());
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    /** Any method works like GET, because balancers send HEAD, OPTIONS or POST too. */
    static void serve(HttpListener.Request request, ResponseWriter response, LockedAgentState state)
            throws IOException {
        if (request.method().equals("HEAD")) {
            response.omitBody();
        }
        MemberState memberState = state.snapshot().state();
        Optional<String> standby = request.header(STANDBY_HEADER);
        if (!PATHS.contains(request.path())) {
            response.refuse(404, "not-found", "this path does not exist: try " + String.join(", ", PATHS));
        } else if (request.query().equals("trial=passed")
                && !state.apply(agent -> agent.trial().pollPassed())) {
            response.refuse(503, "on-trial", "no pod of this release has led and worked yet");
        } else if (request.query().equals("ports=open")
                && !state.apply(agent -> agent.lifecycle().hasAddress())) {
            response.refuse(503, "starting", "the heartbeat port is not open yet");
        } else if (standby.isPresent()
                && !state.apply(agent -> agent.standbyCheck().isFitOrWorking())) {
            response.refuse(503, "unfit", "the standby check does not pass");
        } else if (standby.isPresent()
                && state.apply(agent -> agent.member().hasBeenMember())
                && standby.get().equals("fit")) {
            response.send(200, "text/plain", "fit\n");
        } else if (request.path().equals("/healthz") && standby.isEmpty()) {
            response.send(200, "text/plain", "ok\n");
        } else if (memberState != MemberState.MEMBER) {
            Optional<String> refusal = state.apply(agent -> agent.lifecycle().refusal());
            response.refuse(
                    503,
                    refusal.isPresent() ? "join-refused" : "no-member",
                    refusal.orElse("the agent is not a member now, but " + memberState.word()));
        } else if (request.path().equals("/readyz")) {
            response.send(200, "text/plain", "member\n");
        } else if (request.path().equals("/serving")) {
            hint(
                    response,
                    state.apply(agent -> agent.application().serves()),
                    "serving",
                    "the member is drained or stands by, or its application is not ready");
        } else {
            hint(
                    response,
                    state.apply(agent -> agent.application().servesAsLeader()),
                    "leading",
                    "the member does not lead, or its application is not ready");
        }
    }

    private static void hint(ResponseWriter response, boolean holds, String word, String otherwise) throws IOException {
        if (holds) {
            response.send(200, "text/plain", word + "\n");
        } else {
            response.refuse(503, "not-" + word, otherwise);
        }
    }

    @Override
    public void close() {
        listener.close();
    }
}
