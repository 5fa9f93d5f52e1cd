package io.groupmembership.cli;

import picocli.CommandLine.Model.CommandSpec;

/**
 * Refuses options that precede a subcommand. They go to the parent command, and a deletion that ignored them would hit
 * another namespace or cluster.
 */
public final class ParentOptionsCheck {
    private ParentOptionsCheck() {}

    /** @param example the command line with the options in their place */
    public static void refuse(CommandSpec subcommand, String example) {
        if (!subcommand.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
            throw new CliFailure(ExitCode.USAGE, "put the options after " + subcommand.name() + ": " + example);
        }
    }
}
