package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Where commands find the usual ports free, reach no process but their own, and keep the state of {@code ./gm up}
 * apart: namespaces for the network, processes and mounts. All that runs in it ends with it.
 */
final class IsolatedMachine implements StartedResources.Part {
    private static final int TIMEOUT_SECONDS = 10;

    private final Process outer;
    private final List<String> inside;

    private IsolatedMachine(Process outer, List<String> inside) {
        this.outer = outer;
        this.inside = inside;
    }

    static IsolatedMachine start(Path directory) throws IOException, InterruptedException {
        Path state = Files.createDirectory(directory.resolve("state"));
        Path usual = Files.createDirectories(BuildHome.PATH.resolve(".gm"));
        Path ready = directory.resolve("ready");
        String script = "ip link set lo up && mount --bind \"$1\" \"$2\" && touch \"$3\" && exec sleep infinity";
        Process outer = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--pid",
                        "--mount",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        script,
                        "sh",
                        state.toString(),
                        usual.toString(),
                        ready.toString())
                .inheritIO()
                .start();
        for (int tries = 0; !Files.exists(ready); tries++) {
            if (outer.waitFor(100, TimeUnit.MILLISECONDS) || tries > 10 * TIMEOUT_SECONDS) {
                outer.destroyForcibly();
                throw new IOException("no namespaces of its own for " + directory + ": that wants root and iproute2");
            }
        }
        long first = outer.children().findFirst().orElseThrow().pid();
        return StartedResources.add(new IsolatedMachine(
                outer, List.of("nsenter", "--target", String.valueOf(first), "--net", "--pid", "--mount")));
    }

    /** The words before a command that run it in here. */
    List<String> inside() {
        return inside;
    }

    /** The id of its first process, which stands for its namespaces. */
    String pid() {
        return inside.get(inside.indexOf("--target") + 1);
    }

    @Override
    public void end() {
        outer.destroyForcibly();
    }

    @Override
    public String lastWords() {
        return "a machine of its own: " + String.join(" ", inside);
    }
}
