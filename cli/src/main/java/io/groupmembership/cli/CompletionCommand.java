package io.groupmembership.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a script with which a shell completes gm's commands and options. */
@Command(
        name = "completion",
        description = "Print a completion script for a shell.",
        footer = {
            "",
            "bash:  source <(${sys:gm.command:-./gm} completion bash)",
            "zsh:   source <(${sys:gm.command:-./gm} completion zsh)"
        })
final class CompletionCommand implements Callable<Integer> {
    /** Both get the same bash script; zsh loads its completion system first. */
    enum Shell {
        bash,
        zsh
    }

    private final Invocation invocation;

    @Parameters(paramLabel = "bash|zsh", description = "The shell.")
    private Shell shell = Shell.bash;

    CompletionCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        if (shell == Shell.zsh) {
            invocation.print("autoload -U +X compinit && compinit");
        }
        invocation.print(AutoComplete.bash("gm", GmCommand.commandLine(invocation)));
        return ExitCode.OK;
    }
}
