package io.groupmembership.e2e.processes;

import io.groupmembership.cli.local.NodeLaunch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Thousands of members in one process: the load tool's {@code ScriptedCrowd}, or its counterpart for etcd. */
record CrowdProcess(Process process) {
    /** @param absent the members that lack a lease or a stream that they need, or at etcd no session */
    record Counts(int joins, int absent, int lostLeases) {}

    static CrowdProcess start(List<String> command, Path log) throws IOException {
        return new CrowdProcess(
                new ProcessBuilder(command).redirectError(log.toFile()).start());
    }

    /** The command that runs the agents of the build below this root. */
    static List<String> agentsOf(Path home, int members, String... arguments) {
        Path agent = BuildHome.agentJar(home);
        // the load tool calls the agent's internal classes, so both come from one build
        // a heap that has to grow would pause all agents for seconds
        int megabytes = 1_024 + members / 12;
        return Stream.concat(
                        Stream.of(
                                NodeLaunch.currentJava().toString(),
                                "@" + BuildHome.PATH.resolve("cli/bench/jvm.args"),
                                "-Xms" + megabytes + "m",
                                "-Xmx" + (megabytes + 2_048) + "m",
                                "-Xmn512m",
                                "-XX:+AlwaysPreTouch",
                                "-XX:+UseTransparentHugePages",
                                // one thread answers the pings of three nodes, so it needs more than an equal share of
                                // the CPU
                                "-XX:ThreadPriorityPolicy=1",
                                "-XX:JavaPriority10_To_OSPriority=-15",
                                // the standard output is for answers
                                "-Xlog:disable",
                                "-Xlog:all=warning:stderr",
                                // the nodes choose this one anyway, and a second key for each attempt would overload
                                // the crowd
                                "-Djdk.tls.namedGroups=x25519",
                                "-cp",
                                agent + File.pathSeparator + home.resolve("cli/bench/target/groupmembership-bench.jar"),
                                "io.groupmembership.bench.ScriptedCrowd"),
                        Stream.of(arguments))
                .toList();
    }

    Counts join(int members) throws IOException {
        return run("join", members, 0);
    }

    Counts add(int perSecond, int seconds) throws IOException {
        return run("add", perSecond * seconds, seconds);
    }

    Counts replace(int perSecond, int seconds) throws IOException {
        return run("replace", perSecond * seconds, seconds);
    }

    Counts counts() throws IOException {
        return add(0, 0);
    }

    private Counts run(String command, int count, int seconds) throws IOException {
        process.outputWriter()
                .append(command + " " + count + " " + seconds + "\n")
                .flush();
        String answer = Objects.requireNonNull(process.inputReader().readLine(), "the crowd has ended");
        int[] numbers = Stream.of(answer.split(" ")).mapToInt(Integer::parseInt).toArray();
        return new Counts(numbers[0], numbers[1], numbers[2]);
    }
}
