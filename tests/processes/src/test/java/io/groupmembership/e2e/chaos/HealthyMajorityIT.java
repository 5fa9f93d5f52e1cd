package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.chaos.GapClassifier.Kind;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.GmRun;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two healthy nodes carry on while a fault lasts. The cluster has host names, TLS, an audit log, and the default timers
 * and policy. {@code -Dgm.rows=slow-dns,flapping-link} chooses rows.
 */
@ExtendWith(StartedResources.class)
@Isolated
@Tag("long")
@Needs({"root", "ip", "iptables", "cc"})
class HealthyMajorityIT {
    private static final GapClassifier DEFAULT_POLICY =
            new GapClassifier(Duration.ofSeconds(5), Duration.ofSeconds(15));
    private static final Duration FAULT_TIME = DEFAULT_POLICY.lease().multipliedBy(2);
    private static final Duration CHECK_DELAY = Duration.ofSeconds(14);
    private static final Duration DNS_CACHE_OF_AGENTS = Duration.ofSeconds(30);
    private static final Duration FLAP_TIME = Duration.ofSeconds(3);
    private static final Duration MAX_WATCHER_LAG = Duration.ofSeconds(3);

    /** In every row, writes go on, no commands overlap, no healthy member is fenced, and each gap keeps its bound. */
    enum Outcome {
        /** No command stops, and there is no election. */
        NOTHING_CHANGES,
        NOBODY_STOPS,
        /** The members at the exposed place leave, instead of waiting for their leases to expire. */
        MEMBERS_LEAVE,
        /** The members at the exposed place are removed, and watchers see that in time. */
        MEMBERS_ARE_LOST
    }

    enum Row {
        HANGING_DNS(Outcome.NOBODY_STOPS),
        SLOW_DNS(Outcome.NOBODY_STOPS),
        LEADER_SIZE_LIMIT(Outcome.NOBODY_STOPS),
        FOLLOWER_OUTPUT(Outcome.NOBODY_STOPS),
        REFUSING_DNS(Outcome.NOBODY_STOPS),
        LEADER_OUTPUT(Outcome.NOTHING_CHANGES),
        FOLLOWER_SIZE_LIMIT(Outcome.NOTHING_CHANGES),
        HANDOVER_WITHOUT_DNS(Outcome.MEMBERS_LEAVE),
        SITE_CUT_OFF(Outcome.MEMBERS_ARE_LOST),
        PARTIAL_PARTITION(Outcome.NOTHING_CHANGES),
        FLAPPING_LINK(Outcome.NOBODY_STOPS),
        /** The only large write never reaches the leader, which therefore still commits. */
        FORWARDED_SIZE_LIMIT(Outcome.NOBODY_STOPS);

        final Outcome outcome;

        Row(Outcome outcome) {
            this.outcome = outcome;
        }
    }

    @TempDir
    static Path directory;

    private static ChaosCluster rig;
    private static Workers workers;

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(4);

    private final GapRecorder gaps = new GapRecorder(DEFAULT_POLICY, System::nanoTime);
    private final SoftAssertions softly = new SoftAssertions();

    @BeforeAll
    static void start() throws Exception {
        Path policy = Files.writeString(directory.resolve("policy.yaml"), "rules: []\n");
        rig = ChaosCluster.startWithNames(
                directory,
                ChaosNode.smallWithDefaultSettings().with("-Dgm.access=policy", "-Dgm.policy-file=" + policy));
        workers = new Workers(rig, directory);
        System.out.println(
                "| row | longest without work | overlaps | healthy members fenced | elections | write of 4 KiB |");
    }

    @BeforeEach
    void repair() throws Exception {
        rig.repairAll();
        workers.restoreRoles();
    }

    static List<Row> rows() {
        return Selection.of("gm.rows", Row.class);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void theGuaranteesHoldWhileTheFaultLasts(Row row) throws Exception {
        List<ChaosNode> nodes = rig.awaitLeaderFirst();
        try (Watchers watchers =
                row.outcome == Outcome.MEMBERS_ARE_LOST ? new Watchers(rig, nodes, workers.leaders, directory) : null) {
            play(row, nodes, Optional.ofNullable(watchers));
        }
        softly.assertAll();
    }

    private void inject(Row row, ChaosNode leader, ChaosNode follower) throws IOException, InterruptedException {
        switch (row) {
            case HANGING_DNS -> {
                rig.breakDns(NameServers.State.HANGING);
                rig.kill(leader);
            }
            case SLOW_DNS -> {
                rig.breakDns(NameServers.State.FIRST_LOST);
                rig.loseMachine(leader);
            }
            case LEADER_SIZE_LIMIT -> {
                rig.network.limitPacketSize(leader.place);
                // a write that a follower forwards would never reach the leader's log
                var _ = background.submit(() -> timeWrite(leader));
            }
            case FORWARDED_SIZE_LIMIT -> rig.network.limitPacketSize(leader.place);
            case FOLLOWER_OUTPUT -> {
                follower.blockOutput();
                rig.loseMachine(leader);
            }
            case REFUSING_DNS -> {
                rig.breakDns(NameServers.State.REFUSING);
                rig.kill(leader);
            }
            case LEADER_OUTPUT -> leader.blockOutput();
            case FOLLOWER_SIZE_LIMIT -> rig.network.limitPacketSize(follower.place);
            case HANDOVER_WITHOUT_DNS -> workers.at(Workers.EXPOSED_PLACE).forEach(AgentProcess::terminate);
            case SITE_CUT_OFF -> rig.network.isolate(List.of(leader.place, Workers.EXPOSED_PLACE));
            case PARTIAL_PARTITION -> rig.network.part(leader.place, follower.place);
            case FLAPPING_LINK -> {
                for (int i = 0; i < 4; i++) {
                    rig.network.isolate(List.of(leader.place));
                    Thread.sleep(FLAP_TIME);
                    rig.network.heal();
                    Thread.sleep(FLAP_TIME);
                }
            }
        }
    }

    /** @param nodes the Raft leader, the follower that a fault may hit, and the follower that none does */
    private void play(Row row, List<ChaosNode> nodes, Optional<Watchers> watchers) throws Exception {
        // given
        ChaosNode witness = nodes.getLast();
        boolean workMoves = row.outcome == Outcome.MEMBERS_LEAVE || row.outcome == Outcome.MEMBERS_ARE_LOST;
        List<AgentProcess> healthy = new ArrayList<>(workers.at(Workers.SAFE_PLACE));
        if (!workMoves) {
            healthy.addAll(workers.at(Workers.EXPOSED_PLACE));
        }
        Map<AgentProcess, List<String>> fencedBefore =
                healthy.stream().collect(Collectors.toMap(agent -> agent, HealthyMajorityIT::fencings));
        int overlapsBefore = workers.overlaps();
        long termBefore = witness.raft().required("term").asLong();
        Future<?> sampler = background.scheduleWithFixedDelay(() -> workers.sample(gaps), 0, 20, TimeUnit.MILLISECONDS);
        if (row == Row.HANDOVER_WITHOUT_DNS) {
            rig.breakDns(NameServers.State.HANGING);
            Thread.sleep(DNS_CACHE_OF_AGENTS);
        }
        Future<GmRun> check = background.schedule(HealthyMajorityIT::check, CHECK_DELAY.toSeconds(), TimeUnit.SECONDS);

        // when
        long endNanos = System.nanoTime() + FAULT_TIME.toNanos();
        gaps.begin(row.outcome == Outcome.MEMBERS_LEAVE ? Kind.MEMBER : Kind.MINORITY, row.name());
        inject(row, nodes.getFirst(), nodes.get(1));
        // only the node that receives a write logs it
        ChaosNode receiver = row == Row.LEADER_OUTPUT ? nodes.getFirst() : witness;
        Future<Optional<Duration>> write = background.submit(() -> timeWrite(receiver));
        Map<String, Duration> lags =
                watchers.map(all -> all.awaitFirstRemoval(witness.api())).orElse(Map.of());
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        if (workMoves) {
            gaps.awaitVerdict();
        }
        GmRun checked = check.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Optional<Duration> written = write.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        softly.assertThat(sampler.cancel(false))
                .as("the sampler ran to the end")
                .isTrue();

        // then
        int overlaps = workers.overlaps() - overlapsBefore;
        long fenced = healthy.stream()
                .filter(agent -> !fencings(agent).equals(fencedBefore.get(agent)))
                .count();
        long elections = witness.raft().required("term").asLong() - termBefore;
        System.out.printf(
                "| %s | %s | %d | %d of %d | %d | %s |%n",
                row,
                longestGap(),
                overlaps,
                fenced,
                healthy.size(),
                elections,
                written.map(GapRecorder::seconds).orElse("failed"));
        lags.forEach((name, lag) -> {
            System.out.println("lag of " + name + ": " + GapRecorder.seconds(lag));
            softly.assertThat(lag).as("lag of %s", name).isLessThanOrEqualTo(MAX_WATCHER_LAG);
        });
        System.out.print(("gm check (" + nodes.getFirst().nodeId + " was the Raft leader): " + checked)
                .strip()
                .indent(4));
        softly.assertThat(overlaps).as("overlaps").isZero();
        softly.assertThat(fenced).as("healthy members that were fenced").isZero();
        softly.assertThat(written).as("the write").isPresent();
        softly.assertThat(gaps.violations()).isEmpty();
        softly.assertThat(checked.out()).doesNotContain("gm recover");
        assertOutcome(row.outcome, elections);
    }

    private void assertOutcome(Outcome outcome, long elections) {
        switch (outcome) {
            case NOTHING_CHANGES -> {
                softly.assertThat(gaps.verdicts()).as("gaps").isEmpty();
                softly.assertThat(elections).as("elections").isZero();
            }
            case NOBODY_STOPS -> softly.assertThat(gaps.verdicts()).as("gaps").isEmpty();
            case MEMBERS_LEAVE ->
                workers.at(Workers.EXPOSED_PLACE)
                        .forEach(agent -> softly.assertThat(agent.outputAfterExit())
                                .containsPattern("(?m)^left ")
                                .doesNotContain("could not leave"));
            case MEMBERS_ARE_LOST ->
                softly.assertThat(gaps.verdicts()).as("gaps").isNotEmpty();
        }
    }

    private String longestGap() {
        Duration longest = gaps.verdicts().stream()
                .map(verdict -> verdict.gap().length())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        return GapRecorder.seconds(longest) + (gaps.hasOpenGap() ? ", and not resumed" : "");
    }

    private static List<String> fencings(AgentProcess agent) {
        return agent.linesWith("fenced ", "removed ");
    }

    private static Optional<Duration> timeWrite(ChaosNode node) throws InterruptedException {
        long beginNanos = System.nanoTime();
        return Nemesis.writeLargeValue(() -> List.of(node.api()))
                ? Optional.of(Duration.ofNanos(System.nanoTime() - beginNanos))
                : Optional.empty();
    }

    /** The administrator's machine has a hosts file, because a process that starts without DNS finds no node. */
    private static GmRun check() throws IOException, InterruptedException {
        List<String> lines = rig.usual().stream()
                .map(node -> rig.network.address(node.place) + " " + NameServers.name(node.place))
                .toList();
        String option = "-Djdk.net.hosts.file=" + Files.write(directory.resolve("hosts"), lines);
        Map<String, String> environment =
                Map.of("JAVA_TOOL_OPTIONS", option, "GM_SERVER", NamedHosts.servers(rig.usual()));
        return GmRun.start(rig.hosts().clientPrefix(), directory, environment, "check")
                .await();
    }
}
