package io.groupmembership.cli;

import io.groupmembership.testing.ReferencePage;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ReferenceTest {
    /** Many commands have these sections. They differ only in the width of their columns. */
    private static final Pattern SHARED = Pattern.compile(
            "(?m)^(TLS and credentials|On Kubernetes, instead of --server and the TLS options):\n( .*\n)+");

    private final Map<String, String> sharedSections = new LinkedHashMap<>();

    @Test
    void theReferenceHasTheHelpOfEveryCommand() throws IOException {
        ReferencePage page = new ReferencePage("Commands", """
                The help of each command. [The command gm](../cli.md) has the rules that they share, and `gm join` has
                [its own page](agent-options.md). The [shared options](#shared-options) are at the end.
                """);
        PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
        Invocation invocation =
                new Invocation(Path.of("/nonexistent"), Map.of(), InputStream.nullInputStream(), nowhere, nowhere);

        describe(GmCommand.commandLine(invocation), "gm", page);
        page.heading("Shared options");
        sharedSections.values().forEach(page::code);

        page.check(Path.of("../docs/reference/commands.md"));
    }

    private void describe(CommandLine command, String name, ReferencePage page) {
        page.heading(name);
        page.code(SHARED.matcher(command.getUsageMessage(CommandLine.Help.Ansi.OFF))
                .replaceAll(section -> {
                    sharedSections.putIfAbsent(section.group().replaceAll("\\s+", " "), section.group());
                    return "$1: see Shared options.\n";
                }));
        // an alias lists a command twice
        for (CommandLine child : new LinkedHashSet<>(command.getSubcommands().values())) {
            if (!(child.getCommand() instanceof DelegatedCommand)
                    && !child.getCommandSpec().usageMessage().hidden()) {
                describe(child, name + " " + child.getCommandName(), page);
            }
        }
    }
}
