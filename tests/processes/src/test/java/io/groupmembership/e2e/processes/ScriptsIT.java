package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ShellCheck has no warning about any script. Those that are only sourced are checked as a part of their users. */
@Needs("shellcheck")
@Tag("lint")
class ScriptsIT {
    private static final Pattern SHELL = Pattern.compile("#!.*\\b(ba)?sh\\b.*");

    @Test
    void noScriptHasAWarning(@TempDir Path directory) throws Exception {
        Path root = Objects.requireNonNull(BuildHome.gm().getParent());
        List<String> command =
                new ArrayList<>(List.of("shellcheck", "--check-sourced", "--severity=warning", "--format=gcc"));
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path one, BasicFileAttributes attributes) {
                return !one.equals(root)
                                && Set.of("target", ".git", ".gm")
                                        .contains(one.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && Files.isExecutable(file) && isScript(file)) {
                    command.add(root.relativize(file).toString());
                }
                return FileVisitResult.CONTINUE;
            }
        });
        assertThat(command).contains("gm", ".ci/run");

        Path output = directory.resolve("output");
        Process check = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(check.waitFor(Duration.ofMinutes(5))).isTrue();
        } finally {
            check.destroyForcibly();
        }

        assertThat(check.exitValue()).as(Files.readString(output)).isZero();
    }

    private static boolean isScript(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.limit(1).anyMatch(SHELL.asMatchPredicate());
        }
    }
}
