package io.groupmembership.cli.dns;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.NodeAddresses;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.View;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Reads views from the nodes. All reads share one client, so that a frozen node delays only the first. Thread-safe. */
final class ViewFetcher implements GroupLookup.Source {
    private static final Duration TIMEOUT_PER_NODE = Duration.ofSeconds(1);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    private final NodeAddresses addresses;
    private final Consumer<String> warnings;
    private ApiClient client;
    private long nextWarningNanos = System.nanoTime();

    ViewFetcher(ServerOptions.Target target, Consumer<String> warnings) {
        this.addresses = new NodeAddresses(target.servers(), _ -> true);
        this.client = newClient(target.connector(), target.servers());
        this.warnings = warnings;
    }

    private static ApiClient newClient(Connector connector, List<URI> nodes) {
        return new ApiClient(connector, nodes, TIMEOUT_PER_NODE.multipliedBy(nodes.size()));
    }

    private synchronized ApiClient updateClient(List<URI> nodes) {
        if (!nodes.equals(client.servers())) {
            client = newClient(client.connector(), nodes);
        }
        return client;
    }

    @Override
    public GroupLookup find(String namespace, String group) {
        try {
            Answer answer = updateClient(addresses.get()).send(Request.get(ApiPath.group(namespace, group)));
            if (answer.status() == 200) {
                return new GroupLookup.Found(Endpoints.of(Json.read(answer.body(), View.class)));
            }
            if (answer.status() == 404 && answer.problem().isPresent()) {
                return new GroupLookup.NoSuchGroup();
            }
            warnThrottled(namespace, group, ApiErrors.toFailure(answer));
            // an expired token, which gets 401, is an outage like any other
            return answer.status() == 403 ? new GroupLookup.Forbidden() : new GroupLookup.Unknown();
        } catch (CliFailure e) {
            warnThrottled(namespace, group, e);
            return new GroupLookup.Unknown();
        }
    }

    private synchronized void warnThrottled(String namespace, String group, CliFailure failure) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
            warnings.accept("can't read the group " + namespace + "/" + group + ": " + failure.line());
        }
    }
}
