package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.InMemoryReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a node serves beside peers of other releases. In an answer, a digit is the level that a peer knows. */
class FormatFloorTest {
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final List<List<String>> handovers = new CopyOnWriteArrayList<>();
    private volatile Map<String, Optional<FormatSupport>> answers = Map.of();

    private final InMemoryReplica replica = new InMemoryReplica(FormatLevel.LEVEL_7) {
        @Override
        public Map<String, CompletableFuture<Optional<FormatSupport>>> queryFormatSupport(Duration timeout) {
            return answers.entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, one -> CompletableFuture.completedFuture(one.getValue())));
        }
    };

    private final FormatFloor floor = new FormatFloor(replica, replica::append, handovers::add, scheduler);

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
        replica.stop();
    }

    /** A dash is a silent node, and h is one of 0.6.0 that holds the level at 1. */
    private static Map<String, Optional<FormatSupport>> answers(String nodes) {
        Map<String, Optional<FormatSupport>> answers = new TreeMap<>();
        for (int i = 0; i < nodes.length(); i++) {
            char node = nodes.charAt(i);
            answers.put(
                    "node-" + (answers.size() + 1),
                    switch (node) {
                        case '-' -> Optional.empty();
                        case 'h' -> Optional.of(new FormatSupport(9, OptionalInt.of(1), false, Optional.of("0.6.0")));
                        case '9' -> Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty()));
                        default -> Optional.of(FormatSupport.ofOldRelease(node - '0'));
                    });
        }
        return answers;
    }

    @ParameterizedTest
    @CsvSource({
        "1, 9, Serve",
        "1, 99-, Serve",
        "1, 9hh, Serve",
        "7, 998, Serve",
        "8, 997, Serve",
        "7, 99988, Serve",
        "8, 9--, AskAgain",
        "8, 99---, AskAgain",
        "8, 9-, AskAgain",
        "8, '', AskAgain",
        "8, 988, Blocked",
        "7, 988, Blocked",
        "8, 98-, Blocked",
        "8, 99888, Blocked",
        "7, 997, Blocked",
        "1, 999-1, Blocked"
    })
    void aMajorityMustBeCurrentAndNoPeerThatAnswersMayLackTheLevel(int level, String nodes, String decision) {
        assertThat(FloorDecision.of(FormatLevel.ofNumber(level), answers(nodes))
                        .getClass()
                        .getSimpleName())
                .isEqualTo(decision);
    }

    @Test
    void aBlockedNodeRaisesNothingAndHandsOverUntilTheOldPeerFallsSilent() {
        answers = answers("997");

        assertThat(floor.decide()).succeedsWithin(TestCluster.TIMEOUT);

        assertThat(floor.isOpen()).isFalse();
        assertThat(floor.stall().orElseThrow().reason()).contains("node-3", "delete all pods");
        await().until(() -> handovers.size() > 1);
        assertThat(handovers).containsOnly(List.of("node-3"));
        assertThat(replica.submit(new CommandRequest(Optional.empty(), FormatLevel.LEVEL_8.raisingCommand())))
                .failsWithin(TestCluster.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("does not have format level 8");
        assertThat(replica.read(MembershipState::level)).isEqualTo(FormatLevel.LEVEL_7);

        answers = answers("99-");

        await().until(floor::isOpen);
        assertThat(replica.read(MembershipState::level)).isEqualTo(FormatLevel.FLOOR);
        assertThat(floor.stall()).isEmpty();
    }

    @Test
    void theLevelAloneCountsUntilAnOldMajorityAnswers() {
        assertThat(floor.isOpen()).isFalse();
        replica.submitTogether(List.of(FormatLevel.FLOOR.raisingCommand()));
        assertThat(floor.isOpen()).isTrue();
        answers = answers("988");

        assertThat(floor.decide()).succeedsWithin(TestCluster.TIMEOUT);

        assertThat(floor.isOpen()).isFalse();
        assertThat(floor.stall().orElseThrow().reason()).contains("node-2, node-3");
    }
}
