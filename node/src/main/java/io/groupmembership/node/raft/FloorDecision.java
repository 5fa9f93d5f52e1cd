package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides from the answers of all nodes whether this one may serve clients. A majority must run 0.6.0 or later, and the
 * cluster must have the level {@link FormatLevel#FLOOR}. Holds don't count. Neither does a silent node, which would
 * otherwise lock the data away.
 */
sealed interface FloorDecision {
    /** The node may serve, once it has raised the level if necessary. */
    record Serve() implements FloorDecision {}

    /** Too few nodes have answered. */
    record AskAgain() implements FloorDecision {}

    /** Old nodes are in the way. They still serve clients. */
    record Blocked(List<String> oldNodes, String reason) implements FloorDecision {}

    /** @param answers by nodeId, including this node's; empty for a silent node */
    static FloorDecision of(FormatLevel level, Map<String, Optional<FormatSupport>> answers) {
        List<String> old = nodes(answers, FormatSupport::isOld);
        if (nodes(answers, support -> !support.isOld()).size() <= answers.size() / 2) {
            return old.isEmpty()
                    ? new AskAgain()
                    : new Blocked(
                            old,
                            "this node serves no clients until a majority runs 0.6.0 or later, and the release of "
                                    + String.join(", ", old) + " is older");
        }
        List<String> lacking = nodes(answers, support -> !support.knows(FormatLevel.FLOOR));
        return level.includes(FormatLevel.FLOOR) || lacking.isEmpty()
                ? new Serve()
                : new Blocked(
                        old,
                        "this node serves no clients below format level " + FormatLevel.FLOOR.number()
                                + ", which the release of " + String.join(", ", lacking) + " does not know");
    }

    private static List<String> nodes(Map<String, Optional<FormatSupport>> answers, Predicate<FormatSupport> wanted) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().filter(wanted).isPresent())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
