package io.groupmembership.bench;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Plural;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures linearizable reads of a small group. */
@Command(name = "reads", description = "Measure linearizable reads of a group of ten.")
final class BenchReadsCommand implements Callable<Integer> {
    private static final int MEMBERS = 10;
    private static final Duration SET_UP_TIMEOUT = Duration.ofSeconds(30);

    private final Invocation invocation;

    @Mixin
    private final BenchOptions options = new BenchOptions();

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "N[,N]",
            description = "Numbers of parallel clients (default 1,16,256).")
    private List<Integer> clients = List.of(1, 16, 256);

    BenchReadsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ServerOptions.Target servers = options.target(invocation);
        try (HeartbeatResponder heartbeats =
                new HeartbeatResponder(servers.servers().getFirst())) {
            ApiClient client = options.client(invocation);
            BenchGroup group = BenchGroup.create(client, heartbeats.address());
            JoinWorkload joins = JoinWorkload.once(group, heartbeats.keys(), MEMBERS);
            new ClosedLoopLoad(servers, 1).run("joins", Duration.ZERO, SET_UP_TIMEOUT, joins::single);
            List<BenchResult> results = new ArrayList<>();
            for (int count : clients) {
                invocation.printErr("measuring reads, " + Plural.of(count, "client"));
                results.add(new ClosedLoopLoad(servers, count)
                        .run("reads", options.warmUp(), options.measured(), s -> JoinWorkload.reading(group, s)));
            }
            options.show(invocation, results, Map.of());
            group.removeAllMembers(client);
        }
        return ExitCode.OK;
    }
}
