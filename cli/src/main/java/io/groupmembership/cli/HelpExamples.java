package io.groupmembership.cli;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Adds an example to the help of each command. They are in one place, so that a test can check them all. */
final class HelpExamples {
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            Map.entry("up", "--data ./cluster --base-port 8800"),
            Map.entry("down", "--data ./cluster"),
            Map.entry("status", "--data ./cluster"),
            Map.entry("check", "--server 10.0.0.1:7700"),
            Map.entry("check kubernetes", ""),
            Map.entry("drain", "payments worker-1"),
            Map.entry("lead", "payments worker-2"),
            Map.entry("leave", "payments worker-1"),
            Map.entry("declare-dead", "payments worker-1"),
            Map.entry("groups", "-n shop"),
            Map.entry("groups delete", "payments"),
            Map.entry("members", "payments -o wide"),
            Map.entry("watch", "payments"),
            Map.entry("dns", "--listen 127.0.0.1:8053"),
            Map.entry("ui", "--kubernetes demo --service-account gm"),
            Map.entry("nodes", "--server 10.0.0.1:7700"),
            Map.entry("nodes form", "node-1 --at 10.0.0.1:7740"),
            Map.entry("nodes add", "node-2 --at 10.0.0.2:7740 --admin 10.0.0.1:7740"),
            Map.entry("nodes remove", "node-2 --admin 10.0.0.1:7740"),
            Map.entry("nodes transfer", "node-2 --admin 10.0.0.1:7740"),
            Map.entry("nodes replace", "node-2 --at 10.0.0.2:7740 --admin 10.0.0.1:7740"),
            Map.entry("nodes complete-upgrade", "--kubernetes demo"),
            Map.entry("explain", "payments worker-1"),
            Map.entry("shards", "crawlers --count 256"),
            Map.entry("policy", "payments --interval 2s --misses 4"),
            Map.entry("namespaces", ""),
            Map.entry("namespaces delete", "preview-17"),
            Map.entry("limits", "shop --key-bytes 8Mi --members 500"),
            Map.entry("kv put", "greeting hello"),
            Map.entry("kv get", "greeting"),
            Map.entry("kv list", "config/"),
            Map.entry("kv watch", "--prefix config/"),
            Map.entry("kv delete", "greeting"),
            Map.entry("kv cas", "greeting --version 17 goodbye"),
            Map.entry("certs init", "--nodes 3 --host 10.0.0.1"),
            Map.entry("certs issue", "worker --group readers"),
            Map.entry("certs renew", "--life 90d"),
            Map.entry("backup", "monday.gmb"),
            Map.entry("restore", "monday.gmb --data ./restored"),
            Map.entry("history", "payments --at 03:00"),
            Map.entry("team-role", "platform/main"),
            Map.entry("recover", "demo-0 --kubernetes demo"),
            Map.entry("completion", "bash"),
            Map.entry("version", ""));

    private HelpExamples() {}

    /** @param program what the user types to run gm */
    static void addTo(CommandLine gm, String program) {
        gm.getSubcommands().forEach((name, command) -> add(command, name, program));
    }

    private static void add(CommandLine command, String name, String program) {
        String arguments = ARGUMENTS.get(name);
        if (arguments != null) {
            UsageMessageSpec help = command.getCommandSpec().usageMessage();
            String example = ("Example: " + program + " " + name + " " + arguments).strip();
            help.footer(Stream.concat(Arrays.stream(help.footer()), Stream.of("", example))
                    .toArray(String[]::new));
        }
        command.getSubcommands().forEach((child, below) -> add(below, name + " " + child, program));
    }
}
