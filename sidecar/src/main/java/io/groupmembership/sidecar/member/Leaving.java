package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Ends the membership of an incarnation, or of an instance whose join may have been accepted. It asks one node after
 * the other, within the time limit of the stop request. If the member is already gone (404, 409), that counts as
 * success.
 *
 * <p>A goodbye lets the next member lead, or take the shards, at once. So if a reader may still rely on a promise, the member is revoked
 * instead: it stays in the view, without work, until its lease has expired.
 */
final class Leaving {
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(300);
    private static final Duration ATTEMPT_LIMIT = Duration.ofMillis(700);
    /** How long connected readers have to give their promises back. */
    private static final Duration READERS_LIMIT = Duration.ofSeconds(3);

    private static final int NO_ANSWER = 0;
    private static final Duration PAUSE = Duration.ofMillis(50);

    /**
     * A node checks twice before it reports that the application is still running. Its data may be some seconds old.
     */
    private static final int MAX_REFUSALS = 5;

    private final NodeList nodes;
    private final GroupPath path;
    private final StopRequest stop;
    private final ErrorLines errors;

    Leaving(NodeList nodes, GroupPath path, StopRequest stop, ErrorLines errors) {
        this.nodes = nodes;
        this.path = path;
        this.stop = stop;
        this.errors = errors;
    }

    /** @param board shows the member as left, so that it makes no further promise */
    void leave(long incarnation, StatusBoard board) {
        String failure = "could not leave, but the monitor will notice that the member is gone: ";
        Goodbye goodbye = awaitPromises(board);
        if (goodbye == Goodbye.LEAVE) {
            tell(delete(path.leave(incarnation, stop.commandResult())), failure);
        } else if (tell(delete(path.revoke(incarnation, goodbye == Goodbye.WAIT)), failure) == 202) {
            errors.say("the application may still believe that it leads or owns shards, so " + path.memberId()
                    + " stays in the view until its lease has expired");
            tell(
                    new NodeRequest("POST", path.membership(incarnation), List.of(), "{\"drained\":true}"),
                    "could not drain the member: ");
        }
    }

    private Goodbye awaitPromises(StatusBoard board) {
        if (board.readers().goodbye(false) == Goodbye.LEAVE) {
            return Goodbye.LEAVE;
        }
        boolean applicationEnded = stop.hasApplicationEnded();
        long endNanos = System.nanoTime() + READERS_LIMIT.toNanos();
        try {
            while (true) {
                long version = board.version();
                Goodbye goodbye = board.readers().goodbye(applicationEnded);
                if (goodbye != Goodbye.WAIT || endNanos - System.nanoTime() <= 0) {
                    return goodbye;
                }
                board.awaitNews(version, PAUSE.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Goodbye.REVOKE;
        }
    }

    void withdraw(UUID instance) {
        tell(
                delete(path.withdraw(instance)),
                "could not withdraw the join, but the monitor will notice if it is accepted: ");
    }

    private static NodeRequest delete(String target) {
        return NodeRequest.write("DELETE", target, UUID.randomUUID().toString(), null);
    }

    /** Returns the HTTP status of the final answer, or {@link #NO_ANSWER}. */
    private int tell(NodeRequest request, String failure) {
        String why = "the time limit was reached";
        int refused = 0;
        while (stop.remaining().isPositive()) {
            ServerUrl node = nodes.current();
            Duration limit = stop.remaining().compareTo(ATTEMPT_LIMIT) < 0 ? stop.remaining() : ATTEMPT_LIMIT;
            try (HttpCall call = nodes.call(node)) {
                call.send(request, CONNECT_LIMIT, limit);
                int status = call.status();
                if (status < 300 || status == 404 || status == 409) {
                    return status;
                }
                why = node + ": " + call.problem().detail();
                if (status == 425 && ++refused == MAX_REFUSALS) {
                    errors.say("did not leave, because the application is still running: it stays a member"
                            + " until its lease ends");
                    return status;
                }
                if (status < 500 && status != 408 && status != 425 && status != 429) {
                    break;
                }
            } catch (IOException e) {
                why = node + ": " + ErrorLines.describe(e);
            }
            nodes.failed(node);
            pause();
        }
        errors.say(failure + why);
        return NO_ANSWER;
    }

    /** Avoids a busy loop if a node refuses at once. */
    private void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
