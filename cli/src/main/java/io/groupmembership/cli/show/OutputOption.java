package io.groupmembership.cli.show;

import io.groupmembership.cli.Invocation;
import picocli.CommandLine.Option;

/** The output format. */
public final class OutputOption {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|wide|json",
            description = "The output format (default: table).")
    private OutputFormat format = OutputFormat.table;

    public boolean isJson() {
        return format == OutputFormat.json;
    }

    /** Prints a command's result: the value as JSON if that format was chosen, and otherwise the text. */
    public void print(Invocation invocation, Object value, String text) {
        invocation.print(isJson() ? Json.pretty(value) : text);
    }

    public boolean isWide() {
        return format == OutputFormat.wide;
    }

    /** The values of {@code -o}; each constant is spelled as users type it. */
    public enum OutputFormat {
        table,
        wide,
        json
    }
}
