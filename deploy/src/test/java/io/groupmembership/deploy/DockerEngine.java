package io.groupmembership.deploy;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** This machine's Docker engine, used through its command line. */
final class DockerEngine {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private DockerEngine() {}

    /** How a command ended, and what it printed on both streams. */
    record Ended(int status, String output) {}

    /** Loads an image and returns its name. */
    static String load(Path tar) throws IOException, InterruptedException {
        Ended ended = docker(List.of("load", "--quiet", "--input", tar.toString()));
        String loaded = "Loaded image: ";
        int at = ended.output().lastIndexOf(loaded);
        if (ended.status() != 0 || at < 0) {
            throw new IllegalStateException(ended.output());
        }
        return ended.output()
                .substring(at + loaded.length())
                .lines()
                .findFirst()
                .orElseThrow();
    }

    /** Runs a container with the restrictions of a pod, until it ends or the time is up, and removes it. */
    static Ended run(String image, Duration timeout, List<String> options, List<String> arguments)
            throws IOException, InterruptedException {
        return runUntil(Optional.empty(), image, timeout, options, arguments);
    }

    /** The same, but also stops once the output contains this text. */
    static Ended runUntil(
            Optional<String> said, String image, Duration timeout, List<String> options, List<String> arguments)
            throws IOException, InterruptedException {
        String name = "image-check-" + UUID.randomUUID();
        List<String> command = new ArrayList<>(List.of("run", "--name", name, "--read-only", "--network", "none"));
        command.addAll(List.of("--cap-drop", "ALL", "--security-opt", "no-new-privileges"));
        command.addAll(options);
        command.add(image);
        command.addAll(arguments);
        try {
            return docker(command, timeout, said);
        } finally {
            docker(List.of("rm", "--force", name));
        }
    }

    private static Ended docker(List<String> arguments) throws IOException, InterruptedException {
        return docker(arguments, TIMEOUT, Optional.empty());
    }

    private static Ended docker(List<String> arguments, Duration timeout, Optional<String> said)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(arguments);
        Path output = Files.createTempFile("docker", ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(output.toFile())
                    .start();
            long endNanos = System.nanoTime() + timeout.toNanos();
            boolean ended = false;
            while (!ended
                    && System.nanoTime() - endNanos < 0
                    && !(said.isPresent() && Files.readString(output).contains(said.get()))) {
                ended = process.waitFor(100, TimeUnit.MILLISECONDS);
            }
            if (!ended) {
                process.destroyForcibly().waitFor();
            }
            return new Ended(ended ? process.exitValue() : -1, Files.readString(output, StandardCharsets.UTF_8));
        } finally {
            Files.delete(output);
        }
    }
}
