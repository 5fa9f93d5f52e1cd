package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.ProcessOutput;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * One run of {@code ./gm}: it never builds, and knows no more of its surroundings than a test tells it.
 *
 * @param status the exit status
 */
public record GmRun(int status, String out, String err) {
    private static final long TIMEOUT_SECONDS = 120;

    public static GmRun of(Path directory, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return start(directory, environment, arguments).await();
    }

    static Running start(Path directory, Map<String, String> environment, String... arguments) throws IOException {
        return start(List.of(), directory, environment, arguments);
    }

    /** Starts it behind a prefix, such as one that enters a network namespace. */
    public static Running start(
            List<String> prefix, Path directory, Map<String, String> environment, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(BuildHome.gm().toString());
        command.addAll(List.of(arguments));
        Path out = Files.createTempFile(directory, "gm-", ".out");
        Path err = Files.createTempFile(directory, "gm-", ".err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        builder.environment().put("GM_NO_BUILD", "1");
        builder.environment().put("GM_JAVA_HOME", System.getProperty("java.home"));
        // a test checks that the nodes get it
        builder.environment().put("GM_NODE_JAVA_OPTIONS", "-XX:-UsePerfData");
        builder.environment().putAll(environment);
        return StartedResources.add(new Running(String.join(" ", arguments), builder.start(), out, err));
    }

    /** One that has not ended yet. */
    public record Running(String arguments, Process process, Path out, Path err) implements StartedResources.Part {
        public GmRun await() throws IOException, InterruptedException {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("gm " + arguments + " does not end");
            }
            return new GmRun(process.exitValue(), output().afterExit(), Files.readString(err, StandardCharsets.UTF_8));
        }

        void awaitOutput(String text) {
            output().await(text);
        }

        void awaitOutput(Pattern pattern) {
            output().await(pattern.pattern(), pattern.asPredicate());
        }

        public ProcessOutput output() {
            return new ProcessOutput(process, out, ProcessCluster.TIMEOUT);
        }

        @Override
        public void end() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }

        @Override
        public String lastWords() {
            String status = process.isAlive() ? "still runs" : "ended with " + process.exitValue();
            return "gm " + arguments + ": " + status + "\n" + FileTail.of(out) + "\n" + FileTail.of(err);
        }
    }

    @Override
    public String toString() {
        return "status " + status + "\n" + out + "\n" + err;
    }
}
