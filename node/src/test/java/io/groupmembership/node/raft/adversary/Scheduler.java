package io.groupmembership.node.raft.adversary;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;

/**
 * Decides the fate of each message, and how long each flush takes. Thread-safe.
 *
 * <p>Any message may be delayed, dropped, repeated or held back. A message that shows something in flight may also set
 * off a fault of its own: a crash, a slow flush, a burst, or the arrival of all that its recipient has missed.
 */
final class Scheduler implements AutoCloseable {
    /** Exactly one of {@code deliver} and {@code drop} must run. */
    record Parcel(Message message, Runnable deliver, Runnable drop, Runnable repeat) {}

    private record Link(String from, String to) {}

    private final Random random;
    private final Observer observer;
    private final Findings findings;
    private final Consumer<String> crash;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(3);
    private final List<Parcel> held = new ArrayList<>();
    private final Set<Link> blockedLinks = new HashSet<>();
    private final Map<Integer, Boolean> blockedConnections = new HashMap<>();
    private final Map<String, Integer> slowDisks = new HashMap<>();

    /** The share of the messages that meet a random fault. */
    private double noise;

    /** The share of the connections that hold back all their messages. */
    private double blockedShare;

    /** The share of the critical messages that set off a fault. */
    private double aim;

    Scheduler(long seed, Observer observer, Findings findings, Consumer<String> crash) {
        this.random = new Random(seed);
        this.observer = observer;
        this.findings = findings;
        this.crash = crash;
    }

    // ---- episodes

    /** Ends the faults of the previous episode, and chooses how rough the next one is. */
    synchronized void beginEpisode() {
        endFaults();
        noise = pick(0, 0, 0.01, 0.05, 0.2);
        blockedShare = pick(0, 0, 0, 0.1, 0.3);
        aim = pick(0.3, 0.9, 0.9);
        // the others stay, so that messages also arrive several terms late
        release(_ -> random.nextInt(4) > 0, 0);
    }

    /** Delivers everything from now on. */
    synchronized void heal() {
        endFaults();
        release(_ -> true, 0);
    }

    private void endFaults() {
        blockedLinks.clear();
        blockedConnections.clear();
        slowDisks.clear();
        noise = 0;
        blockedShare = 0;
        aim = 0;
    }

    /** Holds back all messages in one direction, until the episode ends. */
    synchronized void block(String from, String to) {
        findings.record("block", from + " > " + to);
        blockedLinks.add(new Link(from, to));
    }

    /** Delays the node's flushes, until the episode ends. */
    synchronized void slowDown(String node) {
        slowDisks.put(node, (int) pick(10, 50, 400));
    }

    synchronized int flushDelayMillis(String node) {
        return random.nextInt(slowDisks.getOrDefault(node, 0) + 1);
    }

    private double pick(double... choices) {
        return choices[random.nextInt(choices.length)];
    }

    // ---- messages

    void route(Parcel parcel) {
        // not under the lock, because a delivery takes those of gRPC
        if (isDueNow(parcel)) {
            parcel.deliver.run();
        }
    }

    private synchronized boolean isDueNow(Parcel parcel) {
        Message message = parcel.message;
        if (blockedLinks.contains(new Link(message.from(), message.to()))
                || blockedConnections.computeIfAbsent(message.connection(), _ -> random.nextDouble() < blockedShare)) {
            held.add(parcel);
        } else if (isCritical(message) && random.nextDouble() < aim) {
            strike(parcel);
        } else if (random.nextDouble() < noise) {
            disturb(parcel);
        } else {
            return true;
        }
        return false;
    }

    /** Whether it belongs to an election, a transfer, a snapshot, a change of the configuration or a truncation. */
    private boolean isCritical(Message message) {
        return switch (message.body()) {
            // a pre-vote changes nothing, and most elections must get beyond it
            case RequestVoteRequestProto vote -> !vote.getPreVote() || random.nextInt(10) == 0;
            case StartLeaderElectionRequestProto _, InstallSnapshotRequestProto _ -> true;
            case AppendEntriesRequestProto append ->
                append.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)
                        || observer.isTruncating(message);
            default -> false;
        };
    }

    private void strike(Parcel parcel) {
        Message message = parcel.message;
        if (random.nextBoolean()) {
            slowDown(message.to());
        }
        // without a gap, two messages arrive at once
        int gap = (int) pick(0, 5, 20);
        int choice = random.nextInt(40);
        if (choice == 0) {
            String victim = random.nextBoolean() ? message.from() : message.to();
            after(0, parcel.deliver);
            after(gap, () -> crash.accept(victim));
        } else if (choice < 3) {
            after(0, parcel.deliver);
            block(message.to(), message.from());
        } else if (choice < 7) {
            disturb(parcel);
        } else if (choice < 10) {
            after(0, parcel.deliver);
            releaseMissed(message.to(), gap);
        } else if (choice < 15 || message.entries().isEmpty()) {
            releaseMissed(message.to(), 0);
            after(gap, parcel.deliver);
        } else {
            holdForBurst(parcel);
        }
    }

    /** Delivers what a node has missed: everything, or only entries, which travel apart from heartbeats. */
    private void releaseMissed(String node, int delayMillis) {
        boolean all = random.nextInt(3) == 0;
        release(missed -> missed.to().equals(node) && (all || !missed.entries().isEmpty()), delayMillis);
    }

    /** Holds back a connection for a moment, so that its next messages arrive together. */
    private void holdForBurst(Parcel parcel) {
        int connection = parcel.message.connection();
        blockedConnections.put(connection, true);
        held.add(parcel);
        after((int) pick(30, 80), () -> endBurst(connection));
    }

    private synchronized void endBurst(int connection) {
        blockedConnections.put(connection, false);
        release(message -> message.connection() == connection, 0);
    }

    private void disturb(Parcel parcel) {
        switch (random.nextInt(4)) {
            case 0 -> after(0, parcel.drop);
            case 1 -> held.add(parcel);
            case 2 -> after(randomDelay(), parcel.deliver);
            default -> {
                after(0, parcel.deliver);
                after(randomDelay(), parcel.repeat);
            }
        }
    }

    private int randomDelay() {
        return random.nextInt((int) pick(2, 50, 1000));
    }

    /** Delivers held messages: usually in order, and each connection's on a thread of its own. */
    private void release(Predicate<Message> chosen, int delayMillis) {
        Map<Integer, List<Parcel>> byConnection = new HashMap<>();
        held.removeIf(parcel -> chosen.test(parcel.message)
                && byConnection
                        .computeIfAbsent(parcel.message.connection(), _ -> new ArrayList<>())
                        .add(parcel));
        for (List<Parcel> parcels : byConnection.values()) {
            if (random.nextInt(4) == 0) {
                Collections.shuffle(parcels, random);
            }
            after(delayMillis, () -> parcels.forEach(parcel -> parcel.deliver.run()));
        }
    }

    private void after(int millis, Runnable action) {
        if (!timer.isShutdown()) {
            var _ = timer.schedule(action, millis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
    }
}
