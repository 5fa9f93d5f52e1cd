package io.groupmembership.cli.server;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.ServerList;
import io.groupmembership.cli.http.TlsOptions;
import io.groupmembership.cli.kubernetes.KubernetesCluster;
import io.groupmembership.cli.kubernetes.KubernetesOptions;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.UpPidFile;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Which servers to call, how, and for how long. */
public final class ServerOptions {
    @Option(
            names = "--server",
            paramLabel = "URL[,URL]",
            description = "Nodes to ask; if one fails, the next one is tried."
                    + " Default: $GM_SERVER, else those of the agent that runs gm, else those of gm up.")
    private Optional<String> server = Optional.empty();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = DurationText.class,
            description = "How long to wait for an answer, including all attempts (default 10s).")
    private Duration timeout = Duration.ofSeconds(10);

    @ArgGroup(validate = false, order = 90, heading = TlsOptions.HEADING)
    private final TlsOptions tls = new TlsOptions();

    @ArgGroup(validate = false, order = 91, heading = "%nOn Kubernetes, instead of --server and the TLS options:%n")
    private final KubernetesOptions kubernetes = new KubernetesOptions();

    /**
     * Which servers to call, and how.
     *
     * @param servers base URLs, at least one
     */
    public record Target(List<URI> servers, Connector connector) {}

    public Duration timeout() {
        return timeout;
    }

    public ApiClient client(Invocation invocation) {
        Target target = target(invocation);
        return ApiClient.ofCommand(target.connector(), target.servers(), timeout);
    }

    /**
     * The servers of {@code --server} or {@code --kubernetes}, else GM_SERVER, else GM_KUBERNETES, else those of the agent that runs this gm, else the running
     * {@code gm up}, else its default ports.
     */
    public Target target(Invocation caller) {
        Invocation invocation =
                server.isPresent() || kubernetes.isGiven() ? caller : caller.withAgentConnection(tls.hasCredentials());
        if (kubernetes.isGiven() && (server.isPresent() || tls.isGiven())) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--kubernetes: finds the nodes and their CA by itself: omit --server, --ca,"
                            + " --certificate, --key, --token-file and --server-name");
        }
        Optional<String> urls = server.or(() -> invocation.variable("GM_SERVER"));
        Optional<KubernetesCluster> cluster =
                kubernetes.isGiven() || urls.isEmpty() ? kubernetes.cluster(invocation) : Optional.empty();
        return cluster.map(ServerOptions::target).orElseGet(() -> target(invocation, urls));
    }

    private static Target target(KubernetesCluster cluster) {
        return new Target(List.of(cluster.server()), cluster.connector());
    }

    private Target target(Invocation invocation, Optional<String> text) {
        ClusterDirectory directory = new ClusterDirectory(invocation.defaultDataDirectory());
        Optional<List<URI>> local = text.isPresent() ? Optional.empty() : localNodes(directory);
        Optional<TlsFiles> localFiles = local.flatMap(_ -> directory.tls().administrator());
        Connector connector = tls.connector(invocation, localFiles);
        return new Target(
                text.map(servers -> ServerList.parse(server.isPresent() ? "--server" : "GM_SERVER", servers, connector))
                        .or(() -> local)
                        .orElseGet(() -> ServerList.local(connector)),
                connector);
    }

    private static Optional<List<URI>> localNodes(ClusterDirectory directory) {
        if (UpPidFile.read(directory.upFile()).isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<ClusterFile> cluster = directory.read();
            return cluster.isEmpty() ? Optional.empty() : Optional.of(directory.urls(directory.nodes(cluster.get())));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
