package io.groupmembership.e2e.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.leaders.Candidate;
import io.groupmembership.e2e.leaders.Candidates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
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
 */
final class MemberNemesis {
    private static final List<String> TYPE = List.of("Content-Type", "application/json");
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(10);

    private enum Strike {
        DRAIN,
        SELF_DRAIN,
        METADATA,
        KEEP_DRAINED,
        MOVE_LEAD,
        EVICT,
        TERMINATE,
        KILL,
        PAUSE
    }

    private final Candidates candidates;
    private final SplittableRandom random;
    private final Caller caller;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<String> strikes = new CopyOnWriteArrayList<>();

    MemberNemesis(Candidates candidates, SplittableRandom random) {
        this.candidates = candidates;
        this.random = random;
        this.caller = new Caller(candidates.group().nodes()::apis, random.split());
    }

    /**
     * Returns after {@link #stop}, with all agents running. The last drains stay: another member must lead in spite of
     * them.
     */
    void run() throws IOException, InterruptedException {
        do {
            undrainAll();
            rest(100, 1_000);
            strikeOneMember();
            for (Candidate candidate : candidates.all()) {
                candidate.revive();
            }
        } while (stopped.getCount() > 0);
    }

    void stop() {
        stopped.countDown();
    }

    private void strikeOneMember() throws IOException, InterruptedException {
        List<Candidate> all = candidates.all();
        Candidate any = all.get(random.nextInt(all.size()));
        Candidate target = random.nextInt(5) > 0 ? awaitLeader().orElse(any) : any;
        List<Strike> left = new ArrayList<>(List.of(Strike.values()));
        for (int count = 1 + random.nextInt(3); count > 0 && stopped.getCount() > 0; count--) {
            Strike strike = left.remove(random.nextInt(left.size()));
            strikes.add(strike.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + target.memberId());
            strike(strike, target);
            // the next strike meets a handover in progress; the last one may or may not outlast the lease
            rest(0, count > 1 ? 800 : 4_500);
        }
    }

    /** A strike tests most if it meets a leader. But nobody leads while the nodes have no majority. */
    private Optional<Candidate> awaitLeader() throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + LEADER_LIMIT.toNanos();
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
                String heir = candidates
                        .all()
                        .get(random.nextInt(candidates.all().size()))
                        .memberId();
                send("POST", candidates.group().path() + "/leaders", "{\"memberId\":\"" + heir + "\"}", 200, 404, 409);
            }
            case EVICT -> send("DELETE", candidates.group().member(target.memberId()), "", 202, 404);
            case TERMINATE -> target.terminate();
            case KILL -> target.kill();
            case PAUSE -> target.pause();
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

    private void undrainAll() throws IOException, InterruptedException {
        if (caller.read(candidates.group().path()) instanceof Caller.Outcome.Answered view) {
            for (JsonNode member : view.json().path("members")) {
                if (member.path("drained").asBoolean()) {
                    amend(member.path("memberId").asText(), "{\"drained\":false}");
                }
            }
        }
    }

    private void amend(String memberId, String json) throws InterruptedException {
        send("POST", candidates.group().member(memberId), json, 200, 404);
    }

    private void send(String method, String path, String json, Integer... statuses) throws InterruptedException {
        Caller.Outcome outcome = caller.write(method, path, json.getBytes(StandardCharsets.UTF_8), TYPE);
        if (outcome instanceof Caller.Outcome.Answered answer) {
            KeyClient.expect(answer, statuses);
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
