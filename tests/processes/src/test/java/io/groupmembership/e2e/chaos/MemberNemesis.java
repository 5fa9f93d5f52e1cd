package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.leaders.Candidate;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.PacketFilter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Disturbs the members of a group, mostly its leader, as a seed says, while the {@link Nemesis} disturbs the nodes. So
 * each of its requests may fail, or take effect late.
 *
 * <p>Each round spares one member, so somebody can always do the work. Some rounds last until somebody does. An agent that
 * starts while DNS fails knows no address, so the same member is spared until DNS works again.
 */
final class MemberNemesis {
    private static final List<String> TYPE = List.of("Content-Type", "application/json");
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LAUNCH = Duration.ofMillis(2);

    private enum Strike {
        DRAIN,
        SELF_DRAIN,
        METADATA,
        KEEP_DRAINED,
        MOVE_LEAD,
        EVICT,
        TERMINATE,
        KILL,
        PAUSE,
        // the rest is only for agents with a command
        KILL_DURING_LAUNCH,
        CLOSE_OUTPUT_AND_STOP
    }

    private final Candidates candidates;
    private final SplittableRandom random;
    private final RequestSender caller;
    private final GapRecorder gaps;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<String> strikes = new CopyOnWriteArrayList<>();
    private final NameServers dns;

    MemberNemesis(Candidates candidates, NameServers dns, GapRecorder gaps, SplittableRandom random) {
        this.dns = dns;
        this.gaps = gaps;
        this.candidates = candidates;
        this.random = random;
        this.caller = new RequestSender(candidates.group().nodes()::apis, random.split());
    }

    /**
     * Returns after {@link #stop}, with all agents running. The last drains stay: another member must lead in spite of
     * them.
     */
    void run() throws IOException, InterruptedException {
        Candidate spared = candidates.all().getFirst();
        do {
            undrain(candidates.all());
            rest(100, 1_000);
            spared = playRound(spared);
            for (Candidate candidate : candidates.all()) {
                candidate.revive();
            }
        } while (stopped.getCount() > 0);
    }

    void stop() {
        stopped.countDown();
    }

    /** Returns the member that it has spared. */
    private Candidate playRound(Candidate sparedBefore) throws IOException, InterruptedException {
        List<Candidate> all = candidates.all();
        Candidate any = all.get(random.nextInt(all.size()));
        Candidate target = random.nextInt(5) > 0 ? awaitLeader().orElse(any) : any;
        List<Candidate> others = new ArrayList<>(all);
        others.remove(target);
        Candidate drawn = others.remove(random.nextInt(others.size()));
        await("the spared member has joined")
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .until(() -> drawn.hasJoined() || !dns.areWorking());
        Candidate spared = drawn.hasJoined() && dns.areWorking() ? drawn : sparedBefore;
        // the drawn member takes the role that the spared one would have had
        Collections.replaceAll(others, spared, drawn);
        disturb(target.equals(spared) ? drawn : target, others.getFirst(), spared);
        return spared;
    }

    private void disturb(Candidate target, Candidate bystander, Candidate spared)
            throws IOException, InterruptedException {
        Optional<PacketFilter> cut = Optional.empty();
        // a disconnected member that works on some shards may keep others idle, so that group has no bound
        if (candidates.hasCommand() && random.nextInt(4) == 0) {
            cut = Optional.of(cutHttp(random.nextInt(3) == 0 ? target : bystander));
        }
        try {
            strikeOneMember(target);
            if (random.nextInt(3) == 0 || cut.isPresent() || gaps.needsQuiet()) {
                awaitWork(spared);
            }
        } finally {
            cut.ifPresent(PacketFilter::end);
            gaps.end(GapClassifier.Kind.HTTP_CUT);
        }
    }

    private PacketFilter cutHttp(Candidate member) throws IOException, InterruptedException {
        strikes.add("cut HTTP " + member.memberId());
        gaps.begin(GapClassifier.Kind.HTTP_CUT, "cut HTTP");
        return member.cutHttp(ChaosNode.ports().http());
    }

    /** Keeps the faults until all work runs or is overdue. The work of a struck member may go on for a lease. */
    private void awaitWork(Candidate spared) throws InterruptedException {
        var _ = stopped.await(gaps.lease().toMillis(), TimeUnit.MILLISECONDS);
        await("the work runs or is overdue")
                .pollInterval(Duration.ofMillis(500))
                .atMost(ChaosCluster.REPAIR_TIMEOUT.multipliedBy(2))
                .until(() -> {
                    if (undrain(List.of(spared))) {
                        gaps.memberStruck("late drain");
                    }
                    return !gaps.isUndecided(Duration.ZERO);
                });
    }

    private void strikeOneMember(Candidate target) throws IOException, InterruptedException {
        List<Strike> left = new ArrayList<>(
                candidates.hasCommand() ? EnumSet.allOf(Strike.class) : EnumSet.range(Strike.DRAIN, Strike.PAUSE));
        for (int count = 1 + random.nextInt(3); count > 0 && stopped.getCount() > 0; count--) {
            Strike strike = left.remove(random.nextInt(left.size()));
            String name = strike.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            strikes.add(name + " " + target.memberId());
            if (strike != Strike.METADATA) {
                gaps.memberStruck(name);
            }
            strike(strike, target);
            // the next strike meets a handover in progress; the last one may or may not outlast the lease
            rest(0, count > 1 ? 800 : 4_500);
        }
    }

    /** A strike tests most if it meets a leader. But nobody leads while the nodes have no majority. */
    private Optional<Candidate> awaitLeader() throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        Optional<Candidate> leader = candidates.believedLeader();
        while (leader.isEmpty() && System.nanoTime() - endNanos < 0 && !stopped.await(50, TimeUnit.MILLISECONDS)) {
            leader = candidates.believedLeader();
        }
        return leader;
    }

    private void strike(Strike strike, Candidate target) throws IOException, InterruptedException {
        switch (strike) {
            case DRAIN -> amend(target.memberId(), "{\"drained\":true}");
            case SELF_DRAIN -> selfDrain(target);
            case METADATA -> amend(target.memberId(), "{\"metadata\":{\"strike\":\"" + strikes.size() + "\"}}");
            case KEEP_DRAINED -> amend(target.memberId(), "{\"drained\":true,\"keep\":true}");
            case MOVE_LEAD -> {
                String successor = candidates
                        .all()
                        .get(random.nextInt(candidates.all().size()))
                        .memberId();
                send(
                        "POST",
                        candidates.group().path() + "/leaders",
                        "{\"memberId\":\"" + successor + "\"}",
                        200,
                        404,
                        409);
            }
            case EVICT -> send("DELETE", candidates.group().member(target.memberId()), "", 202, 404);
            case TERMINATE -> target.terminate();
            case KILL -> target.kill();
            case PAUSE -> target.pause();
            case KILL_DURING_LAUNCH -> target.killDuringLaunch(Duration.ofNanos(random.nextLong(LAUNCH.toNanos())));
            case CLOSE_OUTPUT_AND_STOP -> {
                target.closeOutput();
                if (random.nextBoolean()) {
                    target.kill();
                } else {
                    target.terminate();
                }
            }
        }
    }

    private static void selfDrain(Candidate target) {
        try {
            // a paused agent would not answer before this thread lets it continue
            if (target.isUndisturbed()) {
                target.application().drain();
            }
        } catch (IOException e) {
            // the agent is starting, or no node has confirmed it
        }
    }

    /** Returns whether one of them was drained. */
    private boolean undrain(List<Candidate> members) throws IOException, InterruptedException {
        boolean found = false;
        if (caller.read(candidates.group().path()) instanceof RequestSender.Outcome.Answered view) {
            for (JsonNode member : view.json().path("members")) {
                String id = member.path("memberId").asText();
                if (member.path("drained").asBoolean()
                        && members.stream().anyMatch(one -> one.memberId().equals(id))) {
                    amend(id, "{\"drained\":false}");
                    found = true;
                }
            }
        }
        return found;
    }

    private void amend(String memberId, String json) throws InterruptedException {
        send("POST", candidates.group().member(memberId), json, 200, 404);
    }

    private void send(String method, String path, String json, Integer... statuses) throws InterruptedException {
        RequestSender.Outcome outcome = caller.write(method, path, json.getBytes(StandardCharsets.UTF_8), TYPE);
        if (outcome instanceof RequestSender.Outcome.Answered answer) {
            KeyWorkloadClient.expect(answer, statuses);
        }
    }

    private void rest(long fromMillis, long toMillis) throws InterruptedException {
        var _ = stopped.await(random.nextLong(fromMillis, toMillis), TimeUnit.MILLISECONDS);
    }

    /** What it did, in order. */
    List<String> strikes() {
        return List.copyOf(strikes);
    }
}
