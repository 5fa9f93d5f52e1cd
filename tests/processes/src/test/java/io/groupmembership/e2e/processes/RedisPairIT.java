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

/** Types the guide to a Redis pair, and fails it over while the replica has the data, and while it is empty. */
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

        // the other server comes back empty, and can't sync
        assertThat(redis(first, "acl setuser default -psync -sync")).isEqualTo("OK");
        terminal.type(new ManualCommand("rm -r r" + second + "/*", ""));
        start(terminal, second);
        long promotions = promotions(second);
        kill(terminal, first);
        terminal.type(new ManualCommand("until ./gm check | grep 'no standby is fit'; do sleep 1; done", ""));

        failOver("the primary's Redis comes back", () -> start(terminal, first), first);
        assertThat(promotions(second)).isEqualTo(promotions);
        awaitFit(terminal, second);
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
                .until(() -> redis(port, "get term").equals(redis(other, "get term"))
                        && redis(port, "get greeting").equals("hello"));
        terminal.type(new ManualCommand("./gm members redis", "standing by"));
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
                .filter(line -> line.startsWith("leading "))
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
