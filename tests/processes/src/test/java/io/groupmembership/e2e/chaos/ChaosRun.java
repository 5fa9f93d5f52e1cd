package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs clients while a nemesis injects faults, and checks the results afterwards. */
final class ChaosRun {
    private static final int KEY_CLIENTS = 6;
    private static final int GROUP_CLIENTS = 3;

    /** Between two requests of a client. What is planted has to be met: that takes more of them. */
    private static final Duration REST = Duration.ofMillis(Boolean.getBoolean("gm.soak") ? 15 : 100);

    private static final Duration SHORT_REST = Duration.ofMillis(15);

    private static final AtomicInteger RUNS = new AtomicInteger();

    private final ChaosCluster rig;
    private final List<Candidates> groups;
    private final List<Fault> faults;
    private final long seed;
    private final String readOptions;
    private final Duration rest;
    private final Queue<String> surprises = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    ChaosRun(ChaosCluster rig, List<Candidates> groups, List<Fault> faults, long seed) {
        this(rig, groups, faults, seed, "", REST);
    }

    private ChaosRun(
            ChaosCluster rig,
            List<Candidates> groups,
            List<Fault> faults,
            long seed,
            String readOptions,
            Duration rest) {
        this.rig = rig;
        this.groups = groups;
        this.faults = faults;
        this.seed = seed;
        this.readOptions = readOptions;
        this.rest = rest;
    }

    /** The planted fault: clients take what any node has for the truth. */
    static ChaosRun withoutBarriers(ChaosCluster rig, List<Candidates> groups, List<Fault> faults, long seed) {
        return new ChaosRun(rig, groups, faults, seed, "?consistency=stale", SHORT_REST);
    }

    /** What came of it. */
    record Report(
            String faults,
            long seed,
            Duration time,
            int strikes,
            long operations,
            long unknown,
            int changes,
            int handovers,
            List<String> violations,
            Duration longestWithoutAWrite,
            List<GapClassifier.Verdict> gaps) {
        static final String HEAD =
                "| faults | seed | minutes | strikes | operations | unknown | changes watched | handovers | violations | longest without a write | longest without work |";

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "| %s | %d | %.1f | %d | %d | %d | %d | %d | %d | %.1f s | %.1f s |",
                    faults,
                    seed,
                    time.toMillis() / 60_000.0,
                    strikes,
                    operations,
                    unknown,
                    changes,
                    handovers,
                    violations.size(),
                    longestWithoutAWrite.toMillis() / 1_000.0,
                    gaps.stream()
                                    .mapToLong(one -> one.gap().length().toMillis())
                                    .max()
                                    .orElse(0)
                            / 1_000.0);
        }
    }

    Report run(Path directory, LinearizabilityChecker judge, Duration time) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        WatchedViews views =
                WatchedViews.of(rig.usual().stream().map(ChaosNode::api).toList());
        Path file = directory.resolve("history-" + seed + ".json");
        History history = new History(file);
        List<LeadCheck> leads = new ArrayList<>();
        for (Candidates group : groups) {
            leads.add(LeadCheck.begin(group, rig.hosts().dns(), policy(), seed + leads.size()));
        }
        List<GapRecorder> gaps = leads.stream().map(LeadCheck::gaps).toList();
        Nemesis nemesis = new Nemesis(rig, faults, gaps, seed);
        List<String> violations = new ArrayList<>();
        try (history) {
            underFaults(nemesis, leads, history, time);
            leads.forEach(lead -> violations.addAll(lead.finish()));
            await("all streams come to the same end")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> views.behind().isEmpty());
        } finally {
            views.end();
            leads.forEach(LeadCheck::stopSampling);
            System.out.println("seed " + seed + ": " + nemesis.strikes() + ", members: "
                    + leads.stream().map(LeadCheck::strikes).toList());
        }
        violations.addAll(surprises);
        violations.addAll(nemesis.standstills());
        violations.addAll(views.violations());
        LinearizabilityChecker.Verdict verdict = judge.of(file);
        if (!verdict.linearizable()) {
            violations.add(verdict.words());
        }
        gaps.forEach(watch -> violations.addAll(watch.violations()));
        return new Report(
                faults.isEmpty()
                        ? "only of members"
                        : String.join(", ", faults.stream().map(Fault::words).toList()),
                seed,
                Duration.ofNanos(System.nanoTime() - beginNanos),
                nemesis.strikes().size(),
                history.operations(),
                history.unknown(),
                views.compared(),
                leads.stream().mapToInt(LeadCheck::handovers).sum(),
                List.copyOf(violations),
                history.longestWithoutAWrite(),
                gaps.stream().flatMap(watch -> watch.verdicts().stream()).toList());
    }

    /** A long lease only on request, because each kill then leaves the group without a leader for half a minute. */
    private Map<String, Integer> policy() {
        if (Boolean.getBoolean("gm.outlast")) {
            return Map.of("outlastMillis", 10_000);
        }
        return seed % 2 == 0 ? Group.QUICK : Group.SEATED;
    }

    private void underFaults(Nemesis nemesis, List<LeadCheck> leads, History history, Duration time)
            throws IOException, InterruptedException {
        List<Thread> clients = List.of();
        try (Listener members = new Listener(InetAddress.getByName(rig.network.here()), 0)) {
            clients = startClients(history, members.address());
            nemesis.run(time);
        } finally {
            stopping = true;
            leads.forEach(LeadCheck::stop);
            for (LeadCheck lead : leads) {
                lead.awaitStop();
            }
            for (Thread client : clients) {
                if (!client.join(Nodes.TIMEOUT)) {
                    surprises.add(client.getName() + " has no answer");
                }
            }
        }
    }

    private List<Thread> startClients(History history, String memberAddress) {
        SplittableRandom random = new SplittableRandom(~seed);
        // the judge expects new keys and groups, but -Dgm.seed gives all runs on a rig the same seed
        String name = "s" + seed + "-" + RUNS.incrementAndGet();
        List<WorkloadClient> clients = new ArrayList<>();
        for (int i = 0; i < KEY_CLIENTS; i++) {
            RequestSender caller = new RequestSender(rig::apis, random.split());
            clients.add(new KeyWorkloadClient(i, name, history, caller, random.split(), readOptions));
        }
        for (int i = KEY_CLIENTS; i < KEY_CLIENTS + GROUP_CLIENTS; i++) {
            RequestSender caller = new RequestSender(rig::apis, random.split());
            clients.add(new GroupWorkloadClient(i, name, history, caller, random.split(), memberAddress));
        }
        List<Thread> threads = new ArrayList<>();
        for (WorkloadClient client : clients) {
            threads.add(Thread.ofVirtual()
                    .name(client.getClass().getSimpleName() + " " + threads.size())
                    .start(() -> work(client)));
        }
        return threads;
    }

    private void work(WorkloadClient client) {
        try {
            while (!stopping) {
                client.next();
                TimeUnit.NANOSECONDS.sleep(rest.toNanos());
            }
        } catch (IOException | RuntimeException e) {
            surprises.add(Thread.currentThread().getName() + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
