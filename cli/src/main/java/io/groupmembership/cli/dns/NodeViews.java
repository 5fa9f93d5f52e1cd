package io.groupmembership.cli.dns;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Refusal;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.View;
import java.time.Duration;
import java.util.function.Consumer;

/** Reads views from the nodes. All reads share one client, so that a frozen node delays only the first. Thread-safe. */
final class NodeViews implements Lookup.Source {
    private static final Duration LIMIT_FOR_EACH_NODE = Duration.ofSeconds(1);
    private static final Duration QUIET = Duration.ofSeconds(10);

    private final ApiClient client;
    private final Consumer<String> remarks;
    private long nextRemarkNanos = System.nanoTime();

    NodeViews(ServerOptions.Target target, Consumer<String> remarks) {
        this.client = new ApiClient(
                target.connector(),
                target.servers(),
                LIMIT_FOR_EACH_NODE.multipliedBy(target.servers().size()));
        this.remarks = remarks;
    }

    @Override
    public Lookup find(String namespace, String group) {
        try {
            Answer answer = client.send(Request.get(ApiPath.group(namespace, group)));
            if (answer.status() == 200) {
                return new Lookup.Found(Endpoints.of(Json.read(answer.body(), View.class)));
            }
            if (answer.status() == 404 && Refusal.problem(answer).isPresent()) {
                return new Lookup.NoSuchGroup();
            }
            remark(namespace, group, Refusal.of(answer));
            // an expired token, which gets 401, is an outage like any other
            return answer.status() == 403 ? new Lookup.Forbidden() : new Lookup.Unknown();
        } catch (CliFailure e) {
            remark(namespace, group, e);
            return new Lookup.Unknown();
        }
    }

    private synchronized void remark(String namespace, String group, CliFailure failure) {
        if (System.nanoTime() - nextRemarkNanos >= 0) {
            nextRemarkNanos = System.nanoTime() + QUIET.toNanos();
            remarks.accept("can't read the group " + namespace + "/" + group + ": " + failure.line());
        }
    }
}
