package io.groupmembership.operator.group.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random releases, crashes, evictions, rollbacks and restarts of the operator, against a model of a Deployment and of the nodes. */
class TrialPropertiesTest extends TrialSimulation {
    private enum Release {
        GOOD,
        CRASHES,
        NEVER_READY
    }

    private final Map<String, Release> releases = new HashMap<>(Map.of("a", Release.GOOD));
    private String current = "a";
    private String lastGood = "a";
    private int created;
    private int second;
    private int leadsSince;

    static IntStream seeds() {
        return IntStream.range(0, 100);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aGoodReleaseEndsUpLeadingAndNoEvictionDisturbsIt(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        passed("a1");
        for (int i = 0; i < 15; i++) {
            disturb(random);
            run(random.nextInt(1, 60));
        }
        run(900);

        assertThat(revisionOf(leader)).isEqualTo(releases.get(current) == Release.GOOD ? current : lastGood);
        assertThat(phase(current)).isEqualTo(releases.get(current) == Release.GOOD ? "Passed" : "Failed");
        int settled = leadsSince;
        pods.keySet().retainAll(Set.of(leader));
        history = LeaderReadinessHistory.from(START.plusSeconds(second));
        at(second);
        run(200);
        assertThat(leadsSince).as("the last move of the lead").isEqualTo(settled);
    }

    private void disturb(SplittableRandom random) {
        Model any = List.copyOf(pods.values()).get(random.nextInt(pods.size()));
        switch (random.nextInt(6)) {
            case 0 -> {
                current = Character.toString('a' + releases.size());
                releases.put(current, Release.values()[random.nextInt(3)]);
            }
            case 1 -> current = lastGood;
            case 2 -> pods.remove(any.name);
            case 3 -> delete(any.name);
            case 4 -> {
                any.sidecarRestarts++;
                leader = leader.equals(any.name) ? "" : leader;
            }
            default -> {
                deleted.clear();
                history = LeaderReadinessHistory.from(START.plusSeconds(second));
            }
        }
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second++;
            reconcilePods();
            String heir = at(second);
            assertThat(stored).filteredOn(RevisionStateMachine::isOnTrial).hasSizeLessThan(2);
            assertThat(stored)
                    .filteredOn(one -> releases.get(one.id()) == Release.GOOD)
                    .noneMatch(one -> one.phase().equals("Failed"));
            assertThat(held()).as("somebody may lead").hasSizeLessThan(pods.size());
            if (!heir.isEmpty() || !pods.containsKey(leader) || add(leader).isHeld()) {
                lead(
                        heir.isEmpty()
                                ? pods.values().stream()
                                        .filter(one -> !one.isHeld())
                                        .findFirst()
                                        .orElseThrow()
                                        .name
                                : heir);
                leadsSince = second;
            } else if (releases.get(revisionOf(leader)) == Release.CRASHES) {
                add(leader).restarts++;
                leader = "";
            } else {
                add(leader).ready |= add(leader).works && second - leadsSince >= 10;
            }
        }
    }

    private void reconcilePods() {
        lastGood = phase(current).equals("Passed") ? current : lastGood;
        List<String> wanted = List.of(lastGood, current);
        List.copyOf(pods.keySet()).stream()
                .filter(name -> !wanted.contains(revisionOf(name)))
                .forEach(this::delete);
        for (String revision : wanted) {
            while (pods.keySet().stream()
                            .filter(name -> name.startsWith(revision))
                            .count()
                    < 2) {
                add(revision + "-" + created++).works = releases.get(revision) == Release.GOOD;
            }
        }
    }

    private static String revisionOf(String pod) {
        return pod.substring(0, 1);
    }
}
