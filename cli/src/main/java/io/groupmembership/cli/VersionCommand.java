package io.groupmembership.cli;

import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.protocol.Release;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the versions of gm and Java. */
@Command(name = "version", description = "Print the versions of gm and its Java.")
final class VersionCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Mixin
    private final OutputOption output = new OutputOption();

    VersionCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    record Versions(String version, String javaVersion, String javaHome) {}

    @Override
    public Integer call() {
        String version = Release.VERSION;
        String home = System.getProperty("java.home");
        output.print(
                invocation,
                new Versions(version, Runtime.version().toString(), home),
                "gm " + version + ", Java " + Runtime.version() + ", at " + home);
        return ExitCode.OK;
    }
}
