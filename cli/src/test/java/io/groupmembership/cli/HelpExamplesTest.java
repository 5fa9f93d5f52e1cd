package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class HelpExamplesTest {
    private static final String START = "Example: ./gm ";

    private static CommandLine gm() {
        PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
        return GmCommand.commandLine(
                new Invocation(Path.of("/nonexistent"), Map.of(), InputStream.nullInputStream(), nowhere, nowhere));
    }

    /** All that do something themselves. */
    static Stream<String> commands() {
        return below(gm(), "");
    }

    private static Stream<String> below(CommandLine command, String name) {
        Stream<String> children = command.getSubcommands().entrySet().stream()
                .flatMap(child -> below(child.getValue(), (name + " " + child.getKey()).strip()));
        boolean runs = !(command.getCommand() instanceof DelegatedCommand)
                && !command.getCommandSpec().usageMessage().hidden()
                && command.getSubcommands().isEmpty();
        return runs || lastLine(command).startsWith(START) ? Stream.concat(Stream.of(name), children) : children;
    }

    private static String lastLine(CommandLine command) {
        String[] footer = command.getCommandSpec().usageMessage().footer();
        return footer.length == 0 ? "" : footer[footer.length - 1];
    }

    @ParameterizedTest
    @MethodSource("commands")
    void eachCommandHasAnExampleThatIsUnderstood(String name) {
        CommandLine gm = gm();
        CommandLine command = gm;
        for (String part : List.of(name.split(" ", -1))) {
            command = Objects.requireNonNull(command.getSubcommands().get(part));
        }
        String last = lastLine(command);

        assertThat(last).startsWith(START + name);
        assertThatCode(() -> gm.parseArgs(last.substring(START.length()).split(" ", -1)))
                .doesNotThrowAnyException();
    }
}
