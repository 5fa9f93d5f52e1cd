package io.groupmembership.bench;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.server.ServerOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a group of real agents: how fast they join and are replaced, and what they cost while they stay. */
@Command(
        name = "agents",
        description = "Run many agents in one group: join them, keep them, and replace each once.",
        footer = {
            "",
            "Heartbeats are the default ones. Each agent needs a file descriptor here, and one on a node.",
            "Kill a node during --hold to see how soon all streams are back.",
            "Exits with 1 if an agent was fenced or removed."
        })
final class BenchAgentsCommand implements Callable<Integer> {
    /** Each agent takes 64 kB in this process, and the old generation of this program has 2 GiB. */
    private static final int MAX_MEMBERS = 20_000;

    private static final int WARM_UP_MEMBERS = 200;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Pattern BYTES_READ = Pattern.compile("rchar: (\\d+)");

    private final Invocation invocation;

    @Mixin
    private final BenchOptions options = new BenchOptions();

    @Option(names = "--members", paramLabel = "N", description = "How many members (default 5000).")
    private int members = 5_000;

    @Option(names = "--hold", paramLabel = "SECONDS", description = "Keep them for this long before the roll-out.")
    private int holdSeconds;

    @Option(names = "--without-agents", description = "For comparison: members that only join and answer heartbeats.")
    private boolean withoutAgents;

    BenchAgentsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (members < 1 || members > MAX_MEMBERS) {
            throw new CliFailure(ExitCode.USAGE, "--members: must be from 1 to " + MAX_MEMBERS);
        }
        if (holdSeconds < 0) {
            throw new CliFailure(ExitCode.USAGE, "--hold: must not be negative");
        }
        ServerOptions.Target servers = options.target(invocation);
        ApiClient client = options.client(invocation);
        List<BenchResult> results = new ArrayList<>();
        Map<String, Object> more = new LinkedHashMap<>();
        try (HeartbeatResponder heartbeats =
                new HeartbeatResponder(servers.servers().getFirst())) {
            BenchAgent.SharedContext context = new BenchAgent.SharedContext(servers, heartbeats);
            BenchGroup group = BenchGroup.create(client, heartbeats.address(), BenchGroup.DEFAULT_HEARTBEATS);
            MemberPool.Joiner joiner = withoutAgents
                    ? id -> group.join(id, client, heartbeats.keys())
                    : id -> new BenchAgent(context, group, id).awaitJoined();
            HandoverBenchmark handovers = new HandoverBenchmark(
                    client, BenchGroup.create(client, heartbeats.address(), BenchGroup.DEFAULT_HEARTBEATS), context);
            warmUp(new MemberPool(Math.min(members, WARM_UP_MEMBERS), joiner));
            results.add(handovers.measure("handover, quiet", after(options.measured())));

            MemberPool crowd = new MemberPool(members, joiner);
            more.put("residentMebibytesBefore", NodeMemory.residentMebibytes(invocation));
            OptionalLong bytesBefore = bytesRead();
            results.add(crowd.join());
            more.put("residentMebibytesAfter", NodeMemory.residentMebibytes(invocation));
            bytesBefore.ifPresent(
                    before -> more.put("bytesReceivedWhileJoining", bytesRead().orElse(before) - before));
            if (holdSeconds > 0) {
                PrintStream err = invocation.err();
                err.println("holding " + members + " members of " + group.name() + ", who joined in "
                        + results.getLast().seconds() + " s");
                double gapSeconds = hold(crowd);
                err.println("held them: " + context.fenced.sum() + " were fenced, and streams were missing for at most "
                        + gapSeconds + " s");
                more.put("longestSecondsWithoutAllStreams", gapSeconds);
            }
            FutureTask<BenchResult> rollOut = new FutureTask<>(crowd::rollOut);
            Thread.ofVirtual().start(rollOut);
            BenchResult during = handovers.measure("handover, in the roll-out", rollOut::isDone);
            results.addAll(List.of(rollOut.get(), during, crowd.leave()));
            handovers.end();
            more.put("fenced", context.fenced.sum());
            more.put("removed", context.removed.sum());
            more.values().removeIf(Map.of()::equals);
            options.show(invocation, results, more);
            return context.fenced.sum() + context.removed.sum() == 0 ? ExitCode.OK : ExitCode.ERROR;
        }
    }

    private void warmUp(MemberPool crowd) throws InterruptedException {
        crowd.join();
        for (BooleanSupplier isOver = after(options.warmUp()); !isOver.getAsBoolean(); ) {
            crowd.rollOut();
        }
        crowd.leave();
    }

    /** Returns the longest time in which some member had no stream, in seconds. */
    private double hold(MemberPool crowd) throws InterruptedException {
        long longestNanos = 0;
        long completeNanos = System.nanoTime();
        for (BooleanSupplier isOver = after(Duration.ofSeconds(holdSeconds)); !isOver.getAsBoolean(); ) {
            Thread.sleep(POLL_INTERVAL);
            if (crowd.lacksStreams()) {
                longestNanos = Math.max(longestNanos, System.nanoTime() + POLL_INTERVAL.toNanos() - completeNanos);
            } else {
                completeNanos = System.nanoTime();
            }
        }
        return Math.round(longestNanos / 1e8) / 10.0;
    }

    private static BooleanSupplier after(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        return () -> System.nanoTime() - endNanos >= 0;
    }

    /** What this process has read from connections and files, without datagrams; empty on other systems than Linux. */
    private static OptionalLong bytesRead() {
        try {
            Matcher line = BYTES_READ.matcher(Files.readString(Path.of("/proc/self/io")));
            return line.find() ? OptionalLong.of(Long.parseLong(line.group(1))) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
