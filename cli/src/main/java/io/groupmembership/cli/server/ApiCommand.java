package io.groupmembership.cli.server;

import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that calls the nodes' API, and prints the result as text or as JSON. */
public abstract class ApiCommand implements Callable<Integer> {
    protected final Invocation invocation;

    @Mixin
    protected final ServerOptions servers = new ServerOptions();

    @Mixin
    protected final OutputOption output = new OutputOption();

    protected ApiCommand(Invocation invocation) {
        this.invocation = invocation;
    }
}
