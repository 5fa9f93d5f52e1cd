package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class CommandHelpTest {
    private static final String START = "  ./gm ";

    private static CommandLine gm() {
        PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
        return GmCommand.commandLine(
                new Invocation(Path.of("/nonexistent"), Map.of(), InputStream.nullInputStream(), nowhere, nowhere));
    }

    /** Returns the names of all commands whose help this program prints. */
    static Stream<String> commands() {
        return descendants(gm())
                .map(command -> command.getCommandSpec().qualifiedName().substring("gm ".length()));
    }

    private static Stream<CommandLine> descendants(CommandLine command) {
        return command.getSubcommands().values().stream()
                .filter(child -> !(child.getCommand() instanceof DelegatedCommand))
                .filter(child -> !child.getCommandSpec().usageMessage().hidden())
                .flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
    }

    private static String help(String name) {
        return GmRun.of("", (name + " --help").strip().split(" ", -1)).out();
    }

    @Test
    void eachCommandIsListedUnderExactlyOneTask() {
        assertThat(help("").lines()
                        .filter(line -> line.matches("  [a-z].*"))
                        .map(line -> line.strip().split(" ", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(
                        gm().getHelp().subcommands().keySet());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void eachHelpBeginsWithExamplesThatParse(String name) {
        List<String> section = help(name).split("\n\n", -1)[1].lines().toList();

        assertThat(section).startsWith("Examples:").hasSizeGreaterThan(1);
        for (String example : section.subList(1, section.size())) {
            assertThat(example).startsWith(START + name);
            assertThatCode(() -> gm().setUnmatchedOptionsArePositionalParams(false)
                            .parseArgs(example.substring(START.length()).split(" ", -1)))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void eachOptionIsListedExactlyOnce() {
        descendants(gm())
                .forEach(command -> assertThat(command.getUsageMessage(CommandLine.Help.Ansi.OFF)
                                .lines()
                                .filter(line -> line.matches("  (-\\w,|   ) --.*"))
                                .map(line -> line.strip().replace("[no-]", "").split("[=, ]", 2)[0]))
                        .containsExactlyInAnyOrderElementsOf(command.getCommandSpec().options().stream()
                                .filter(option -> !option.hidden())
                                .map(option -> option.shortestName())
                                .distinct()
                                .toList()));
    }

    @Test
    void ownOptionsComeBeforeSharedOnes() {
        assertThat(help("drain"))
                .containsSubsequence(
                        "Examples:",
                        "Options:",
                        "--max-wait",
                        "Common options:",
                        "--server=",
                        "--ca=",
                        "--kubernetes=");
    }
}
