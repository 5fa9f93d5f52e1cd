package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How to start the processes of a cluster.
 *
 * @param java the java program
 * @param nodeJar the node's runnable jar
 * @param jvmArguments a file of JVM arguments, read by {@code java @file}
 * @param aotCache the node's AOT cache; an unsuitable one only makes the start slower
 * @param extraJvmArguments for every node, after the others
 */
public record NodeLaunch(
        Path java, Path nodeJar, Optional<Path> jvmArguments, Optional<Path> aotCache, List<String> extraJvmArguments) {
    /** Keep the JVM from printing warnings about an unsuitable cache to the node's log, which people read. */
    public static final List<String> SILENT_CACHE = List.of("-Xlog:aot*=off,cds*=off:stderr");

    private static final String JAR = "quarkus-run.jar";

    /** The node built in the repository, or the installed one, with the Java that runs this. */
    public static NodeLaunch ofHome(Path home) {
        if ((home + "/").contains("!/")) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "Java can't run a node from a directory whose name ends in '!': rename or copy this one: " + home);
        }
        Path installed = home.resolve("node");
        Path application = Files.exists(installed.resolve(JAR)) ? installed : home.resolve("node/target/quarkus-app");
        Path jar = application.resolve(JAR);
        if (!Files.exists(jar)) {
            throw new CliFailure(ExitCode.ERROR, "the node is not built (" + jar + " is missing): run ./gm build");
        }
        return new NodeLaunch(
                currentJava(),
                jar,
                Optional.of(home.resolve("node/jvm.args")).filter(Files::exists),
                Optional.of(application.resolve("app.aot")).filter(Files::exists),
                List.of());
    }

    /** The java program of the running JVM. */
    public static Path currentJava() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /** Returns a copy with more JVM arguments. */
    public NodeLaunch with(String... jvmArgument) {
        return with(List.of(jvmArgument));
    }

    public NodeLaunch with(List<String> more) {
        List<String> all = new ArrayList<>(extraJvmArguments);
        all.addAll(more);
        return new NodeLaunch(java, nodeJar, jvmArguments, aotCache, List.copyOf(all));
    }

    /**
     * The command line of one node.
     *
     * @param kept the saved options; the node gets them even if their files are missing, and then refuses to start
     * @param more JVM arguments for this start only
     */
    public List<String> command(ClusterDirectory directory, SecurityOptions kept, LocalNode node, List<String> more) {
        String nodeId = node.nodeId();
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        jvmArguments.ifPresent(file -> command.add("@" + file));
        aotCache.ifPresent(file -> command.add("-XX:AOTCache=" + file));
        command.addAll(SILENT_CACHE);
        command.addAll(extraJvmArguments);
        command.addAll(more);
        command.add("-Dgm.node-id=" + nodeId);
        command.add("-Dgm.data-dir=" + directory.nodeDirectory(nodeId));
        if (node.founder()) {
            command.add("-Dgm.cluster-file=" + directory.clusterFile());
        } else {
            command.add("-Dgm.host=" + node.host());
            command.add("-Dgm.bind=" + node.host());
            command.add("-Dgm.base-port=" + node.httpPort());
        }
        command.add("-Dgm.secrets-file=" + directory.secretsFile());
        if (kept.tls() || directory.tls().isEnabled()) {
            command.add("-Dgm.tls-dir=" + directory.tls().certificates().directory(nodeId));
        }
        if (kept.policy() || Files.exists(directory.policyFile())) {
            command.add("-Dgm.access=policy");
            command.add("-Dgm.policy-file=" + directory.policyFile());
        } else if (kept.open()) {
            command.add("-Dgm.access=open");
        }
        command.add("-jar");
        command.add(nodeJar.toString());
        return List.copyOf(command);
    }
}
