package io.groupmembership.bench;

import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/** Measures how long a handover of the lead takes, by repeatedly draining the leader of a group of two agents. */
final class HandoverBenchmark {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final ApiClient client;
    private final BenchGroup group;
    private final List<BenchAgent> agents = new ArrayList<>();
    private int leader;

    HandoverBenchmark(ApiClient client, BenchGroup group, BenchAgent.SharedContext context)
            throws InterruptedException {
        this.client = client;
        this.group = group;
        for (int index = 0; index < 2; index++) {
            agents.add(new BenchAgent(context, group, BenchGroup.memberId(index)).awaitJoined());
        }
    }

    /** Measures from the drain until the other agent leads, at least once. */
    BenchResult measure(String name, BooleanSupplier isOver) throws InterruptedException {
        Histogram nanos = BenchResult.histogram();
        long begunNanos = System.nanoTime();
        do {
            long startNanos = System.nanoTime();
            drain(leader, true);
            agents.get(1 - leader).awaitLead();
            BenchResult.record(nanos, System.nanoTime() - startNanos);
            drain(leader, false);
            leader = 1 - leader;
            Thread.sleep(INTERVAL);
        } while (!isOver.getAsBoolean());
        return BenchResult.of(name, 1, nanos.getTotalCount(), (System.nanoTime() - begunNanos) / 1e9, nanos, 0, 0);
    }

    private void drain(int index, boolean drained) {
        String path = ApiPath.member(BenchGroup.NAMESPACE, group.name(), BenchGroup.memberId(index));
        ApiErrors.requireSuccess(client.send(Request.write("POST", path, Json.write(Map.of("drained", drained)))));
    }

    void end() throws InterruptedException {
        for (BenchAgent agent : agents) {
            agent.leave();
        }
    }
}
