package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --context}, for all commands that run kubectl. */
public class ContextOption {
    @Option(names = "--context", paramLabel = "NAME", description = "A kubeconfig context (default: the current one).")
    private Optional<String> context = Optional.empty();

    public boolean hasContext() {
        return context.isPresent();
    }

    public Kubectl kubectl(Invocation invocation) {
        return new Kubectl(invocation.environment(), context);
    }
}
