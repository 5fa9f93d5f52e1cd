package io.groupmembership.cli.ui;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.client.http.Request;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Opens the cluster's web page, with the permissions of the user who runs this. */
@Command(
        name = "ui",
        description = "Open the cluster's web page: its majority, recent changes and missing members.",
        footer = {
            "",
            "If the cluster needs TLS, a token or kubectl, this command forwards the page for as long as it runs.",
            "The browser gets no token and no certificate, and can only read."
        })
public final class UiCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Mixin
    private final ServerOptions servers = new ServerOptions();

    @Option(names = "--no-browser", description = "Only print the URL.")
    private boolean printOnly;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The local port of a forwarded page (default: a free one).")
    private int port;

    public UiCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (port < 0 || port > 65_535) {
            throw new CliFailure(ExitCode.USAGE, "--port must be from 1 to 65535, or 0 for a free one");
        }
        ServerOptions.Target target = servers.target(invocation);
        // fail with the reason if no node answers; missing permissions are reported by the page
        var first =
                new ApiClient(target.connector(), target.servers(), servers.timeout()).send(Request.get("/v1/raft"));
        if (target.connector().isPlain()) {
            show(first.server() + "/");
            return ExitCode.OK;
        }
        try (UiProxy relay = new UiProxy(target.connector(), target.servers(), port)) {
            show(relay.url());
            invocation.printErr("Press Ctrl-C to stop.");
            relay.awaitEnd();
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "can't listen at " + (port == 0 ? "any port" : "--port " + port) + ": " + e.getMessage());
        }
    }

    private void show(String url) {
        invocation.print(url);
        invocation.out().flush();
        if (!printOnly) {
            boolean _ = Browser.open(url, invocation.environment());
        }
    }
}
