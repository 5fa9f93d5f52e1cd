package io.groupmembership.cli.check;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Checks a cluster and reports problems. */
@Command(
        name = "check",
        description = "Report what is wrong with a cluster, and what to do.",
        footer = {"", "Exits with 1 if a check failed."})
public final class CheckCommand extends ApiCommand {
    private CheckCommand(Invocation invocation) {
        super(invocation);
    }

    /** The command with its subcommand. */
    public static CommandLine commandLine(Invocation invocation) {
        CheckCommand check = new CheckCommand(invocation);
        return new CommandLine(check).addSubcommand(new CheckKubernetesCommand(invocation, check));
    }

    @Override
    public Integer call() {
        return report(output, new ClusterCheck(servers.target(invocation), servers.timeout()).run());
    }

    /** @param ok whether no check failed */
    record Report(boolean ok, List<Finding.Shown> findings) {}

    /** @param format the option of this command, or of its subcommand */
    int report(OutputOption format, List<Finding> findings) {
        boolean ok = findings.stream().noneMatch(Finding::isFailure);
        if (format.isJson() || output.isJson()) {
            invocation.print(Json.pretty(
                    new Report(ok, findings.stream().map(Finding::shown).toList())));
        } else {
            Finding.print(findings, invocation.out());
        }
        return ok ? ExitCode.OK : ExitCode.ERROR;
    }
}
