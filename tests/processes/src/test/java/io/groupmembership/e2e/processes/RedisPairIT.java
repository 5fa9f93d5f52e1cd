package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Types the guide to a Redis pair, and fails it over while the replica has all data, old data, and none. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "curl", "jq", "pkill", "redis"})
class RedisPairIT {
    private static final Path PAGE = BuildHome.PATH.resolve("docs/redis.md");

    @TempDir
    static Path directory;

    private static IsolatedMachine machine;

    @BeforeAll
    static void startMachine() throws Exception {
        machine = IsolatedMachine.start(directory);
    }

    @Test
    void onlyAServerWithTheDataIsPromoted() throws Exception {
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        Terminal.open(machine.inside(), directory).type(new ManualCommand("./gm up", "ready in 5.6 s"));
        DocsExampleFile.save(PAGE, "pair.sh", directory);
        Terminal terminal = Terminal.open(machine.inside(), directory);
        for (List<ManualCommand> block : ManualCommand.below(PAGE, "Start the pair")) {
            terminal.type(block);
        }
        await("a primary").until(() -> writes(6381) || writes(6382));
        int first = writes(6381) ? 6381 : 6382;
        int second = 6381 + 6382 - first;
        assertThat(redis(first, "set greeting hello")).isEqualTo("OK");

        awaitFit(terminal, second);
        failOver("gm lead", () -> terminal.type(new ManualCommand("./gm lead redis r" + second, "leads")), second);

        awaitFit(terminal, first);
        failOver("the primary's Redis is killed", () -> kill(terminal, second), first);

        start(terminal, second);
        awaitFit(terminal, second);

        aPlannedMoveWaitsForAReplicaThatLags(terminal, first, second);
        aRestartedReplicaIsNotPromoted(terminal, second, first);
        anEmptyReplicaIsNotPromoted(terminal, second, first);
    }

    @Test
    void theSampleHasTheSameScript() throws IOException {
        assertThat(Files.readString(BuildHome.PATH.resolve("deploy/samples/redis.yaml")))
                .contains("  pair.sh: |\n"
                        + DocsExampleFile.read(PAGE, "pair.sh").replaceAll("(?m)^(?=.)", "    ") + "---\n");
    }

    private static void aPlannedMoveWaitsForAReplicaThatLags(Terminal terminal, int primary, int replica)
            throws IOException {
        refuseSyncs(primary);
        assertThat(redis(primary, "set late write")).isEqualTo("OK");
        long promotions = promotions(primary);
        terminal.type(new ManualCommand("./gm lead redis r" + replica + " || true", ""));
        await("somebody is promoted")
                .until(() -> writes(replica) || (promotions(primary) > promotions && writes(primary)));
        assertThat(writes(replica))
                .as("the replica that lacks a write is the primary")
                .isFalse();

        assertThat(redis(primary, "acl setuser default +psync +sync")).isEqualTo("OK");
        awaitFit(terminal, replica);
        failOver("gm lead", () -> terminal.type(new ManualCommand("./gm lead redis r" + replica, "leads")), replica);
        assertThat(redis(replica, "get late")).isEqualTo("write");
        awaitFit(terminal, primary);
    }

    private static void aRestartedReplicaIsNotPromoted(Terminal terminal, int primary, int replica) throws IOException {
        refuseSyncs(primary);
        kill(terminal, replica);
        start(terminal, replica);
        await("the replica has its old data")
                .until(() -> redis(replica, "get term").equals(redis(primary, "get term")));
        onlyThePrimaryResumes(terminal, primary, replica);
    }

    private static void anEmptyReplicaIsNotPromoted(Terminal terminal, int primary, int replica) throws IOException {
        refuseSyncs(primary);
        kill(terminal, replica);
        terminal.type(new ManualCommand("rm -r r" + replica + "/*", ""));
        start(terminal, replica);
        onlyThePrimaryResumes(terminal, primary, replica);
    }

    private static void onlyThePrimaryResumes(Terminal terminal, int primary, int replica) throws IOException {
        long promotions = promotions(replica);
        kill(terminal, primary);
        terminal.type(new ManualCommand("until ./gm check | grep 'no standby is fit'; do sleep 1; done", ""));
        failOver("the primary's Redis comes back", () -> start(terminal, primary), primary);
        assertThat(promotions(replica)).isEqualTo(promotions);
        awaitFit(terminal, replica);
    }

    /** Disconnects the replica, until the primary allows syncs again or restarts. */
    private static void refuseSyncs(int primary) throws IOException {
        assertThat(redis(primary, "acl setuser default -psync -sync")).isEqualTo("OK");
        assertThat(redis(primary, "client kill type replica")).isEqualTo("1");
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void failOver(String what, Step step, int next) throws IOException {
        long begunNanos = System.nanoTime();
        step.run();
        await("the next primary after: " + what).until(() -> writes(next));
        System.out.printf("%s: the next primary writes after %.1f s%n", what, (System.nanoTime() - begunNanos) / 1e9);
        assertThat(redis(next, "get greeting")).isEqualTo("hello");
        assertThat(writes(6381 + 6382 - next)).isFalse();
    }

    private static void awaitFit(Terminal terminal, int port) throws IOException {
        int other = 6381 + 6382 - port;
        await("the replica has synced")
                .until(() -> redis(port, "info replication").contains("master_link_status:up")
                        && redis(port, "get term").equals(redis(other, "get term"))
                        && redis(port, "get greeting").equals("hello"));
        terminal.type(new ManualCommand("until ./gm members redis | grep 'standing by'; do sleep 0.2; done", ""));
    }

    private static void kill(Terminal terminal, int port) throws IOException {
        terminal.type(new ManualCommand("pkill -KILL -f '^redis-server .*:" + port + "'", ""));
    }

    private static void start(Terminal terminal, int port) throws IOException {
        terminal.type(new ManualCommand(
                "redis-server --port %d --dir r%<d --appendonly yes --replicaof 127.0.0.1 1 --daemonize yes"
                        .formatted(port),
                ""));
    }

    private static long promotions(int port) throws IOException {
        return Files.readAllLines(directory.resolve("r" + port + ".log")).stream()
                .filter(line -> line.startsWith("started "))
                .count();
    }

    private static boolean writes(int port) throws IOException {
        return redis(port, "set probe 1").equals("OK");
    }

    private static String redis(int port, String words) throws IOException {
        List<String> command = new ArrayList<>(machine.inside());
        command.addAll(List.of(("timeout 5 redis-cli -p " + port + " " + words).split(" ")));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .start()
                .inputReader()
                .readAllAsString()
                .strip();
    }
}
