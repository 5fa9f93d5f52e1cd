package io.groupmembership.node;

import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.admin.WaitingRoom;
import io.groupmembership.node.health.HealthPort;
import io.groupmembership.node.identity.DataLock;
import io.groupmembership.node.identity.IdentityException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.identity.Volume;
import io.groupmembership.node.raft.ForcedRecovery;
import io.groupmembership.node.raft.ProcessEnd;
import io.groupmembership.node.raft.storage.StoppedVolume;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.node.tls.PlainText;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Starts a node once its identity is known. */
@QuarkusMain
public final class Main {
    /** Less than the 30 s after which Kubernetes kills a node, so that the log has the reason. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(25);

    private static final int MAX_PORT = 65_535;

    private Main() {}

    public static void main(String[] arguments) {
        if (arguments.length == 2 && arguments[0].equals("backup")) {
            System.exit(backUp(Path.of(arguments[1])));
        }
        followNames();
        try {
            // these are read again later; reading them here ends the process with a clear message if they are invalid
            NodeTls tls = NodeTls.of(setting("gm.tls-dir").map(Path::of));
            NodeIdentity identity = identity(required("gm.node-id"), Path.of(required("gm.data-dir")), tls);
            Optional<Path> secrets = setting("gm.secrets-file").map(Path::of);
            if (secrets.isPresent()) {
                ClusterSecrets _ = SecretsFile.read(secrets, identity.clusterId());
            }
            setting("gm.traces")
                    .map(collector -> Traces.settings(
                            collector, identity.self().nodeId(), setting("quarkus.otel.resource.attributes")))
                    .ifPresent(settings -> settings.forEach(System::setProperty));
            System.setProperty("quarkus.http.host", identity.bind());
            System.setProperty(
                    "quarkus.http.port", String.valueOf(identity.self().httpPort()));
        } catch (IdentityException e) {
            end(ProcessEnd.EXIT_CONFIGURATION, e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(Main::limitStop, "stop-limit"));
        Quarkus.run(null, Main::end, arguments);
    }

    /** A stop waits for the disk and for other threads. Ending it early is as safe as a crash. */
    private static void limitStop() {
        ProcessEnd.HALT.endAfter(
                STOP_LIMIT,
                "this node did not stop within " + STOP_LIMIT.toSeconds()
                        + " s, and ends as in a crash; nothing that it acknowledged is lost");
    }

    /** For {@code gm backup --volume}: writes the backup to standard output, and starts no node. */
    private static int backUp(Path dataDirectory) {
        try {
            StoppedVolume.backUp(dataDirectory, System.currentTimeMillis(), System.out)
                    .ifPresent(warning -> System.err.println("gm-node: " + warning));
            return 0;
        } catch (IdentityException e) {
            System.err.println("gm-node: " + e.getMessage());
            return ProcessEnd.EXIT_CONFIGURATION;
        } catch (IOException | CorruptDataException e) {
            System.err.println("gm-node: " + dataDirectory + " can't be read: " + e);
            return ProcessEnd.EXIT_STORAGE;
        }
    }

    /** As Quarkus' exit handler, this also replaces its own report of a failed start. */
    private static void end(int exitCode, @Nullable Throwable failure) {
        if (failure == null) {
            System.exit(exitCode);
            return;
        }
        Optional<String> mistake = InvalidSetting.mistake(failure);
        if (mistake.isEmpty()) {
            failure.printStackTrace();
        }
        System.err.println("gm-node: " + mistake.orElse("could not start: " + failure));
        System.exit(mistake.isPresent() ? ProcessEnd.EXIT_CONFIGURATION : exitCode);
    }

    /**
     * Keeps DNS caching short: a restarted peer may have a new address under its old name. Security properties override
     * system properties.
     */
    static void followNames() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /** Waits to be formed if there is no cluster file and the volume is empty. */
    private static NodeIdentity identity(String nodeId, Path dataDirectory, NodeTls tls) {
        Optional<Integer> healthPort = setting("gm.health-port")
                .filter(text -> !text.isEmpty())
                .map(text -> port("gm.health-port", text, 1, MAX_PORT));
        Optional<String> clusterFile = setting("gm.cluster-file");
        if (clusterFile.isPresent()) {
            NodeIdentity identity = NodeIdentity.load(nodeId, Path.of(clusterFile.get()), dataDirectory);
            checkPlainText(tls, identity.bind());
            healthPort.ifPresent(port -> checkHealthPort(port, identity.self()));
            DataLock.take(dataDirectory);
            return identity;
        }
        String host = required("gm.host");
        String bind = setting("gm.bind").orElse("0.0.0.0");
        checkPlainText(tls, bind);
        int basePort = setting("gm.base-port")
                .map(text -> port("gm.base-port", text, NodePorts.MIN_BASE, NodePorts.MAX_BASE))
                .orElse(NodePorts.DEFAULT_BASE);
        healthPort.ifPresent(
                port -> checkHealthPort(port, NodePorts.ofBase(basePort).of(nodeId, nodeId, host)));
        Volume.prepare(dataDirectory);
        DataLock.take(dataDirectory);
        Volume volume = Volume.open(dataDirectory, nodeId);
        if (volume.formed().isEmpty()) {
            Optional<HealthPort> health = healthPort.map(port -> new HealthPort(bind, port, () -> true, () -> false));
            volume = WaitingRoom.await(dataDirectory, volume, host, bind, NodePorts.ofBase(basePort), tls);
            health.ifPresent(HealthPort::close);
        }
        volume = ForcedRecovery.finish(NodeIdentity.ofVolume(dataDirectory, volume, host, bind, basePort));
        return NodeIdentity.ofVolume(dataDirectory, volume, host, bind, basePort);
    }

    private static void checkHealthPort(int port, ClusterFile.Node self) {
        if (List.of(self.httpPort(), self.peerPort(), self.clientPort(), self.adminPort(), self.raftAdminPort())
                .contains(port)) {
            throw new IdentityException(
                    "gm.health-port must differ from the node's other ports, but " + port + " is one of them");
        }
    }

    private static void checkPlainText(NodeTls tls, String bind) {
        String insecure = setting("gm.insecure").orElse("false");
        if (!insecure.equals("true") && !insecure.equals("false")) {
            throw new IdentityException("gm.insecure must be true or false, not '" + insecure + "'");
        }
        PlainText.check(tls.isOn(), bind, insecure.equals("true"));
    }

    private static int port(String name, String text, int least, int most) {
        try {
            int port = Integer.parseInt(text);
            if (port >= least && port <= most) {
                return port;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new IdentityException(name + " must be " + least + " to " + most + ", not '" + text + "'");
    }

    private static String required(String name) {
        return setting(name)
                .orElseThrow(() -> new IdentityException("set -D" + name + "=… or " + inEnvironment(name) + "=…"));
    }

    private static Optional<String> setting(String name) {
        return Optional.ofNullable(System.getProperty(name))
                .or(() -> Optional.ofNullable(System.getenv(inEnvironment(name))));
    }

    private static String inEnvironment(String name) {
        return name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
