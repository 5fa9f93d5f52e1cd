package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the guide to balancers, and sends requests through HAProxy and nginx while a server hangs, is drained and is
 * killed. Their retries are off, because those would hide the failures.
 */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "cc", "curl", "jq", "python", "pkill", "haproxy", "nginx"})
class BalancersIT {
    private static final Path PAGE = BuildHome.PATH.resolve("docs/balancers.md");
    private static final List<String> BALANCERS = List.of("8081", "8082");
    private static final String FAILED = "failed";

    /** So many requests in a row must reach exactly the expected servers. */
    private static final int STEADY = 30;

    /** Ten requests a second to each balancer. Prints the balancer, the time of the start, and the answer. */
    private static final String LOAD = """
            import os, threading, time, urllib.request
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            def get(port):
                begun = int(time.time() * 1000)
                try:
                    answer = direct.open(f"http://127.0.0.1:{port}/", timeout=2).read().decode().strip()
                except Exception:
                    answer = "failed"
                os.write(1, f"{port} {begun} {answer}\\n".encode())
            while True:
                for port in (8081, 8082):
                    threading.Thread(target=get, args=(port,)).start()
                time.sleep(0.1)
            """;

    @TempDir
    static Path directory;

    private record Request(long millis, String answer) {}

    @Test
    void trafficFollowsTheGroup() throws Exception {
        IsolatedMachine machine = IsolatedMachine.start(directory);
        Files.createSymbolicLink(directory.resolve("gm"), BuildHome.gm());
        Terminal.open(machine.inside(), directory).type(new ManualCommand("./gm up", "ready in 5.6 s"));
        for (String file : List.of("haproxy-dns.cfg", "nginx.conf", "reload.sh")) {
            save(file);
        }
        for (String heading : List.of("Start the servers", "HAProxy, by DNS", "nginx, by a command")) {
            for (List<ManualCommand> block : ManualCommand.below(PAGE, heading)) {
                Terminal.open(machine.inside(), directory).type(block);
            }
        }
        Terminal terminal = Terminal.open(machine.inside(), directory);
        Files.writeString(directory.resolve("load.py"), LOAD);
        Files.createFile(directory.resolve("requests"));
        terminal.type(new ManualCommand("python3 load.py >> requests &", ""));
        Set<String> all = Set.of("9001", "9002", "9003");
        awaitOnly(all, 0);

        terminal.type(new ManualCommand(
                "./gm join shop --id nameless --heartbeat tcp --address web.invalid:80"
                        + " --heartbeat-address 127.0.0.1:7701 >/dev/null 2>&1",
                ""));
        fault(terminal, "hangs", signal("STOP", 9002), Set.of("9001", "9003"));
        fault(terminal, "continues", signal("CONT", 9002), all);
        String drain = "curl -f -o /dev/null -H 'Content-Type: application/json' -d '{\"drained\":true}'"
                + " http://127.0.0.1:7701/v1/namespaces/default/groups/shop/members/s9003";
        assertThat(fault(terminal, "is drained", drain, Set.of("9001", "9002")))
                .as("failed requests")
                .isZero();
        fault(terminal, "is killed", signal("KILL", 9001), Set.of("9002"));
    }

    private static void save(String file) throws IOException {
        Files.writeString(
                directory.resolve(file),
                DocsExampleFile.read(PAGE, file)
                        .replace("retries 2", "retries 0")
                        .replace("proxy_next_upstream error timeout", "proxy_next_upstream off"));
    }

    private static String signal(String name, int port) {
        return "pkill -" + name + " -f '^[^ ]*python3 -m http.server " + port + "'";
    }

    /** Returns the number of failed requests. */
    private static long fault(Terminal terminal, String what, String command, Set<String> remaining)
            throws IOException {
        long begunMillis = System.currentTimeMillis();
        terminal.type(new ManualCommand(command, ""));
        awaitOnly(remaining, begunMillis);
        long allFailed = 0;
        for (String balancer : BALANCERS) {
            List<Request> astray = requests(balancer, begunMillis).stream()
                    .filter(request -> !remaining.contains(request.answer()))
                    .toList();
            long failed = astray.stream()
                    .filter(request -> request.answer().equals(FAILED))
                    .count();
            System.out.printf(
                    "a server %s, %s: %d requests failed, the last one went astray after %d ms%n",
                    what,
                    balancer.equals(BALANCERS.getFirst()) ? "HAProxy" : "nginx",
                    failed,
                    astray.isEmpty() ? 0 : astray.getLast().millis() - begunMillis);
            allFailed += failed;
        }
        return allFailed;
    }

    /** Ignores the last seconds, whose requests may still hang. */
    private static void awaitOnly(Set<String> servers, long sinceMillis) {
        for (String balancer : BALANCERS) {
            await("port " + balancer).atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                long untilMillis = System.currentTimeMillis() - 2_500;
                List<Request> over = requests(balancer, sinceMillis).stream()
                        .filter(request -> request.millis() < untilMillis)
                        .toList();
                assertThat(over).hasSizeGreaterThan(STEADY);
                assertThat(over.stream()
                                .skip(over.size() - STEADY)
                                .map(Request::answer)
                                .collect(Collectors.toSet()))
                        .isEqualTo(servers);
            });
        }
    }

    private static List<Request> requests(String balancer, long sinceMillis) throws IOException {
        return Files.readAllLines(directory.resolve("requests")).stream()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 3 && words[0].equals(balancer))
                .map(words -> new Request(Long.parseLong(words[1]), words[2]))
                .filter(request -> request.millis() >= sinceMillis)
                .sorted(Comparator.comparingLong(Request::millis))
                .toList();
    }
}
