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
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures joins per second: single and batched at full speed, or at a fixed rate with a check of the view. */
@Command(
        name = "joins",
        description = "Measure joins per second; with --rate, send them at a fixed rate and then check the view.",
        footer = {
            "",
            "With --rate, exits with 1 unless every acknowledged join is in the view exactly once.",
            "LONGEST GAP is the longest time without an answered join: kill the leader during the test to see it."
        })
final class BenchJoinsCommand implements Callable<Integer> {
    private static final int BATCH_CLIENTS = 16;
    private static final int WARM_UP_MEMBERS = 20_000;

    private final Invocation invocation;

    @Mixin
    private final BenchOptions options = new BenchOptions();

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "N[,N]",
            description = "Numbers of clients for single joins (default 1,16,256).")
    private List<Integer> clients = List.of(1, 16, 256);

    @Option(names = "--batches", split = ",", paramLabel = "N[,N]", description = "Batch sizes (default 64,256).")
    private List<Integer> batches = List.of(64, 256);

    @Option(names = "--max-joins", paramLabel = "N", description = "Maximum members per measurement (default 100000).")
    private long maxJoins = 100_000;

    @Option(names = "--rate", paramLabel = "N", description = "Joins per second, spread over all servers.")
    private Optional<Integer> rate = Optional.empty();

    @Option(names = "--keep", description = "Leave the members in the group.")
    private boolean keep;

    BenchJoinsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        return rate.isPresent() ? atRate(Math.clamp(rate.get(), 1, 100_000)) : atFullSpeed();
    }

    private int atFullSpeed() throws IOException, InterruptedException {
        List<BenchResult> results = new ArrayList<>();
        for (int count : clients) {
            results.add(measure("single joins", count, 1));
        }
        for (int size : batches) {
            results.add(measure("joins, " + size + " a batch", BATCH_CLIENTS, size));
        }
        options.show(invocation, results, Map.of());
        return ExitCode.OK;
    }

    /** Warms up in a separate group, so that it does not use up the members of the measured one. */
    private BenchResult measure(String name, int count, int size) throws IOException, InterruptedException {
        invocation.err().print(name + ", " + Plural.of(count, "client"));
        invocation.err().flush();
        ServerOptions.Target servers = options.target(invocation);
        ApiClient client = options.client(invocation);
        BenchGroup warming;
        BenchGroup measured;
        BenchResult result;
        try (HeartbeatResponder heartbeats =
                new HeartbeatResponder(servers.servers().getFirst())) {
            warming = BenchGroup.create(client, heartbeats.address());
            JoinWorkload endless = JoinWorkload.endless(warming, heartbeats.keys(), WARM_UP_MEMBERS);
            new ClosedLoopLoad(servers, count).run(name, Duration.ZERO, options.warmUp(), work(endless, size));
            measured = BenchGroup.create(client, heartbeats.address());
            JoinWorkload once = JoinWorkload.once(measured, heartbeats.keys(), maxJoins);
            result = new ClosedLoopLoad(servers, count).run(name, Duration.ZERO, options.measured(), work(once, size));
        }
        invocation.printErr(": " + Math.round(result.perSecond()) + " a second");
        cleanUp(warming, client);
        cleanUp(measured, client);
        return result;
    }

    private void cleanUp(BenchGroup group, ApiClient client) {
        if (!keep) {
            group.removeAllMembers(client);
        }
    }

    private static ClosedLoopLoad.WorkFactory work(JoinWorkload joins, int size) {
        return size == 1 ? joins::single : server -> joins.batched(server, size);
    }

    private int atRate(int perSecond) throws IOException, InterruptedException {
        ServerOptions.Target servers = options.target(invocation);
        ApiClient client = options.client(invocation);
        BenchGroup group;
        OpenLoopLoad.Verdict verdict;
        try (HeartbeatResponder heartbeats =
                new HeartbeatResponder(servers.servers().getFirst())) {
            group = BenchGroup.create(client, heartbeats.address());
            OpenLoopLoad loop = new OpenLoopLoad(servers, group, heartbeats.keys());
            invocation.printErr("joining " + perSecond + " members a second to " + group.name());
            BenchResult result = loop.run(perSecond, options.measured());
            verdict = loop.verify(group.view(client));
            options.show(invocation, List.of(result), Map.of("verdict", verdict));
        }
        if (!verdict.isGood()) {
            invocation.printErr("error: the view does not contain every acknowledged join exactly once");
        }
        cleanUp(group, client);
        return verdict.isGood() ? ExitCode.OK : ExitCode.ERROR;
    }
}
