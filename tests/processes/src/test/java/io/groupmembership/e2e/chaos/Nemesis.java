package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Injects a fault, waits, and repairs the cluster, repeatedly until its time is over. A seed chooses the faults. */
final class Nemesis {
    private static final String PROGRESS = "/v1/namespaces/default/kv/progress";
    private static final List<String> OCTETS = List.of("Content-Type", "application/octet-stream");

    /** Needs more than one packet. */
    private static final int LARGE_VALUE_BYTES = 4096;

    private final ChaosCluster rig;
    private final List<Fault> faults;
    private final List<GapRecorder> gaps;
    private final SplittableRandom random;
    private final List<String> strikes = new ArrayList<>();
    private final List<String> standstills = new ArrayList<>();

    /** @param faults what it may do; with several, up to three of them at a time, or one lasting fault */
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
        // even a short run transfers a snapshot
        Fault first = strikes.isEmpty() && faults.contains(Fault.WIPE)
                ? Fault.WIPE
                : faults.get(random.nextInt(faults.size()));
        if (first.isLasting()) {
            strikeAndHold(first);
        }
        gaps.forEach(watch -> watch.begin(GapClassifier.Kind.NODES, "node faults"));
        try {
            if (!first.isLasting()) {
                strike(first);
            }
            rig.repairAll();
        } finally {
            gaps.forEach(watch -> watch.end(GapClassifier.Kind.NODES));
        }
    }

    /** Keeps the fault until all earlier leases have expired, and the work runs or is overdue. */
    private void strikeAndHold(Fault fault) throws IOException, InterruptedException {
        strikes.add(fault.words() + " " + fault.strike(rig, random));
        gaps.forEach(watch -> watch.begin(GapClassifier.Kind.MINORITY, fault.words()));
        checkProgress();
        Thread.sleep(Collections.max(gaps.stream().map(GapRecorder::failover).toList()));
        gaps.forEach(GapRecorder::awaitVerdict);
        gaps.forEach(watch -> watch.end(GapClassifier.Kind.MINORITY));
    }

    private void strike(Fault first) throws IOException, InterruptedException {
        List<Fault> left = new ArrayList<>(faults);
        left.removeIf(Fault::isLasting);
        int count = Math.min(left.size(), 1 + random.nextInt(3));
        for (int i = 0; i < count && !left.isEmpty(); i++) {
            Fault fault = i == 0 ? first : left.get(random.nextInt(left.size()));
            left.remove(fault);
            if (fault == Fault.WIPE) {
                // a second volume that is lost would be a majority
                left.remove(Fault.SCALE);
            }
            strikes.add(fault.words() + " " + fault.strike(rig, random));
            if (count == 1 && fault.leavesAMajority()) {
                checkProgress();
            }
            rest(300, 6_000);
        }
    }

    private void checkProgress() throws InterruptedException {
        long endNanos = System.nanoTime() + Nodes.TIMEOUT.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            if (writeLargeValue(rig)) {
                return;
            }
        }
        standstills.add("no write succeeded during: " + strikes.getLast());
    }

    /** Returns whether any node has acknowledged the write before the sender gave up. */
    static boolean writeLargeValue(Nodes nodes) throws InterruptedException {
        RequestSender caller = new RequestSender(nodes::apis, new SplittableRandom());
        if (caller.persist("PUT", PROGRESS, new byte[LARGE_VALUE_BYTES], OCTETS)
                instanceof RequestSender.Outcome.Answered answer) {
            KeyWorkloadClient.expect(answer, 200, 201);
            return true;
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
