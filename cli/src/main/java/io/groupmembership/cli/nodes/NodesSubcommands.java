package io.groupmembership.cli.nodes;

import io.groupmembership.cli.Invocation;
import picocli.CommandLine;

/** The subcommands of {@code gm nodes}. */
public final class NodesSubcommands {
    private NodesSubcommands() {}

    /** Adds the subcommands that change the nodes to the command that lists them. */
    public static CommandLine addTo(Object nodesCommand, Invocation invocation) {
        return new CommandLine(nodesCommand)
                .addSubcommand(new NodesFormCommand(invocation))
                .addSubcommand(new NodesAddCommand(invocation))
                .addSubcommand(new NodesRemoveCommand(invocation))
                .addSubcommand(new NodesTransferCommand(invocation))
                .addSubcommand(new NodesReplaceCommand(invocation));
    }
}
