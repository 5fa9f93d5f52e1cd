package io.groupmembership.bench.training;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.NodeLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A program that gets an AOT cache. The JVM accepts a cache only with the runtime, jars and arguments that it was
 * recorded with. The jars may move to another directory together, if they keep their sizes and times.
 *
 * <p>Recording and creating the cache are two steps, because the runtimes of the images can't start the second process
 * that {@code -XX:AOTCacheOutput} needs.
 *
 * @param arguments a file of JVM arguments
 * @param work a directory for the recording and for temporary files
 */
record AotProgram(String name, Path java, Path arguments, Path jar, Path cache, Path work) {
    /**
     * How long a start without a cache may take, and likewise writing the cache. Both take seconds, but over a minute
     * on a busy machine.
     */
    static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    /** The JVM arguments that make the program write a recording when it ends. */
    List<String> recordingArguments() {
        return List.of("-XX:AOTMode=record", configuration());
    }

    /** How to start this program as a node. */
    NodeLaunch asNode() {
        return new NodeLaunch(java, jar, Optional.of(arguments), Optional.empty(), List.of(temporaryFiles()));
    }

    /** Starts the program, and records what it loads. */
    Running record(Map<String, String> settings, List<String> programArguments) throws IOException {
        return start(recordingArguments(), settings, programArguments);
    }

    /** Starts to create the cache from the recording. */
    Running createCache() throws IOException {
        Files.deleteIfExists(cache);
        return start(List.of("-XX:AOTMode=create", configuration(), "-XX:AOTCache=" + cache), Map.of(), List.of());
    }

    private Running start(List<String> mode, Map<String, String> settings, List<String> programArguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(java.toString(), "@" + arguments, temporaryFiles()));
        command.addAll(mode);
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(programArguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.INHERIT);
        // the user's settings could point the program at a real cluster
        builder.environment().keySet().removeIf(variable -> variable.matches("(?i)(GM_|KUBE|QUARKUS_).*|.*_PROXY"));
        builder.environment().putAll(settings);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Running(name, process);
    }

    private String configuration() {
        return "-XX:AOTConfiguration=" + work.resolve(name + ".recording");
    }

    /** A node's image keeps temporary files on its volume, which does not exist here. */
    private String temporaryFiles() {
        return "-Djava.io.tmpdir=" + work;
    }

    /** A process of a program. Closing it kills it. */
    record Running(String name, Process process) implements AutoCloseable {
        int awaitEnd() throws InterruptedException {
            if (!process.waitFor(STEP_TIMEOUT)) {
                throw new CliFailure(
                        ExitCode.ERROR, "the " + name + " did not end within " + STEP_TIMEOUT.toMinutes() + " minutes");
            }
            return process.exitValue();
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
