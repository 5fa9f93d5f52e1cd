package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.command.PerShardController;
import io.groupmembership.sidecar.rules.command.Signal;
import io.groupmembership.sidecar.rules.membership.LeaveStage;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exit codes and signals of each way to run a command, without processes or threads. */
class CommandControllerTest {
    private static final Duration LEASE = Duration.ofSeconds(12);
    private static final Duration STOP_TIME = Duration.ofSeconds(2);

    private final ManualClock clock = new ManualClock();
    private final TestSettings settings = new TestSettings();
    private final List<String> said = new ArrayList<>();
    private final List<Started> runs = new ArrayList<>();
    private final List<LeaveStage.Request> goodbyes = new ArrayList<>();
    private LockedAgentState state = settings.state(clock);
    private long position = 1;
    private int goodbyeStatus = 200;
    private OptionalInt exitCode = OptionalInt.empty();

    /** What a launcher was told. */
    private final class Started implements CommandRun.Launcher {
        final CommandController.Instruction.Start instruction;
        final List<String> told = new ArrayList<>();
        CommandRun.Status status = CommandRun.Status.RUNNING;

        Started(CommandController.Instruction.Start instruction) {
            this.instruction = instruction;
        }

        @Override
        public long pid() {
            return 7;
        }

        @Override
        public void setDeadlines(long terminateAtNanos, long killAtNanos) {
            told.add(killAtNanos == 0 ? "kill" : terminateAtNanos == 0 ? "stop" : "extend");
        }

        @Override
        public void send(Signal signal) {
            told.add("send " + signal);
        }

        @Override
        public void forward(Signal signal) {
            told.add("pass " + signal);
        }

        @Override
        public void release() {
            told.add("release");
        }

        void reports(UnaryOperator<CommandRun.Status> change) {
            status = change.apply(status);
            state.update(_ -> instruction.run().onStatus(status));
            settle();
        }

        void ends(int code) {
            reports(before -> before.ended(code, Optional.empty()));
        }
    }

    private void start(String mode) {
        settings.hasCommand = !mode.equals("none");
        if (mode.equals("leader") || mode.equals("job")) {
            settings.whileLeader =
                    Optional.of(new WhileLeaderOptions(STOP_TIME, false, mode.equals("job"), Duration.ZERO));
        }
        settings.perShard = Optional.of(STOP_TIME).filter(_ -> mode.equals("shards"));
        state = settings.state(clock, said::add, said::add);
        AgentStateDriver.admit(state, 17, 3);
    }

    private Started running(String mode) {
        start(mode);
        AgentStateDriver.view(state, 3, true);
        confirm();
        list(1, new Grant(0, 40));
        return runs.getFirst();
    }

    private void list(long position, Grant... kept) {
        state.update(agent -> agent.shards()
                .onList(new ShardList(position, 4, PerShardController.MAX_SHARDS, List.of(kept), List.of(), null)));
        settle();
    }

    private void confirm() {
        AgentStateDriver.confirmed(state, 17, clock.nanos() + LEASE.toNanos(), DatagramPath.UDP);
        settle();
    }

    private void signal(Signal signal) {
        state.update(agent -> agent.commands().onSignal(signal));
        settle();
    }

    private void pass(Duration time) {
        clock.advance(time);
        settle();
    }

    /** Carries out the orders, and accepts a goodbye. */
    private void settle() {
        state.update(agent -> {
            for (long version = -1; version != agent.version() && exitCode.isEmpty(); ) {
                version = agent.version();
                switch (agent.commands().next().orElse(null)) {
                    case CommandController.Instruction.Exit exit -> exitCode = OptionalInt.of(exit.code());
                    case CommandController.Instruction.Start start -> {
                        runs.add(new Started(start));
                        start.run().onStarted(runs.getLast());
                        version = -1;
                    }
                    case null -> answerAction(agent);
                }
            }
        });
    }

    private void answerAction(AgentState agent) {
        switch (agent.lifecycle().next().orElse(null)) {
            case LifecycleAction.Leave goodbye -> {
                goodbyes.add(goodbye.request());
                boolean _ = goodbye.leaveStage().onResponse(goodbyeStatus, "");
            }
            case LifecycleAction.Watch follow -> {
                boolean _ = follow.watch().onStreamEnded(200, Optional.empty());
            }
            case null, default -> {}
        }
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", textBlock = """
        none,   TERM, 0
        none,   INT,  0
        none,   HUP,  0
        none,   USR1, -
        member, TERM, 143
        member, INT,  130
        member, HUP,  129
        member, WINCH, -
        leader, TERM, 143
        leader, INT,  130
        leader, HUP,  -
        leader, USR1, -
        job,    HUP,  129
        shards, TERM, 0
        shards, INT,  0
        shards, HUP,  -
        """)
    void aSignalBeforeTheCommandRuns(String mode, Signal signal, @Nullable Integer expected) {
        start(mode);
        signal(signal);

        assertThat(exitCode).isEqualTo(expected == null ? OptionalInt.empty() : OptionalInt.of(expected));
        assertThat(goodbyes).hasSize(expected == null ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        member, TERM, pass TERM, 9
        member, USR1, pass USR1, 9
        leader, TERM, pass TERM, 9
        leader, HUP,  pass HUP,  9
        job,    INT,  pass INT,  9
        shards, TERM, stop,      0
        shards, INT,  stop,      0
        """)
    void aSignalWhileItRuns(String mode, Signal signal, String effect, int expected) {
        Started run = running(mode);
        signal(signal);
        assertThat(run.told).containsExactly(effect);
        assertThat(exitCode).isEmpty();

        run.ends(9);

        assertThat(exitCode).hasValue(expected);
        assertThat(goodbyes).extracting(LeaveStage.Request::kind).containsExactly(LeaveStage.Kind.LEAVE);
    }

    private Started runningWithLongLease(String mode) {
        Started run = running(mode);
        AgentStateDriver.outlasting(state, 4, false);
        AgentStateDriver.confirmed(
                state, 17, clock.nanos() + Duration.ofSeconds(125).toNanos(), DatagramPath.UDP);
        return run;
    }

    @Test
    void theLeadStaysUntilTheStopCommandHasSucceeded() {
        settings.stop = new StopMethod(StopSignal.TERM, false, Duration.ZERO, Optional.of("demote"), false);
        Started run = runningWithLongLease("leader");
        AgentStateDriver.outlasting(state, 5, true);
        settle();
        pass(Duration.ofSeconds(20));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Candidacy.Step.Nothing());

        run.ends(0);

        assertThat(AgentStateDriver.next(state)).isEqualTo(new Candidacy.Step.GiveUp(17));
    }

    @Test
    void aStoppingAgentReleasesEachShardThatHasStoppedAndTakesNoMore() {
        running("shards");
        list(2, new Grant(0, 40), new Grant(1, 40), new Grant(2, 40));
        signal(Signal.TERM);

        runs.get(0).reports(before -> before.ended(0, Optional.of("the stop command has failed")));
        runs.get(1).ends(0);

        var report = state.apply(agent -> agent.shards().reports().next())
                .orElseThrow()
                .content();
        assertThat(report.capacity()).isZero();
        assertThat(report.released()).containsExactly(new Grant(1, 40));
    }

    @ParameterizedTest
    @CsvSource({"leader, nodes", "member, nodes", "leader, lease", "leader, TERM", "member, INT"})
    void afterItsCommandTheAgentWaitsForTheNodesTheEndOfTheLeaseOrASignal(String mode, String end) {
        goodbyeStatus = 0;
        runningWithLongLease(mode).ends(9);
        pass(Duration.ofSeconds(100));
        assertThat(exitCode).isEmpty();

        switch (end) {
            case "nodes" -> {
                goodbyeStatus = 200;
                pass(Duration.ofSeconds(1));
            }
            case "lease" -> pass(Duration.ofSeconds(25));
            default -> signal(Signal.valueOf(end));
        }

        assertThat(exitCode).hasValue(9);
        boolean supervisorStays = state.apply(agent -> agent.leaseRelease().isLeftToSupervisor());
        assertThat(supervisorStays).isEqualTo(end.equals("TERM") || end.equals("INT"));
    }

    @ParameterizedTest
    @CsvSource({"member, stop", "leader, kill", "job, kill", "shards, kill"})
    void aMemberThatIsReplacedEndsItsCommandFirst(String mode, String effect) {
        Started run = running(mode);
        AgentStateDriver.removed(state, 4, "replaced");
        settle();
        assertThat(run.told).containsExactly(effect);
        assertThat(exitCode).isEmpty();

        run.ends(0);

        assertThat(exitCode).hasValue(ExitCode.TAKEN_AWAY);
        assertThat(goodbyes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "leader", "shards"})
    void aCommandThatCannotStart(String mode) {
        start(mode);
        AgentStateDriver.view(state, 3, true);
        AgentStateDriver.confirmed(state, 17, clock.nanos() + LEASE.toNanos(), DatagramPath.UDP);
        state.update(agent -> {
            Optional<CommandController.Instruction> first = agent.commands().next();
            agent.shards().onList(new ShardList(1, 4, 256, List.of(new Grant(0, 40)), List.of(), null));
            ((CommandController.Instruction.Start)
                            first.or(agent.commands()::next).orElseThrow())
                    .run()
                    .onStartFailed(Optional.of("no such file"));
        });
        settle();

        assertThat(exitCode).hasValue(127);
        assertThat(said).contains("gm join: can't start the command: no such file");
    }

    @Test
    void aMembersCommandMayLeaveProcessesBehind() {
        Started run = running("member");
        pass(Duration.ofSeconds(3));
        run.reports(status -> status.exited(4));

        assertThat(exitCode).hasValue(4);
        assertThat(run.told).containsExactly("release");
        assertThat(goodbyes.getFirst().command()).contains(new CommandResult(4, 3_000));
    }

    @Test
    void aJobThatLosesTheLeadHasNotSucceeded() {
        Started run = running("job");
        AgentStateDriver.drained(state, 17);
        settle();
        run.ends(0);

        assertThat(exitCode).hasValue(ExitCode.TAKEN_AWAY);
    }

    @Test
    void aJobThatIsNeverConfirmedFails() {
        start("job");
        pass(Duration.ofSeconds(30));

        assertThat(exitCode).hasValue(ExitCode.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "shards"})
    void nothingIsHandedOverIfTheLauncherFallsSilent(String mode) {
        running(mode);
        pass(LEASE);
        confirm();
        pass(Duration.ofSeconds(5));
        assertThat(exitCode).as("its last message may be on its way").isEmpty();
        pass(Duration.ofSeconds(1));
        pass(Duration.ofSeconds(3));

        assertThat(exitCode).hasValue(ExitCode.REFUSED);
        assertThat(goodbyes)
                .extracting(LeaveStage.Request::kind)
                .doesNotContain(LeaveStage.Kind.LEAVE)
                .isNotEmpty();
        assertThat(said).anyMatch(line -> line.contains("the command's launcher does not answer"));
        assertThat(said).noneMatch(line -> line.startsWith("stopped"));
    }

    private Optional<List<ShardFailure>> reported(@Nullable List<ShardFailure> known, Grant... kept) {
        ShardList list = new ShardList(++position, 4, PerShardController.MAX_SHARDS, List.of(kept), List.of(), known);
        state.update(agent -> agent.shards().onList(list));
        confirm();
        return state.apply(agent -> {
            var report = agent.shards().reports().next();
            report.ifPresent(_ -> agent.shards().reports().onResponse(Optional.empty()));
            return report.flatMap(one -> one.content().failures());
        });
    }

    private void failThrice() {
        for (int seconds : List.of(1, 2, 4)) {
            runs.getLast().ends(5);
            confirm();
            pass(Duration.ofSeconds(seconds));
        }
    }

    @Test
    void aShardIsFailingFromItsThirdEarlyEndUntilARunHasLasted() {
        running("shards");
        Grant grant = new Grant(0, 40);
        List<ShardFailure> failing = List.of(new ShardFailure(0, 5, false));
        failThrice();

        assertThat(reported(null, grant)).as("to nodes that can't store it").isEmpty();
        assertThat(reported(List.of(), grant)).contains(failing);
        for (int i = 0; i < 5; i++) {
            pass(Duration.ofSeconds(5));
            assertThat(reported(failing, grant)).isEmpty();
        }
        pass(Duration.ofSeconds(5));
        assertThat(reported(failing, grant)).contains(List.of());
    }

    @Test
    void aCommandThatSucceedsIsNotFailing() {
        running("shards");
        for (int seconds : List.of(1, 2, 4, 8)) {
            runs.getLast().ends(seconds == 4 ? 0 : 5);
            confirm();
            pass(Duration.ofSeconds(seconds));
        }

        assertThat(runs).hasSize(5);
        assertThat(reported(List.of(), new Grant(0, 40))).isEmpty();
    }

    @Test
    void anAgentSaysThatItCouldNotLeave() {
        start("none");
        state.update(agent -> {
            agent.commands().onSignal(Signal.TERM);
            assertThat(agent.commands().next()).isEmpty();
            assertThat(agent.lifecycle().next()).containsInstanceOf(LifecycleAction.Leave.class);
        });
        pass(Duration.ofSeconds(5));

        assertThat(exitCode).hasValue(0);
        assertThat(said.getLast()).contains("could not leave");
    }

    @Test
    void aShardThatHasMovedIsAvoidedForLongerEachTime() {
        settings.movesFailing = true;
        running("shards");
        List<ShardFailure> avoided = List.of(new ShardFailure(0, 5, true));
        for (int minutes : List.of(1, 2, 4)) {
            failThrice();
            assertThat(reported(avoided)).isEmpty();
            runs.getLast().ends(143);
            clock.advance(Duration.ofMinutes(minutes).minusSeconds(1));
            assertThat(reported(avoided)).isEmpty();
            clock.advance(Duration.ofSeconds(1));
            assertThat(reported(avoided)).contains(List.of());
            assertThat(reported(List.of(), new Grant(0, 40 + minutes))).isEmpty();
        }
    }

    @Test
    void aShardsCommandStartsAgainWithItsTokenAfterGrowingPauses() {
        running("shards");
        for (int seconds : List.of(1, 2, 4, 8, 16, 30, 30)) {
            int before = runs.size();
            runs.getLast().ends(1);
            clock.advance(Duration.ofSeconds(seconds).minusMillis(1));
            confirm();
            assertThat(runs).hasSize(before);
            pass(Duration.ofMillis(1));
            assertThat(runs).hasSize(before + 1);
        }

        assertThat(runs.getLast().instruction.variables())
                .isEqualTo(Map.of(
                        "GM_SHARD", "0", "GM_SHARD_COUNT", "4", "GM_FENCING_TOKEN", "40", "GM_INCARNATION", "17"));
    }
}
