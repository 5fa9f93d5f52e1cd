package io.groupmembership.cli.http;

import io.groupmembership.protocol.Names;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The namespace of a group or key. */
public final class NamespaceOption {
    private static final String DEFAULT = "default";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description = "The namespace. Default: $GM_NAMESPACE, else default.")
    private String namespace = DEFAULT;

    /** Makes {@code GM_NAMESPACE} the namespace of a command that would otherwise use {@code default}. */
    public static void applyVariable(ParseResult command, Optional<String> variable) {
        OptionSpec option = command.commandSpec().findOption("--namespace");
        boolean usesDefault = option != null
                && List.of(DEFAULT, List.of(DEFAULT)).contains(option.getValue())
                && !command.hasMatchedOption(option)
                && !command.hasMatchedOption("--all-namespaces");
        if (usesDefault && variable.isPresent()) {
            String name = variable.get();
            Names.namespaceProblem(name).ifPresent(problem -> {
                throw new ParameterException(
                        command.commandSpec().commandLine(),
                        "GM_NAMESPACE '" + ApiPath.printable(name) + "' " + problem);
            });
            Object _ = option.setValue(option.isMultiValue() ? List.of(name) : name);
        }
    }

    public String namespace() {
        return namespace;
    }
}
