package io.groupmembership.cli.check;

import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.kubernetes.ContextOption;
import io.groupmembership.cli.show.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks a Kubernetes cluster before and after an installation. */
@Command(
        name = "kubernetes",
        description = "Check whether Kubernetes is ready for an installation, or whether an installation works.",
        footer = {"", "Needs kubectl. Changes nothing. Exits with 1 if a check failed."})
final class CheckKubernetesCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final CheckCommand parent;

    @Mixin
    private final ContextOption context = new ContextOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    CheckKubernetesCommand(Invocation invocation, CheckCommand parent) {
        this.parent = parent;
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        return parent.report(output, new KubernetesCheck(context.kubectl(invocation)).run());
    }
}
