package io.groupmembership.node.raft.patches;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Implements {@code gm soak patches}: each patch's test must pass with all patches, and fail in the expected way without
 * its own. The arguments are an empty directory for the logs, and the names of the patches, by default all.
 */
final class PatchCheck {
    private static final Duration TIMEOUT_PER_TEST = Duration.ofMinutes(10);
    static final List<String> JVM = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-ea",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            // gm has checked the tools that these methods need; the rest of their classes may need more
            "-Djunit.jupiter.conditions.deactivate=*.ToolCondition");

    private final Path logs;
    private final Path withAllPatches;

    private PatchCheck(Path logs) {
        this.logs = logs;
        this.withAllPatches = logs.resolve("with-all-patches");
    }

    static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> names = List.of(arguments).subList(1, arguments.length);
        List<Patch> patches = Patch.readAll().stream()
                .filter(patch -> names.isEmpty() || names.contains(patch.name()))
                .toList();
        endChildrenAtExit();
        PatchCheck check = new PatchCheck(Path.of(arguments[0]));
        long confirmed = 0;
        for (List<Patch> ofOneModule : patches.stream()
                .collect(Collectors.groupingBy(patch -> patch.test().module(), TreeMap::new, Collectors.toList()))
                .values()) {
            confirmed += check.checkAll(ofOneModule);
        }
        System.out.printf(
                "%d of %d patches are confirmed; the logs are in %s%n", confirmed, patches.size(), check.logs);
        System.exit(confirmed > 0 && confirmed == patches.size() ? 0 : 1);
    }

    static void endChildrenAtExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    }

    /** Returns how many patches are confirmed. */
    private long checkAll(List<Patch> patches) throws IOException, InterruptedException {
        List<Patch.TestMethod> tests =
                patches.stream().map(Patch::test).distinct().toList();
        System.out.printf("running %d tests with all patches, and then without each%n", tests.size());
        run(tests, List.of(), Patch.HOME, withAllPatches);
        long confirmed = 0;
        for (Patch patch : patches) {
            confirmed += checkAndPrint(patch) ? 1 : 0;
        }
        return confirmed;
    }

    private boolean checkAndPrint(Patch patch) throws InterruptedException {
        Optional<String> problem;
        try {
            Path directory = logs.resolve(patch.name());
            Path classes = UnpatchedBuild.compile(patch, directory);
            Path home = patch.test().startsProcesses() ? UnpatchedBuild.createHome(classes, directory) : Patch.HOME;
            run(List.of(patch.test()), List.of(classes.toString()), home, directory);
            problem = findProblem(result(patch, withAllPatches), result(patch, directory), patch.failure());
        } catch (IOException e) {
            problem = Optional.of(e.toString());
        }
        System.out.printf(
                "%-26s %s%n",
                patch.name(), problem.map(text -> "NOT CONFIRMED: " + text).orElse("ok: its test fails without it"));
        return problem.isEmpty();
    }

    /** Judges two results of {@link MethodRunner}. A test that did not run has an empty one. */
    static Optional<String> findProblem(String withPatch, String withoutPatch, String expectedFailure) {
        if (withPatch.isEmpty() || withoutPatch.isEmpty()) {
            return Optional.of("its test did not run");
        }
        if (!withPatch.equals(MethodRunner.PASSED)) {
            return Optional.of("its test fails even with the patch");
        }
        if (withoutPatch.equals(MethodRunner.PASSED)) {
            return Optional.of("its test passes without the patch");
        }
        return withoutPatch.contains(expectedFailure)
                ? Optional.empty()
                : Optional.of("its test fails, but not with: " + expectedFailure);
    }

    private static String result(Patch patch, Path directory) throws IOException {
        Path file = directory.resolve(patch.test().qualifiedName());
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** Runs tests of one module in a new JVM. */
    private static void run(List<Patch.TestMethod> tests, List<String> firstOnClassPath, Path home, Path directory)
            throws IOException, InterruptedException {
        Path module = tests.getFirst().module();
        List<String> classPath = new ArrayList<>(firstOnClassPath);
        classPath.addAll(List.of(
                "target/test-classes",
                "target/classes",
                Files.readString(module.resolve("target/test.classpath")),
                Patch.HOME.resolve("node/target/test-classes").toString()));
        List<String> command = new ArrayList<>(JVM);
        command.addAll(List.of(
                "-Dgm.home=" + home,
                "-cp",
                String.join(File.pathSeparator, classPath),
                MethodRunner.class.getName(),
                directory.toString()));
        for (Patch.TestMethod test : tests) {
            command.add(test.qualifiedName());
        }
        File log = Files.createDirectories(directory).resolve("output.log").toFile();
        Process jvm = new ProcessBuilder(command)
                .directory(module.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
        if (!jvm.waitFor(TIMEOUT_PER_TEST.multipliedBy(tests.size()))) {
            // its shutdown hooks remove mounts and network namespaces
            jvm.destroy();
            if (!jvm.waitFor(Duration.ofMinutes(1))) {
                jvm.descendants().forEach(ProcessHandle::destroyForcibly);
                jvm.destroyForcibly();
            }
            throw new IOException("a test did not end in time; see " + log);
        }
    }
}
