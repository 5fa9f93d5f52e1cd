package io.groupmembership.cli.http;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The namespace of a group or key. */
public final class NamespaceOption {
    private static final String DEFAULT = "default";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description = "The namespace (default: default).")
    private String namespace = DEFAULT;

    /**
     * Returns a warning if the command uses the namespace {@code default}, although the environment names another. Agents
     * and libraries read that variable, but scripts rely on the default of gm.
     */
    public static Optional<String> warning(ParseResult command, Optional<String> variable) {
        OptionSpec option = command.commandSpec().findOption("--namespace");
        boolean usesDefault = option != null
                && List.of(DEFAULT, List.of(DEFAULT)).contains(option.getValue())
                && !command.hasMatchedOption(option)
                && !command.hasMatchedOption("--all-namespaces");
        return variable.filter(name -> usesDefault && !name.equals(DEFAULT))
                .map(name -> "warning: gm uses the namespace default, although GM_NAMESPACE is "
                        + ApiPath.printable(name) + ": add --namespace \"$GM_NAMESPACE\", or --namespace default");
    }

    public String namespace() {
        return namespace;
    }
}
