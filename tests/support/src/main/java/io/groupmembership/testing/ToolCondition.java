package io.groupmembership.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Applies {@link Needs} under plain Maven and in an IDE. {@code gm test} makes the same checks before it builds. */
final class ToolCondition implements ExecutionCondition {
    /** The shell command that checks each tool. */
    static final Map<String, String> CHECKS = readChecks();

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        List<String> tools = context.getElement()
                .map(element -> element.getAnnotation(Needs.class))
                .map(needs -> List.of(needs.value()))
                .orElse(List.of());
        return evaluate(tools, CHECKS, "true".equals(System.getenv("CI")));
    }

    static ConditionEvaluationResult evaluate(List<String> tools, Map<String, String> checks, boolean inCi) {
        List<String> missing = tools.stream()
                .filter(tool -> !succeeds(Objects.requireNonNull(checks.get(tool), "unknown tool " + tool)))
                .toList();
        if (missing.isEmpty()) {
            return ConditionEvaluationResult.enabled("no tool is missing");
        }
        String reason = "this class needs " + String.join(", ", missing);
        if (inCi) {
            throw new IllegalStateException(reason);
        }
        return ConditionEvaluationResult.disabled(reason);
    }

    private static boolean succeeds(String command) {
        try {
            Process check = new ProcessBuilder("sh", "-c", command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                return check.waitFor(TIMEOUT) && check.exitValue() == 0;
            } finally {
                check.destroyForcibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, String> readChecks() {
        try (InputStream table = Objects.requireNonNull(ToolCondition.class.getResourceAsStream("/tools.txt"))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" +", 3))
                    .collect(Collectors.toUnmodifiableMap(columns -> columns[0], columns -> columns[2]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
