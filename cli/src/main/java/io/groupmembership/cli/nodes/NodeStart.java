package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.Parallel;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.api.RaftState;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Waits for nodes that have just been started, because a service manager returns before they listen. */
final class NodeStart {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private NodeStart() {}

    /**
     * Returns the state of the first of these nodes that answers.
     *
     * @throws CliFailure if no node answers in time. It is thrown at once if no node answers and one has a lasting
     *     problem, such as a wrong certificate.
     */
    static RaftState awaitAny(Invocation invocation, AdminApi api, List<URI> nodes, Duration timeout)
            throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        String addresses = nodes.stream().map(URI::toString).collect(Collectors.joining(" or "));
        Optional<RaftState> state = firstState(api, nodes);
        if (state.isEmpty()) {
            invocation.printErr(
                    "waiting up to " + DurationText.of(timeout.toMillis()) + " for a node to answer at " + addresses);
        }
        while (state.isEmpty() && System.nanoTime() - endNanos < 0) {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            state = firstState(api, nodes);
        }
        return state.orElseThrow(() -> new CliFailure(
                ExitCode.UNAVAILABLE,
                "no node answers at " + addresses + ": check that the node runs, and that this is its admin port"));
    }

    private static Optional<RaftState> firstState(AdminApi api, List<URI> nodes) {
        Queue<CliFailure> lasting = new ConcurrentLinkedQueue<>();
        List<Optional<RaftState>> states = Parallel.map(nodes, node -> {
            try {
                return Optional.of(api.requiredState(node));
            } catch (CliFailure e) {
                if (e.exitCode() != ExitCode.UNAVAILABLE) {
                    lasting.add(e);
                }
                return Optional.empty();
            }
        });
        Optional<RaftState> first = states.stream().flatMap(Optional::stream).findFirst();
        if (first.isEmpty() && !lasting.isEmpty()) {
            throw lasting.remove();
        }
        return first;
    }
}
