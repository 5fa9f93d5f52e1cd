package io.groupmembership.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Stands for a command that the script {@code gm} runs itself or passes to another jar, so that the help lists it. */
@Command
final class DelegatedCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final String name;

    @Unmatched
    private List<String> ignored = List.of();

    DelegatedCommand(Invocation invocation, String name) {
        this.invocation = invocation;
        this.name = name;
    }

    @Override
    public Integer call() {
        invocation.printErr("error: run this through the launcher: " + invocation.command() + " " + name + " "
                + String.join(" ", ignored));
        return ExitCode.USAGE;
    }
}
