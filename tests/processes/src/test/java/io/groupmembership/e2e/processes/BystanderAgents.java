package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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

    Journal pair() {
        return pair;
    }

    void end() {
        agents.forEach(AgentProcess::end);
    }
}
