package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.lease.MemberState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * An event stream to a watcher: a node's bytes as they arrive and, between its events, the agent's own events {@code
 * member} and {@code fenced}. These have no id, so a watcher resumes after the node's last event. The first one reports
 * the state when the watch begins.
 *
 * <p>A separate thread waits for the agent's events, because the other one waits for the node, and because the thread
 * that detects that the member is fenced must not wait for a watcher that has stopped reading.
 */
final class WatchRelay implements Closeable {
    private final ResponseWriter response;
    private final LockedAgentState state;
    private final Closeable source;
    private final Thread stateThread;
    private String pending = "";
    private int newlines = 2;
    private volatile boolean closed;

    /** @param source is closed when the watcher disconnects */
    WatchRelay(ResponseWriter response, LockedAgentState state, Closeable source) {
        this.response = response;
        this.state = state;
        this.source = source;
        this.stateThread =
                Thread.ofPlatform().name("watch").daemon().stackSize(256 * 1024).unstarted(this::sendStateChanges);
        stateThread.start();
    }

    /** Forwards bytes of a node's stream. */
    synchronized void forward(byte[] bytes, int count) throws IOException {
        int sent = 0;
        for (int i = 0; i < count; i++) {
            newlines = bytes[i] == '\n' ? newlines + 1 : bytes[i] == '\r' ? newlines : 0;
            if (newlines >= 2 && !pending.isEmpty()) {
                send(bytes, sent, i + 1);
                sent = i + 1;
                sendPending();
            }
        }
        send(bytes, sent, count);
    }

    private void sendStateChanges() {
        long number = -1;
        try {
            while (!closed) {
                long after = number;
                for (LocalMember.Change change : state.await(
                        agent -> Optional.of(agent.member().changesAfter(after)).filter(all -> !all.isEmpty()))) {
                    number = change.number();
                    if (change.state() == MemberState.MEMBER || change.state() == MemberState.FENCED) {
                        sendStateChange(change);
                    }
                }
            }
        } catch (InterruptedException e) {
            // the watch is over
        } catch (IOException e) {
            // the watcher has disconnected, so close the node's stream too
            Closeables.closeQuietly(source);
        }
    }

    private synchronized void sendStateChange(LocalMember.Change change) throws IOException {
        pending += "event: " + change.state().word() + "\ndata: "
                + ClusterJson.object(json -> json.writeNumberField("incarnation", change.incarnation())) + "\n\n";
        if (newlines >= 2) {
            sendPending();
        }
    }

    private void sendPending() throws IOException {
        byte[] bytes = pending.getBytes(StandardCharsets.UTF_8);
        pending = "";
        if (!closed) {
            response.chunk(bytes, bytes.length);
        }
    }

    private void send(byte[] bytes, int from, int to) throws IOException {
        if (to > from) {
            response.chunk(Arrays.copyOfRange(bytes, from, to), to - from);
        }
    }

    @Override
    public void close() {
        closed = true;
        stateThread.interrupt();
        synchronized (this) {
            // finish sending before the stream ends
            pending = "";
        }
    }
}
