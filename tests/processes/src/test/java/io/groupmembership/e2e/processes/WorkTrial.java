package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.processes.WorkChecker.Disturbance;
import io.groupmembership.e2e.processes.WorkChecker.Finding;
import io.groupmembership.e2e.processes.WorkChecker.Kind;
import io.groupmembership.e2e.processes.WorkJournal.Run;
import io.groupmembership.e2e.processes.WorkJournal.State;
import io.groupmembership.e2e.processes.WorkPlan.SlowShards;
import io.groupmembership.e2e.processes.WorkPlan.Step;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;

/** Carries out the steps of one plan. Each fault lasts until all work runs again, so its end can't hide a gap. */
final class WorkTrial {
    /** Longer than any bound, so that a failure shows whether the work was late or never came. */
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    /** Longer than the minute that three attempts take at the longest backoff. */
    private static final Duration TIMER = Duration.ofSeconds(65);

    /** Each member resigns after 3 s, and in its second term after 24 s. A third term is long enough for the timer. */
    private static final Duration TIMER_DUE = Duration.ofSeconds(3 + 24)
            .plusMillis(2 * WorkChecker.FAILOVER_MILLIS)
            .multipliedBy(WorkGroup.MEMBERS.size())
            .plus(TIMER);

    /** A function that has recorded nothing for this long is taken for dead. */
    private static final long SILENCE_MILLIS = 1_000;

    private final WorkPlan plan;
    private final WorkChecker.Setup setup;
    private final WorkGroup group;
    private final WorkJournal journal;
    private final List<Disturbance> disturbances = new ArrayList<>();
    private final NavigableMap<Long, WorkFault> faultsByMillis = new TreeMap<>();
    private final List<String> schedule = new ArrayList<>();

    /** A finding, and the fault during which it ended. */
    record Result(WorkFault fault, Finding finding) {}

    /** @param violations empty if the guarantees have held */
    record Outcome(List<String> schedule, List<Result> results, List<String> violations) {}

    WorkTrial(WorkPlan plan, WorkChecker.Setup setup, WorkGroup group) {
        this.plan = plan;
        this.setup = setup;
        this.group = group;
        this.journal = group.journal();
    }

    Outcome run() throws Exception {
        List<String> violations = new ArrayList<>();
        try {
            group.start();
            awaitWork(TIMEOUT, _ -> true);
            for (Step step : plan.steps()) {
                take(step);
            }
        } catch (ConditionTimeoutException | IOException | AssertionError e) {
            violations.add(e.toString());
        }
        long endMillis = journal.nowMillis();
        WorkChecker checker = new WorkChecker(setup, journal.runs(), disturbances);
        List<Result> results = new ArrayList<>();
        for (String work : plan.works()) {
            for (Finding finding : checker.check(work, endMillis)) {
                Optional.ofNullable(faultsByMillis.floorEntry(finding.untilMillis()))
                        .filter(_ -> !finding.isGap() || wasPossible(work, finding))
                        .ifPresent(fault -> results.add(new Result(fault.getValue(), finding)));
                if (!finding.isAllowed()) {
                    violations.add(finding.text());
                }
            }
        }
        return new Outcome(schedule, results, violations);
    }

    /** A time in which no process could do the work says nothing about the libraries. */
    private boolean wasPossible(String work, Finding gap) {
        return disturbances.stream()
                .filter(one -> one.kind() == Kind.IMPOSSIBLE && one.subject().equals(work))
                .noneMatch(one -> one.fromMillis() <= gap.untilMillis() && gap.fromMillis() <= one.untilMillis());
    }

    private void take(Step step) throws Exception {
        List<String> line = group.line();
        String victim = line.get(step.hitsLeader() ? 0 : 1);
        String other = line.get(step.hitsLeader() ? 1 : 2);
        if (!step.fault().isLast()) {
            slowDown(victim, step);
        }
        faultsByMillis.put(journal.nowMillis(), step.fault());
        schedule.add("at %d ms, with the line %s: %s".formatted(journal.nowMillis(), line, step));
        switch (step.fault()) {
            case DRAIN -> drain(victim);
            case TERMINATE -> replace(victim, Signal.TERM);
            case KILL_MEMBER -> replace(victim, Signal.KILL);
            case KILL_PROCESS -> replaceProcess(victim, Signal.KILL, () -> {});
            case CLOSE -> replaceProcess(victim, Signal.TERM, () -> {});
            case CLOSE_AND_TERMINATE -> replaceProcess(victim, Signal.TERM, () -> replace(other, Signal.TERM));
            case OUTAGE -> during(Kind.OUTAGE, "", group::freezeCluster);
            case CUT -> cut(victim, step.delay(), () -> awaitWork(TIMEOUT, _ -> true));
            case CUT_AND_KILL -> cut(other, step.delay(), () -> replace(victim, Signal.KILL));
            case CUT_AND_TERMINATE -> cut(other, step.delay(), () -> replace(victim, Signal.TERM));
            case FAIL_ON_TWO -> failOnTwo(step.delay());
            case FAIL_EVERYWHERE -> during(Kind.IMPOSSIBLE, WorkPlan.OWN_JOB, this::failEverywhere);
        }
        if (!step.fault().isLast()) {
            awaitWork(TIMEOUT, _ -> true);
            group.clearSettings();
        }
    }

    private void slowDown(String victim, Step step) throws IOException {
        for (String job : WorkPlan.SHARED_JOBS) {
            group.slowDown(victim, job, step.jobStop());
        }
        List<Run> shards = running(victim).stream().filter(Run::isShard).toList();
        if (step.slowShards() == SlowShards.ONE_LONG && !shards.isEmpty()) {
            group.slowDown(victim, shards.getFirst().work(), WorkPlan.LONG_STOP);
        } else if (step.slowShards() == SlowShards.ALL_SHORT) {
            for (Run shard : shards) {
                group.slowDown(victim, shard.work(), WorkPlan.SHORT_STOP);
            }
        }
    }

    private void drain(String member) throws Exception {
        group.setDrained(member, true);
        awaitWork(TIMEOUT, run -> !run.member().equals(member));
        group.setDrained(member, false);
    }

    private void replace(String member, Signal signal) throws Exception {
        AgentProcess agent = group.agent(member);
        if (signal == Signal.KILL) {
            agent.kill();
        } else {
            agent.terminate();
        }
        awaitWork(TIMEOUT, run -> !run.member().equals(member));
        agent.exitStatus();
        group.join(member);
    }

    /** The member keeps the lead, so the work that only this process does has to wait for its restart. */
    private void replaceProcess(String member, Signal signal, FailoverTrial.Step meanwhile) throws Exception {
        List<Run> runs = running(member);
        Optional<Run> target = runs.stream()
                .filter(Run::isShard)
                .findFirst()
                .or(() -> runs.stream().findFirst());
        if (target.isEmpty()) {
            schedule.add(member + " has no work, so nothing happens");
            return;
        }
        long pid = target.get().pid();
        long started = journal.startedProcesses(member);
        long fromMillis = journal.nowMillis();
        signal.to(pid);
        try {
            meanwhile.take();
            group.awaitProcesses(member, started + 1);
        } finally {
            runs.stream()
                    .filter(run -> run.pid() == pid
                            && List.of(WorkPlan.LEAD, WorkPlan.OWN_JOB).contains(run.work()))
                    .forEach(run -> disturbances.add(
                            new Disturbance(Kind.IMPOSSIBLE, run.work(), fromMillis, journal.nowMillis())));
        }
    }

    private void cut(String member, Duration delay, FailoverTrial.Step then) throws Exception {
        during(Kind.CUT, member, () -> {
            SilencingRelay relay = group.relay(member);
            relay.silenceAllConnections();
            Thread.sleep(delay);
            then.take();
            relay.reset();
        });
    }

    private void failOnTwo(Duration timeout) throws Exception {
        List<String> works = new ArrayList<>(List.of(WorkPlan.SHARED_JOBS.getFirst()));
        // a handler can only fail to start a shard
        if (!setup.hasHandler()) {
            alive().stream()
                    .filter(run -> run.isShard() && !run.member().equals("c"))
                    .limit(1)
                    .forEach(run -> works.add(run.work()));
        }
        for (String work : works) {
            group.makeFail("a", work, timeout);
            group.makeFail("b", work, timeout);
        }
        awaitWork(
                TIMEOUT.plus(timeout.multipliedBy(6)), run -> run.member().equals("c") || !works.contains(run.work()));
    }

    private void failEverywhere() throws IOException {
        long fromMillis = journal.nowMillis();
        for (String member : WorkGroup.MEMBERS) {
            group.makeFail(member, WorkPlan.OWN_JOB, Duration.ZERO);
        }
        for (String job : WorkPlan.SHARED_JOBS) {
            awaitThat(
                    job + " runs for " + TIMER.toSeconds() + " s on end",
                    TIMER_DUE.minusMillis(journal.nowMillis() - fromMillis),
                    () -> journal.runs().stream()
                            .filter(run -> run.work().equals(job))
                            .anyMatch(run ->
                                    run.validMillis() - Math.max(fromMillis, run.fromMillis()) >= TIMER.toMillis()));
        }
    }

    private void during(Kind kind, String subject, FailoverTrial.Step action) throws Exception {
        long fromMillis = journal.nowMillis();
        try {
            action.take();
        } finally {
            disturbances.add(new Disturbance(kind, subject, fromMillis, journal.nowMillis()));
        }
    }

    private List<Run> running(String member) throws IOException {
        return alive().stream().filter(run -> run.member().equals(member)).toList();
    }

    private List<Run> alive() throws IOException {
        long sinceMillis = journal.nowMillis() - SILENCE_MILLIS;
        return journal.runs().stream()
                .filter(run -> run.state() != State.STOPPED && run.untilMillis() > sinceMillis)
                .toList();
    }

    /** Waits until each job and shard has a healthy run that meets the condition, and no function is stopping. */
    private void awaitWork(Duration timeout, Predicate<Run> condition) {
        long sinceMillis = journal.nowMillis();
        awaitThat("all work runs", timeout, () -> {
            List<Run> alive = alive();
            return alive.stream().noneMatch(run -> run.state() == State.STOPPING)
                    && alive.stream()
                            .filter(condition.and(run -> run.state() == State.WORKING))
                            .filter(run -> run.workedMillis() > Math.max(sinceMillis, run.fromMillis()))
                            .map(Run::work)
                            .toList()
                            .containsAll(plan.works());
        });
    }

    private static void awaitThat(String what, Duration timeout, Callable<Boolean> condition) {
        await(what).pollInterval(Duration.ofMillis(200)).atMost(timeout).until(condition);
    }
}
