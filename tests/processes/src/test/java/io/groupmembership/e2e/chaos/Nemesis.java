package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Injects a fault, waits, and repairs the cluster, repeatedly until its time is over. A seed chooses the faults. */
final class Nemesis {
    private static final String PROGRESS = "/v1/namespaces/default/kv/progress";
    private static final List<String> OCTETS = List.of("Content-Type", "application/octet-stream");

    private final ChaosCluster rig;
    private final List<Fault> faults;
    private final List<GapRecorder> gaps;
    private final SplittableRandom random;
    private final List<String> strikes = new ArrayList<>();
    private final List<String> standstills = new ArrayList<>();

    /** @param faults what it may do; with several, up to three of them at a time */
    Nemesis(ChaosCluster rig, List<Fault> faults, List<GapRecorder> gaps, long seed) {
        this.gaps = gaps;
        this.rig = rig;
        this.faults = List.copyOf(faults);
        this.random = new SplittableRandom(seed);
    }

    /** Returns with the rig whole. */
    void run(Duration time) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            rest(500, 3_000);
            if (!faults.isEmpty()) {
                strikeAndRepair();
            }
        }
    }

    private void strikeAndRepair() throws IOException, InterruptedException {
        await("long gaps have ended or are overdue")
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .until(() -> gaps.stream().noneMatch(GapRecorder::needsQuiet));
        gaps.forEach(watch -> watch.begin(GapClassifier.Kind.NODES, "node faults"));
        try {
            strike();
            rig.repairAll();
        } finally {
            gaps.forEach(watch -> watch.end(GapClassifier.Kind.NODES));
        }
    }

    private void strike() throws IOException, InterruptedException {
        List<Fault> left = new ArrayList<>(faults);
        int count = Math.min(left.size(), 1 + random.nextInt(3));
        for (int i = 0; i < count; i++) {
            Fault fault = left.get(random.nextInt(left.size()));
            if (strikes.isEmpty() && left.contains(Fault.WIPE)) {
                // so that even a short run transfers a snapshot
                fault = Fault.WIPE;
            }
            left.remove(fault);
            if (fault == Fault.WIPE) {
                // a second volume that is lost would be a majority
                left.remove(Fault.SCALE);
            }
            strikes.add(fault.words() + " " + fault.strike(rig, random));
            if (count == 1 && fault.leavesAMajority() && !writesGoOn()) {
                standstills.add("no write succeeded during: " + strikes.getLast());
            }
            rest(300, 6_000);
        }
    }

    private boolean writesGoOn() throws InterruptedException {
        RequestSender caller = new RequestSender(rig::apis, new SplittableRandom());
        long endNanos = System.nanoTime() + Nodes.TIMEOUT.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            if (caller.persist("PUT", PROGRESS, new byte[1], OCTETS) instanceof RequestSender.Outcome.Answered answer) {
                KeyWorkloadClient.expect(answer, 200, 201);
                return true;
            }
        }
        return false;
    }

    private void rest(long fromMillis, long toMillis) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(random.nextLong(fromMillis, toMillis));
    }

    /** What it did, one after the other. */
    List<String> strikes() {
        return List.copyOf(strikes);
    }

    /** The faults that the cluster should have worked through, but did not. */
    List<String> standstills() {
        return List.copyOf(standstills);
    }
}
