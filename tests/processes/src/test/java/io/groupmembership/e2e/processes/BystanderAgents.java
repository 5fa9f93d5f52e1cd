package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Agents with {@code --while-leader} that have nothing to do with the load: four lone leaders, and a pair. */
final class BystanderAgents {
    private static final int LEADERS = 4;

    private final List<AgentProcess> agents = new ArrayList<>();
    private final List<Journal> leaders = new ArrayList<>();
    private final Journal pair;

    BystanderAgents(Path home, Path directory, String servers, List<String> options) throws IOException {
        pair = Journal.create(directory.resolve("pair"));
        for (int i = 0; i < LEADERS; i++) {
            leaders.add(Journal.create(directory.resolve("alone-" + i)));
        }
        for (Journal journal :
                Stream.concat(Stream.of(pair, pair), leaders.stream()).toList()) {
            String[] arguments = Stream.of(options, List.of("--while-leader", "--"), journal.writer("plain"))
                    .flatMap(List::stream)
                    .toArray(String[]::new);
            String group = journal.file().getFileName().toString();
            agents.add(AgentProcess.ofBuild(home, directory, servers, group, "m" + agents.size(), arguments));
        }
        agents.forEach(AgentProcess::incarnation);
        await().atMost(Nodes.TIMEOUT).until(this::allRun);
    }

    boolean allRun() {
        return Stream.concat(Stream.of(pair), leaders.stream())
                .allMatch(one -> one.currentWriter().isPresent());
    }

    /** How many of the lone leaders' commands have been stopped so far. */
    int stopped() throws IOException {
        int stopped = 0;
        for (Journal journal : leaders) {
            stopped += journal.currentWriter().isEmpty() || journal.tokens().size() > 1 ? 1 : 0;
        }
        return stopped;
    }

    /** The longest time in which one of the lone leaders ran nothing. */
    double idleSeconds(Instant since) throws IOException {
        long micros = 0;
        for (Journal journal : leaders) {
            micros = Math.max(micros, journal.coverageSince(since).idleMicros());
        }
        return micros / 1e6;
    }

    /** The member of the pair that did not write last. */
    String standby() throws IOException {
        long token = pair.tokens().getLast();
        await("an agent that announces token " + token)
                .until(() -> agents.get(0).hasAnnounced(token) || agents.get(1).hasAnnounced(token));
        return agents.getFirst().hasAnnounced(token) ? "m1" : "m0";
    }

    /** Sends the body of a request to move the pair's lead. */
    interface LeadMover {
        boolean isAccepted(byte[] body) throws InterruptedException;
    }

    /** Moves the lead of the pair. Returns the seconds until the other command runs, at most the timeout. */
    double handOver(LeadMover mover, Duration timeout) throws IOException, InterruptedException {
        byte[] body = ("{\"memberId\":\"" + standby() + "\"}").getBytes(StandardCharsets.UTF_8);
        Optional<ProcessHandle> before = pair.currentWriter();
        Instant begun = Instant.now();
        boolean accepted = false;
        while (OverloadRig.secondsSince(begun) < timeout.toSeconds()
                && pair.currentWriter().or(() -> before).equals(before)) {
            accepted = accepted || mover.isAccepted(body);
            Thread.sleep(accepted ? 20 : 200);
        }
        assertThat(pair.crowdedRuns()).as("runs that began beside another").isEmpty();
        return OverloadRig.secondsSince(begun);
    }

    Journal pair() {
        return pair;
    }

    void end() {
        agents.forEach(AgentProcess::end);
    }
}
