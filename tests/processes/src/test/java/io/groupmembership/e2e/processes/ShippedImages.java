package io.groupmembership.e2e.processes;

import io.groupmembership.cli.local.NodeLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the contents of a build's images without a container: their Java, their arguments and their AOT caches.
 *
 * @param home the root of a checkout in which {@code gm images} has run
 */
record ShippedImages(Path home) {
    /** The node as the operator starts it by default, on a machine with this many processors. */
    NodeLaunch node(int processors) throws IOException {
        Path app = images().resolve("node/app");
        List<String> arguments = new ArrayList<>(List.of("-XX:ActiveProcessorCount=" + processors));
        arguments.addAll(DefaultPod.operatorArguments(home));
        arguments.addAll(arguments(app));
        arguments.add("-XX:MaxRAM=" + DefaultPod.memoryMegabytes() + "m");
        // the image's directory does not exist here
        arguments.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
        arguments.addAll(optionsToTry("gm.node-options"));
        return new NodeLaunch(
                java("server"), app.resolve("quarkus-run.jar"), Optional.empty(), Optional.empty(), arguments);
    }

    /** The command line of the sidecar. */
    List<String> sidecar() throws IOException {
        Path app = images().resolve("sidecar/app");
        List<String> command = new ArrayList<>(List.of(java("sidecar").toString()));
        command.addAll(arguments(app));
        command.addAll(optionsToTry("gm.sidecar-options"));
        command.addAll(List.of("-jar", app.resolve("sidecar.jar").toString()));
        return command;
    }

    private static List<String> arguments(Path app) throws IOException {
        Path cache = app.resolve("application.aot");
        if (Files.notExists(cache)) {
            throw new IOException(cache + " is missing: run ./gm images");
        }
        // with this mode, Java does not start if the cache is unsuitable
        return List.of("@" + app.resolve("jvm.args"), "-XX:AOTCache=" + cache, "-XX:AOTMode=on");
    }

    private static List<String> optionsToTry(String property) {
        String options = System.getProperty(property, "");
        return options.isBlank() ? List.of() : List.of(options.strip().split(" +"));
    }

    private Path java(String runtime) {
        return images().resolve("portable-" + runtime + "/bin/java");
    }

    private Path images() {
        return home.resolve("deploy/target/images");
    }
}
