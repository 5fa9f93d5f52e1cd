package io.groupmembership.cli.nodes;

import io.groupmembership.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The subcommands of {@code gm nodes}. */
public final class NodesSubcommands {
    private NodesSubcommands() {}

    /** Adds the subcommands that change the nodes to the command that lists them. */
    public static CommandLine addTo(Object nodesCommand, Invocation invocation) {
        return new CommandLine(nodesCommand)
                .addSubcommand(new NodesFormCommand(invocation))
                .addSubcommand(new Add(invocation))
                .addSubcommand(new Remove(invocation))
                .addSubcommand(new Transfer(invocation))
                .addSubcommand(new Replace(invocation));
    }

    /** A change that brings a new process into the cluster. */
    private abstract static class WithNewNode extends NodesChangeCommand {
        @Option(names = "--at", paramLabel = "HOST:PORT", description = "The admin port of the new process.")
        private Optional<String> at = Optional.empty();

        WithNewNode(Invocation invocation, ChangePlan.Change change) {
            super(invocation, change);
        }

        @Override
        Optional<String> newNodeAddress() {
            return at;
        }
    }

    @Command(
            name = "add",
            description = "Add a node to the cluster.",
            footer = {
                "",
                "If gm up runs the cluster, this also starts the node, with an empty volume. Otherwise start it first, "
                        + "without a cluster file: it waits at its admin port. Name that port with --at."
            })
    private static final class Add extends WithNewNode {
        Add(Invocation invocation) {
            super(invocation, ChangePlan.Change.ADD);
        }
    }

    @Command(
            name = "remove",
            description = "Remove a node from the cluster for good.",
            footer = {
                "",
                "If the node leads, another one takes over first. If gm up runs the cluster, this also stops "
                        + "the process and moves its directory to removed/. Otherwise stop the process afterwards."
            })
    private static final class Remove extends NodesChangeCommand {
        Remove(Invocation invocation) {
            super(invocation, ChangePlan.Change.REMOVE);
        }
    }

    @Command(
            name = "transfer",
            description = "Make a node the leader.",
            footer = {"", "Requests in progress are sent to the new leader."})
    private static final class Transfer extends NodesChangeCommand {
        Transfer(Invocation invocation) {
            super(invocation, ChangePlan.Change.TRANSFER);
        }
    }

    @Command(
            name = "replace",
            description = "Replace a node whose volume is lost or damaged with a new peer.",
            footer = {
                "",
                "This removes the old peer, then admits the new one. If gm up runs the cluster, it also restarts "
                        + "the process. Otherwise start it first, with an empty volume and without a cluster file.",
                "Use --at if its admin port differs from the old one's."
            })
    private static final class Replace extends WithNewNode {
        Replace(Invocation invocation) {
            super(invocation, ChangePlan.Change.REPLACE);
        }
    }
}
