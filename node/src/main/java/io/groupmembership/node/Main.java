package io.groupmembership.node;

import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.admin.BootstrapServer;
import io.groupmembership.node.dns.RememberingResolver;
import io.groupmembership.node.health.HealthServer;
import io.groupmembership.node.identity.DataDirectoryLock;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.output.QueuedOutput;
import io.groupmembership.node.raft.ProcessExit;
import io.groupmembership.node.raft.RecoveryCompletion;
import io.groupmembership.node.raft.storage.OfflineBackup;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.node.tls.PlainTextGuard;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a node once its identity is known. */
@QuarkusMain
public final class Main {
    /**
     * How long a shutdown may take. Kubernetes kills a node after 30 s; halting earlier leaves the reason in the log.
     */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(25);

    private static final int MAX_PORT = 65_535;
    private static final int EXIT_SIGTERM = 128 + 15;

    private static final Semaphore LOG_WRITTEN = new Semaphore(0);

    private Main() {}

    public static void main(String[] arguments) {
        if (arguments.length == 2 && arguments[0].equals("backup")) {
            System.exit(backUp(Path.of(arguments[1])));
        }
        QueuedOutput.install();
        RememberingResolver.install();
        // Netty passes keys around in key stores that never leave memory, and Java would hash their empty password
        // 10,000 times
        System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
        try {
            SettingsCheck.checkText(Main::setting);
            // these are read again later; reading them here ends the process with a clear message if they are invalid
            NodeTls tls = NodeTls.of(setting("gm.tls-dir").map(Path::of), setting("gm.host"));
            NodeIdentity identity = awaitIdentity(required("gm.node-id"), Path.of(required("gm.data-dir")), tls);
            setting("gm.secrets-file").map(Path::of).ifPresent(SecretsFile::read);
            setting("gm.traces")
                    .map(collector -> TracingSettings.forCollector(
                            collector, identity.nodeId(), setting("quarkus.otel.resource.attributes")))
                    .ifPresent(settings -> settings.forEach(System::setProperty));
            System.setProperty("quarkus.http.host", identity.bind());
            System.setProperty(
                    "quarkus.http.port", String.valueOf(identity.self().httpPort()));
        } catch (InvalidSetupException e) {
            exit(ProcessExit.EXIT_CONFIGURATION, e);
        }
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(Main::awaitExit, "stop-limit"));
        } catch (IllegalStateException _) {
            return; // a signal is already stopping the JVM
        }
        Quarkus.run(null, Main::exit, arguments);
    }

    /** Whether a signal arrived before Quarkus or a library could add its shutdown hook. */
    private static boolean isEarlyStop(Throwable failure) {
        Throwable cause = failure.getCause();
        return (failure instanceof IllegalStateException && "Shutdown in progress".equals(failure.getMessage()))
                || (cause != null && isEarlyStop(cause));
    }

    /** Keeps the JVM from ending before Quarkus has stopped, and its last lines are written. */
    private static void awaitExit() {
        haltIfShutdownHangs();
        LOG_WRITTEN.acquireUninterruptibly();
    }

    /**
     * Halts the process if the shutdown takes too long, which it can because it waits for the disk and for other
     * threads. Halting is as safe as a crash.
     */
    private static void haltIfShutdownHangs() {
        ProcessExit.HALT.exitAfter(
                SHUTDOWN_TIMEOUT,
                "this node did not stop within " + SHUTDOWN_TIMEOUT.toSeconds()
                        + " s, and ends as in a crash; nothing that it acknowledged is lost");
    }

    /** Implements {@code gm backup --volume}: writes the backup to standard output, and starts no node. */
    private static int backUp(Path dataDirectory) {
        try {
            OfflineBackup.backUp(dataDirectory, System.currentTimeMillis(), System.out)
                    .ifPresent(warning -> System.err.println("gm-node: " + warning));
            return 0;
        } catch (InvalidSetupException e) {
            System.err.println("gm-node: " + e.getMessage());
            return ProcessExit.EXIT_CONFIGURATION;
        } catch (IOException | CorruptDataException e) {
            System.err.println("gm-node: " + dataDirectory + " can't be read: " + e);
            return ProcessExit.EXIT_STORAGE;
        }
    }

    /**
     * Prints the failure, if any, and exits. As Quarkus' exit handler, it replaces Quarkus' report of a failed start.
     */
    private static void exit(int exitCode, @Nullable Throwable failure) {
        if (failure == null) {
            QueuedOutput.STANDARD.drain();
            LOG_WRITTEN.release();
            System.exit(exitCode);
            return;
        }
        if (isEarlyStop(failure)) {
            ProcessExit.HALT.exit(EXIT_SIGTERM, "this node was told to stop before it had started");
            return;
        }
        Optional<String> configurationError = StartupErrors.configurationError(failure);
        if (configurationError.isEmpty()) {
            failure.printStackTrace(System.out);
        }
        ProcessExit.HALT.exit(
                configurationError.isPresent() ? ProcessExit.EXIT_CONFIGURATION : exitCode,
                configurationError.orElse("could not start: " + failure));
    }

    /**
     * Loads the identity and locks the data directory. If there is no cluster file and the volume is empty, it first
     * waits until the node is formed.
     */
    private static NodeIdentity awaitIdentity(String nodeId, Path dataDirectory, NodeTls tls) {
        Optional<Integer> healthPort = setting("gm.health-port")
                .filter(text -> !text.isEmpty())
                .map(text -> parsePort("gm.health-port", text, 1, MAX_PORT));
        Optional<String> clusterFile = setting("gm.cluster-file");
        if (clusterFile.isPresent()) {
            NodeIdentity identity = NodeIdentity.load(nodeId, Path.of(clusterFile.get()), dataDirectory);
            checkPlainText(tls, identity.bind());
            healthPort.ifPresent(port -> checkHealthPort(port, identity.self()));
            DataDirectoryLock.acquire(dataDirectory);
            return identity;
        }
        String host = required("gm.host");
        String bind = setting("gm.bind").orElse("0.0.0.0");
        checkPlainText(tls, bind);
        int basePort = setting("gm.base-port")
                .map(text -> parsePort("gm.base-port", text, NodePorts.MIN_BASE, NodePorts.MAX_BASE))
                .orElse(NodePorts.DEFAULT_BASE);
        healthPort.ifPresent(
                port -> checkHealthPort(port, NodePorts.ofBase(basePort).of(nodeId, nodeId, host)));
        VolumeMetadata.prepare(dataDirectory);
        DataDirectoryLock.acquire(dataDirectory);
        VolumeMetadata volume = VolumeMetadata.open(dataDirectory, nodeId);
        if (volume.formed().isEmpty()) {
            // the log starts only after the formation, which these mistakes may prevent
            Stream.concat(SettingWarnings.ofHost(host).stream(), tls.warnings().stream())
                    .forEach(warning -> System.out.println("gm-node: warning: " + warning));
            Optional<HealthServer> health =
                    healthPort.map(port -> new HealthServer(bind, port, () -> true, () -> false));
            volume = BootstrapServer.awaitFormation(dataDirectory, volume, host, bind, NodePorts.ofBase(basePort), tls);
            health.ifPresent(HealthServer::close);
        }
        volume = RecoveryCompletion.completeIfPending(
                NodeIdentity.ofVolume(dataDirectory, volume, host, bind, basePort));
        return NodeIdentity.ofVolume(dataDirectory, volume, host, bind, basePort);
    }

    private static void checkHealthPort(int port, ClusterFile.Node self) {
        if (List.of(self.httpPort(), self.peerPort(), self.clientPort(), self.adminPort(), self.raftAdminPort())
                .contains(port)) {
            throw new InvalidSetupException(
                    "gm.health-port must differ from the node's other ports, but " + port + " is one of them");
        }
    }

    private static void checkPlainText(NodeTls tls, String bind) {
        String insecure = setting("gm.insecure").orElse("false");
        if (!insecure.equals("true") && !insecure.equals("false")) {
            throw new InvalidSetupException("gm.insecure must be true or false, not '" + insecure + "'");
        }
        PlainTextGuard.check(tls.isOn(), bind, insecure.equals("true"));
    }

    private static int parsePort(String name, String text, int min, int max) {
        try {
            int port = Integer.parseInt(text);
            if (port >= min && port <= max) {
                return port;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new InvalidSetupException(name + " must be " + min + " to " + max + ", not '" + text + "'");
    }

    private static String required(String name) {
        return setting(name)
                .orElseThrow(
                        () -> new InvalidSetupException("set -D" + name + "=… or " + environmentName(name) + "=…"));
    }

    private static Optional<String> setting(String name) {
        return Optional.ofNullable(System.getProperty(name))
                .or(() -> Optional.ofNullable(System.getenv(environmentName(name))));
    }

    private static String environmentName(String name) {
        return name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
