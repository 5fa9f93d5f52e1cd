package io.groupmembership.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class MainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void theHelpShowsBenchAsASubcommandOfGm() {
        assertThat(run("bench", "--help")).isEqualTo(ExitCode.OK);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .startsWith("Usage: gm bench ")
                .contains("  joins ", "  reads ", "  watch ", "  fill ", "  churn ");
    }

    @Test
    void eachCommandHasAnExampleThatParses() {
        run("bench", "--help");
        CommandLine bench = BenchCommand.commandLine(Invocation.ofThisProcess());
        String start = "  ./gm bench ";

        assertThat(out.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(start))
                        .map(line ->
                                bench.parseArgs(line.substring(start.length()).split(" ", -1)))
                        .map(parsed -> parsed.subcommand().commandSpec().name()))
                .containsExactlyElementsOf(bench.getSubcommands().keySet());
    }

    @Test
    void wrongUsageIsOneLine() {
        assertThat(run("bench")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("error: Missing one of: joins, reads, watch, agents, fill, churn: see gm bench --help\n");
    }

    @Test
    void theTrainingRunOfTheCliPrintsNothing() {
        assertThat(run("train", "cli")).as("%s", err).isEqualTo(ExitCode.OK);
        assertThat(out.size()).isZero();
    }

    private int run(String... arguments) {
        Invocation invocation = new Invocation(
                Path.of("../..").toAbsolutePath().normalize(),
                Map.of(),
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return Main.run(invocation, arguments);
    }
}
