package io.groupmembership.distribution;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An archive that was unpacked into a directory with a blank in its name, and that nobody may write to. It is used as a
 * user without rights, on a machine that has no Java and no more programs than gm needs.
 */
final class Installation {
    /** Longer than {@code gm up} waits for its nodes, so that on a busy machine it succeeds or says why not. */
    private static final long TIMEOUT_SECONDS = 330;

    private static final List<String> PROGRAMS = List.of("bash", "readlink", "sleep");
    private static final String NOBODY = "65534";

    private final Path root;
    private final Path directory;
    private final Map<String, String> environment;

    /** How a command ended, and what it printed on both streams. */
    record Ended(int status, String output) {}

    private Installation(Path root, Path directory, Map<String, String> environment) {
        this.root = root;
        this.directory = directory;
        this.environment = environment;
    }

    /** @param directory an empty one, outside the checkout */
    static Installation unpack(Path archive, Path directory) throws IOException, InterruptedException {
        Path place = Files.createDirectory(directory.resolve("read only"));
        Path programs = Files.createDirectory(directory.resolve("programs"));
        for (String program : PROGRAMS) {
            Files.createSymbolicLink(programs.resolve(program), Path.of("/usr/bin", program));
        }
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
        Installation machine = new Installation(place, directory, Map.of("PATH", "/usr/bin:/bin"));
        Ended unpacked = machine.await(
                machine.start(List.of("tar", "-xzf", archive.toAbsolutePath().toString(), "-C", place.toString())));
        if (unpacked.status() != 0) {
            throw new IllegalStateException(unpacked.output());
        }
        try (Stream<Path> unpackedFiles = Files.list(place)) {
            Path root = unpackedFiles.findFirst().orElseThrow();
            machine.await(machine.start(List.of("chmod", "-R", "a-w", place.toString())));
            return new Installation(
                    root,
                    directory,
                    new TreeMap<>(Map.of("PATH", programs.toString(), "HOME", home.toString(), "LANG", "C.UTF-8")));
        }
    }

    /** From now on every command finds the nodes there. */
    void useServers(String servers) {
        environment.put("GM_SERVER", servers);
    }

    Path lib() {
        return root.resolve("lib");
    }

    /** Runs {@code gm}, which has to end in time. */
    Ended gm(String... arguments) throws IOException, InterruptedException {
        return await(startGm(arguments));
    }

    Running startGm(String... arguments) throws IOException {
        return start(Stream.concat(Stream.of(root.resolve("bin/gm").toString()), Stream.of(arguments))
                .toList());
    }

    /** Runs a program of the installation. */
    Ended run(List<String> command) throws IOException, InterruptedException {
        return await(start(command));
    }

    Ended await(Running running) throws IOException, InterruptedException {
        if (!running.process().waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            running.process().destroyForcibly();
            throw new IllegalStateException("it does not end: " + running.outputSoFar() + "\n"
                    + running.process().info());
        }
        return new Ended(running.process().exitValue(), running.outputSoFar());
    }

    /** A command that has not ended yet. */
    record Running(Process process, Path output) {
        String outputSoFar() throws IOException {
            return Files.readString(output, StandardCharsets.UTF_8);
        }
    }

    private Running start(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (environment.containsKey("HOME") && System.getProperty("user.name").equals("root")) {
            command.addAll(List.of(
                    "/usr/bin/setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups", "--no-new-privs"));
        }
        command.addAll(arguments);
        Path output = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return new Running(builder.start(), output);
    }
}
