package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One group whose commands are writers. It measures for how long nobody did the group's work after a fault. */
final class FailoverTrial {
    /** Shorter than the lease of a group that outlasts 100 s, so the end of that lease can't explain a success. */
    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    /** A failed trial is measured for longer than that lease, to tell a late recovery from none. */
    private static final Duration MEASURED = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(250);

    private final ProcessCluster cluster;
    private final Group group;
    private final Path directory;
    private final List<Journal> journals = new ArrayList<>();
    private final List<AgentProcess> agents = new CopyOnWriteArrayList<>();

    interface Step {
        void take() throws Exception;
    }

    /** Starts the members, and returns the rest of the trial: the fault, and what must follow. */
    interface Scenario {
        Step prepare(FailoverTrial trial) throws Exception;
    }

    FailoverTrial(ProcessCluster cluster, String name, Path parent) throws IOException {
        this.cluster = cluster;
        this.group = new Group(cluster, name);
        this.directory = Files.createDirectory(parent.resolve(name));
        journals.add(Journal.create(file("journal")));
    }

    Group group() {
        return group;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** A shell command that writes to the journal of the lead, or to that of its shard. */
    String writer() {
        return "'%s' '%s'$GM_SHARD".formatted(BuildHome.PATH.resolve("tests/writer"), file("journal"));
    }

    GmRun gm(String command, String... options) throws IOException, InterruptedException {
        String[] arguments = Stream.concat(Stream.of(command, group.name()), Stream.of(options))
                .toArray(String[]::new);
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
    }

    /** Gives the group a lease of 150 s. */
    void outlast() throws IOException, InterruptedException {
        group.withPolicy(Map.of("outlastMillis", 100_000));
    }

    /** Makes shards the group's work, instead of the lead. */
    void divide(int count) throws IOException, InterruptedException {
        journals.clear();
        for (int shard = 0; shard < count; shard++) {
            journals.add(Journal.create(file("journal" + shard)));
        }
        assertThat(node().put(group.path() + "/shards", Map.of("count", count)).status())
                .isEqualTo(200);
    }

    NodeApi node() {
        return cluster.apis().getFirst();
    }

    void drain(AgentProcess agent) throws IOException, InterruptedException {
        NodeApi.Answer answer = node().post(group.member(agent.id()), Map.of("drained", true));
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    }

    /** Starts an agent that runs this shell script for the lead or for each shard, and returns at once. */
    AgentProcess start(String servers, String id, String script, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of(journals.size() > 1 ? "--per-shard" : "--while-leader", "--", "sh", "-c", script));
        AgentProcess agent = AgentProcess.join(directory, servers, group.name(), id, arguments.toArray(String[]::new));
        agents.add(agent);
        return agent;
    }

    /** Starts an agent with a writer, and returns at once. */
    AgentProcess startWriter(String id, String... options) throws IOException {
        return start(cluster.urls(), id, "exec " + writer(), options);
    }

    /** Starts an agent with a writer, and waits until it is in line. */
    AgentProcess join(String id, String... options) throws IOException {
        return joinThrough(cluster.urls(), id, options);
    }

    AgentProcess joinThrough(String servers, String id, String... options) throws IOException {
        AgentProcess agent = start(servers, id, "exec " + writer(), options);
        agent.incarnation();
        await(id + " is in line").until(() -> isInLine(node().get(group.path()).json(), id));
        return agent;
    }

    static boolean isInLine(JsonNode view, String id) {
        return view.path("members")
                .valueStream()
                .anyMatch(member -> member.path("memberId").asText().equals(id)
                        && member.path("leadOrder").asLong(1) != 0);
    }

    boolean wasRemoved(AgentProcess agent) throws IOException, InterruptedException {
        return node().get(group.path() + "/removals/" + agent.id()).status() == 200;
    }

    /** The writers that run now. */
    List<ProcessHandle> writers() {
        return journals.stream()
                .flatMap(journal -> journal.currentWriter().stream())
                .toList();
    }

    /** Waits until so many writers run below this process. */
    void awaitWriters(long pid, int count) {
        awaitThat(
                "the number of writers below process " + pid + " is " + count,
                () -> writers().stream().filter(writer -> isBelow(writer, pid)).count() == count);
    }

    /** Waits until this agent does all the work. */
    void awaitWorker(AgentProcess agent) {
        awaitWriters(agent.pid(), journals.size());
    }

    private static boolean isBelow(ProcessHandle process, long pid) {
        return process.parent()
                .filter(parent -> parent.pid() == pid || isBelow(parent, pid))
                .isPresent();
    }

    void awaitThat(String what, Callable<Boolean> condition) {
        await(group.name() + ": " + what).pollInterval(POLL).atMost(TIMEOUT).until(condition);
    }

    void assertHolds(String what, Duration time, Callable<Boolean> condition) {
        await().pollInterval(POLL)
                .during(time)
                .atMost(time.plus(TIMEOUT))
                .failFast(group.name() + ": expected that " + what, () -> !condition.call())
                .until(() -> true);
    }

    /** Returns a step that causes the fault, and checks that the writers of now run on for this time. */
    Step keepsWorking(Duration time, Step fault) {
        awaitThat("all work runs", this::allWorkRuns);
        List<ProcessHandle> before = writers();
        return () -> {
            fault.take();
            assertHolds("the same writers run on", time, () -> writers().equals(before));
        };
    }

    private boolean allWorkRuns() {
        return writers().size() == journals.size();
    }

    /** Takes the step, prints the figures even if it fails, and ends the agents. */
    void measure(Step step) throws Exception {
        Instant begun = Instant.now();
        try {
            step.take();
        } catch (RuntimeException | AssertionError e) {
            await().pollInterval(POLL)
                    .atMost(MEASURED.plus(TIMEOUT))
                    .until(() -> allWorkRuns() || Instant.now().isAfter(begun.plus(MEASURED)));
            throw new AssertionError(
                    e.getMessage() + "\n"
                            + agents.stream().map(AgentProcess::lastWords).collect(Collectors.joining("\n")),
                    e);
        } finally {
            System.out.println(figuresSince(begun));
            agents.forEach(AgentProcess::kill);
        }
        for (Journal journal : journals) {
            assertThat(journal.crowdedRuns())
                    .as("runs that began beside another")
                    .isEmpty();
            assertThat(journal.lateLines()).as("lines after the next writer's").isEmpty();
        }
    }

    /** With shards, the figures are those of the worst one. */
    private String figuresSince(Instant begun) throws IOException {
        long idleMicros = 0;
        long overlapMicros = 0;
        for (Journal journal : journals) {
            Journal.Coverage coverage = journal.coverageSince(begun);
            idleMicros = Math.max(idleMicros, coverage.idleMicros());
            overlapMicros = Math.max(overlapMicros, coverage.overlapMicros());
        }
        return String.format(
                Locale.ROOT,
                "%s: nobody worked for %.1f s%s, and two worked for %.1f s",
                group.name(),
                idleMicros / 1e6,
                allWorkRuns() ? "" : " (until the end)",
                overlapMicros / 1e6);
    }
}
