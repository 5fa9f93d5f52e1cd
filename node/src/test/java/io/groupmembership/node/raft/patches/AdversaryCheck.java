package io.groupmembership.node.raft.patches;

import io.groupmembership.node.raft.adversary.LongRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Implements {@code gm soak adversary}. The arguments are an empty directory for the logs, the minutes, and the names
 * of patches. Without names, the adversary must find nothing. Otherwise it must find a violation without each patch.
 */
final class AdversaryCheck {
    /** What a run may take beyond its minutes, for its last cluster. */
    private static final Duration GRACE = Duration.ofMinutes(10);

    private AdversaryCheck() {}

    static void main(String[] arguments) throws IOException, InterruptedException {
        Path logs = Path.of(arguments[0]);
        Duration duration = Duration.ofMinutes(Long.parseLong(arguments[1]));
        List<String> names = List.of(arguments).subList(2, arguments.length);
        PatchCheck.endChildrenAtExit();
        List<Patch> patches = Patch.readAll();
        boolean passed = !names.isEmpty() || run(List.of(), logs, duration) == 0;
        for (Patch patch : patches) {
            if (names.contains(patch.name())) {
                System.out.println("without " + patch.name() + ":");
                Path directory = logs.resolve(patch.name());
                Path classes = UnpatchedBuild.compile(patch, directory);
                passed &= run(List.of(classes.toString()), directory, duration) == LongRun.EXIT_VIOLATION;
            }
        }
        System.out.println("the logs are in " + logs);
        System.exit(passed ? 0 : 1);
    }

    /** Runs the adversary in a new JVM, and returns its exit code. */
    private static int run(List<String> firstOnClassPath, Path directory, Duration duration)
            throws IOException, InterruptedException {
        List<String> classPath = new ArrayList<>(firstOnClassPath);
        classPath.add(System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>(PatchCheck.JVM);
        command.addAll(List.of(
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
                "-Xmn256m",
                // all nodes share these threads, and one that waits must not hold up the others
                "-Dorg.apache.ratis.thirdparty.io.netty.eventLoopThreads=16",
                "-cp",
                String.join(File.pathSeparator, classPath),
                LongRun.class.getName(),
                directory.toString(),
                String.valueOf(duration.toMinutes()),
                String.valueOf(ThreadLocalRandom.current().nextInt(1_000_000_000))));
        Files.createDirectories(directory);
        Process jvm = new ProcessBuilder(command).inheritIO().start();
        if (!jvm.waitFor(duration.plus(GRACE))) {
            jvm.destroyForcibly();
            throw new IOException("the adversary did not end in time; see " + directory);
        }
        return jvm.exitValue();
    }
}
