package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls;
import java.net.URI;
import java.util.List;

/** The servers of a command, in the order in which it tries them. */
public final class ServerList {
    private static final List<Integer> LOCAL_PORTS = List.of(7701, 7702, 7703);

    private ServerList() {}

    /** Where {@code gm up} serves by default. */
    public static List<URI> local(Connector connector) {
        return LOCAL_PORTS.stream()
                .map(port -> connector.url(new HostPort("127.0.0.1", port)))
                .toList();
    }

    /**
     * Parses a list of nodes, see {@link ServerUrls}.
     *
     * @param source the option or variable that contains it
     * @param connector decides whether {@code host:port} is called over TLS
     */
    public static List<URI> parse(String source, String text, Connector connector) {
        boolean hasCa = connector.files().isPresent();
        try {
            List<ServerUrls.ServerUrl> urls = ServerUrls.parseEach(text, hasCa, connector.protectsToken());
            if (!hasCa && connector.protectsToken() && urls.stream().anyMatch(ServerUrls.ServerUrl::tls)) {
                throw new CliFailure(ExitCode.USAGE, ServerUrls.TOKEN_NEEDS_CA);
            }
            return urls.stream().map(url -> URI.create(url.toString())).toList();
        } catch (IllegalArgumentException e) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    source + ": " + String.valueOf(e.getMessage()).replaceAll("\\p{Cc}+", " "));
        }
    }
}
