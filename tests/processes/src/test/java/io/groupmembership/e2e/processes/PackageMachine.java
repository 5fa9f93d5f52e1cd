package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A machine with the Debian package, at 10.0.0.x on a bridge that leads nowhere else. It has its own network and
 * processes. The package's directories are below one of the test, and shell functions stand in for sudo, chown and
 * systemctl: they run the node with the package's settings, and restart it as its unit does. Like systemd, they
 * return before the node listens.
 */
final class PackageMachine implements StartedResources.Part {
    private static final AtomicInteger CABLES = new AtomicInteger();
    private static final String SHELL = """
            sudo() { "$@"; }
            chown() { [ -d "$3" ]; }
            gm() { "$launcher" "$@"; }
            service_loop() {
              set -a; GM_DATA_DIR=$root/var/lib/groupmembership/node; . "$root/etc/groupmembership/node.env"; set +a
              while :; do
                "${node[@]}" &
                echo $! >"$root/pid"
                wait $!
                case $? in 0 | 143 | 3 | 4) return ;; esac
              done
            }
            systemctl() {
              if [ "$1" != enable ] && [ -n "$loop" ]; then kill "$(cat "$root/pid")"; wait "$loop"; loop=; fi
              if [ "$1" = stop ] || [ "$1 $2" = "enable groupmembership-node" ]; then return 0; fi
              service_loop </dev/null >>"$root/node.log" 2>&1 &
              loop=$!
            }
            """;

    final Path root;
    private final IsolatedMachine machine;
    private final Terminal terminal;

    private PackageMachine(Path root) throws IOException, InterruptedException {
        this.root = root;
        this.machine = IsolatedMachine.start(root);
        this.terminal = Terminal.open(machine.inside(), root);
    }

    /** The machine that only connects the others. */
    static IsolatedMachine bridge(Path directory) throws IOException, InterruptedException {
        IsolatedMachine bridge = IsolatedMachine.start(Files.createTempDirectory(directory, "bridge-"));
        run(bridge, "ip link add br0 type bridge && ip link set br0 up");
        return bridge;
    }

    /** @param number the last number of its address */
    static PackageMachine start(IsolatedMachine bridge, Path directory, int number)
            throws IOException, InterruptedException {
        PackageMachine started = new PackageMachine(Files.createTempDirectory(directory, "machine-" + number + "-"));
        started.plugIn(bridge, number);
        started.install();
        return StartedResources.add(started);
    }

    private void plugIn(IsolatedMachine bridge, int number) throws InterruptedException {
        String port = "port" + CABLES.incrementAndGet();
        assertThat(Tool.status(
                        "ip",
                        "link",
                        "add",
                        "eth0",
                        "netns",
                        machine.pid(),
                        "type",
                        "veth",
                        "peer",
                        "name",
                        port,
                        "netns",
                        bridge.pid()))
                .isZero();
        run(bridge, "ip link set " + port + " master br0 up");
        // a machine that replaces another gets its hardware address too, so that no neighbour has a stale one
        run(
                machine,
                String.format(Locale.ROOT, "ip link set eth0 address 02:00:00:00:00:%02x up", number)
                        + " && ip address add 10.0.0." + number + "/24 dev eth0");
    }

    private static void run(IsolatedMachine where, String script) throws InterruptedException {
        List<String> command = new ArrayList<>(where.inside());
        command.addAll(List.of("sh", "-c", script));
        assertThat(Tool.status(command.toArray(String[]::new))).as(script).isZero();
    }

    private void install() throws IOException {
        Files.copy(
                BuildHome.PATH.resolve("deploy/packages/debian/node.env"),
                Files.createDirectories(root.resolve("etc/groupmembership")).resolve("node.env"));
        NodeLaunch launch = NodeLaunch.ofHome(BuildHome.PATH);
        List<String> node = new ArrayList<>(List.of(launch.java().toString()));
        launch.jvmArguments().ifPresent(file -> node.add("@" + file));
        launch.aotCache().ifPresent(file -> node.add("-XX:AOTCache=" + file));
        node.addAll(NodeLaunch.SILENT_CACHE);
        node.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-jar",
                launch.nodeJar().toString()));
        Files.writeString(
                root.resolve("profile"),
                "root='" + root + "'\nlauncher='" + BuildHome.gm() + "'\nnode=('" + String.join("' '", node) + "')\n"
                        + SHELL);
        type(". ./profile", "");
    }

    /** Types a command that must succeed, and print this; any output will do if it is empty. */
    void type(String command, String output) throws IOException {
        terminal.type(new ManualCommand(
                command.replaceAll(" (/etc|/var/lib)/groupmembership", " \"\\$root\"$1/groupmembership"), output));
    }

    void type(List<ManualCommand> commands) throws IOException {
        for (ManualCommand command : commands) {
            type(command.text(), command.output());
        }
    }

    /** Ends all its processes at once; its address no longer answers. */
    void destroy() throws InterruptedException {
        run(machine, "ip link delete eth0");
        machine.end();
    }

    @Override
    public void end() {
        machine.end();
    }

    @Override
    public String lastWords() {
        return FileTail.of(root.resolve("node.log"));
    }
}
