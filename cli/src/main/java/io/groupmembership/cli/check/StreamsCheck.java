package io.groupmembership.cli.check;

import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.api.Streams;
import java.util.List;

/** Warns if a node has little room for streams, and says who holds the most. */
final class StreamsCheck {
    private StreamsCheck() {}

    static List<Finding> run(List<Streams> nodes) {
        return nodes.stream()
                .filter(node -> node.percentUsed() >= LimitsCheck.WARNING_PERCENT
                        && !node.namespaces().isEmpty())
                .map(StreamsCheck::warning)
                .toList();
    }

    private static Finding warning(Streams node) {
        Streams.Holder largest = node.namespaces().getFirst();
        long all = node.namespaces().stream().mapToLong(Streams.Holder::streams).sum();
        String holder = largest.namespace().isEmpty()
                ? "watchers of all groups hold"
                : "namespace " + largest.namespace() + " holds";
        return Finding.warning(
                Table.printable(node.nodeId() + " uses " + node.percentUsed() + " % of its room for streams, and "
                        + holder + " " + largest.streams() + " of the " + all),
                "look for a client there that never closes its watches; if there is none, give the nodes more memory");
    }
}
