package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.BuildHome;
import io.groupmembership.e2e.processes.GmRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/** A Java application and {@code gm watch}, which follow a group from the safe place of {@link Workers}. */
final class Watchers implements AutoCloseable {
    private static final Pattern VIEW = Pattern.compile("view (\\d+)");

    private final Group group;
    private final int members;
    private final Map<String, GmRun.Running> processes = new LinkedHashMap<>();

    /** Returns when both have a stream from the first of these nodes. */
    Watchers(ChaosCluster rig, List<ChaosNode> nodes, Group group, Path directory) throws IOException {
        this.group = group;
        members = group.view().required("members").size();
        List<String> prefix = rig.network.at(Workers.SAFE_PLACE, rig.hosts().clientPrefix());
        Map<String, String> environment = Map.of("GM_SERVER", NamedHosts.servers(nodes));
        processes.put("gm watch", GmRun.start(prefix, directory, environment, "watch", group.name()));
        processes.put("Java", startJava(prefix, directory, environment));
        for (GmRun.Running watcher : processes.values()) {
            watcher.output().await("a view", VIEW.asPredicate());
            assertThat(rig.links.connectionsOf(
                            Workers.SAFE_PLACE, watcher.process().pid()))
                    .isNotEmpty()
                    .allMatch(line -> line.contains(rig.network.address(nodes.getFirst().place)));
        }
    }

    private GmRun.Running startJava(List<String> prefix, Path directory, Map<String, String> environment)
            throws IOException {
        // the libraries of the build under test come first, because it may be another release
        String classPath = String.join(
                ":",
                BuildHome.PATH + "/libs/client/target/classes",
                BuildHome.PATH + "/libs/protocol/target/classes",
                System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>(prefix);
        Collections.addAll(command, NodeLaunch.currentJava().toString(), ChaosNode.QUICK_COMPILER, "-cp", classPath);
        Collections.addAll(command, ViewPrinter.class.getName(), group.name());
        Path out = directory.resolve("watcher.out");
        Path err = directory.resolve("watcher.err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        builder.environment().putAll(environment);
        return StartedResources.add(new GmRun.Running("watch in Java", builder.start(), out, err));
    }

    /** Waits until this node has removed a member, and returns how much longer each watcher kept it. */
    Map<String, Duration> awaitFirstRemoval(NodeApi node) {
        long view = await("a removal")
                .atMost(Nodes.TIMEOUT)
                .until(
                        () -> node.get(group.path() + "?consistency=stale").json(),
                        now -> now.has("members") && now.path("members").size() < members)
                .required("view")
                .asLong();
        long removedNanos = System.nanoTime();
        Map<String, Duration> lags = new ConcurrentSkipListMap<>();
        await("all watchers have view " + view).atMost(Nodes.TIMEOUT).until(() -> {
            processes.forEach((name, watcher) -> {
                if (hasPrinted(watcher, view)) {
                    lags.putIfAbsent(name, Duration.ofNanos(System.nanoTime() - removedNanos));
                }
            });
            return lags.size() == processes.size();
        });
        return lags;
    }

    private static boolean hasPrinted(GmRun.Running watcher, long view) {
        return watcher.output().linesWith("view ").stream()
                .flatMap(line -> VIEW.matcher(line).results())
                .anyMatch(match -> Long.parseLong(match.group(1)) >= view);
    }

    @Override
    public void close() {
        processes.values().forEach(GmRun.Running::end);
    }
}
