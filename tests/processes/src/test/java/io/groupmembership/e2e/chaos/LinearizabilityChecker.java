package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.processes.BuildHome;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Checks a history with Porcupine, using models of a key and of a group; see tests/judge. */
final class LinearizabilityChecker {
    private final String program;

    private LinearizabilityChecker(String program) {
        this.program = program;
    }

    /**
     * What it says of a history.
     *
     * @param linearizable whether it is
     * @param words its last line
     */
    record Verdict(boolean linearizable, String words) {}

    /** Builds it. */
    static LinearizabilityChecker build() throws IOException, InterruptedException {
        return new LinearizabilityChecker(
                output(0, BuildHome.PATH.resolve("tests/judge/build").toString()));
    }

    Verdict of(Path history) throws IOException, InterruptedException {
        String words = output(1, program, "-limit", "10m", "-html", history + ".html", history.toString());
        return new Verdict(words.equals("linearizable"), words);
    }

    /** The last line that a program prints. */
    private static String output(int highestStatus, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int status = process.waitFor();
        if (status > highestStatus) {
            throw new IOException(String.join(" ", command) + " ended with " + status + ": " + text);
        }
        return text.substring(text.lastIndexOf('\n') + 1);
    }
}
