package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.local.ClusterDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that lead to the admin ports of a cluster on machines. */
public final class AdminOptions {
    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description =
                    "The admin port of any node of the cluster; can be repeated. With http:// before it, a token is sent unencrypted."
                            + " Default: the cluster that gm up runs here.")
    private List<String> admin = new ArrayList<>();

    @Option(names = "--data", paramLabel = "DIR", description = Invocation.DATA_HELP)
    private Optional<Path> data = Optional.empty();

    @ArgGroup(validate = false, order = 90, heading = TlsOptions.HEADING)
    private final TlsOptions tls = new TlsOptions();

    /** Whether any of these options is given. */
    public boolean isGiven() {
        return !admin.isEmpty() || data.isPresent() || tls.isGiven();
    }

    /** The values of --admin; empty for the cluster of gm up. */
    public List<String> addresses() {
        if (!admin.isEmpty() && data.isPresent()) {
            throw new CliFailure(ExitCode.USAGE, "--admin and --data name different clusters: use only one of them");
        }
        return admin.stream().map(TlsOptions::withoutHttp).toList();
    }

    public ClusterDirectory directory(Invocation invocation) {
        return new ClusterDirectory(data.orElse(invocation.defaultDataDirectory()));
    }

    public Connector connector(Invocation invocation) {
        return admin.isEmpty()
                ? tls.connector(invocation, directory(invocation).tls().administrator())
                : tls.adminConnector(invocation, "--admin", admin);
    }
}
