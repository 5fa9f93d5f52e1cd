package io.groupmembership.node;

import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.node.identity.InvalidSetupException;
import io.quarkus.runtime.QuarkusBindException;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigValidationException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the invalid setting behind the framework's exception when a node fails to start. */
final class StartupErrors {
    private static final Pattern CONVERSION = Pattern.compile(
            ".*The config property (\\S+) with the config value \"(.*)\" threw an Exception.*", Pattern.DOTALL);

    private StartupErrors() {}

    /** Describes the configuration error on one line; empty if the failure has another cause. */
    static Optional<String> configurationError(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Optional<String> configurationError = switch (cause) {
                case InvalidSetupException _, PolicyException _, ConfigurationException _ ->
                    Optional.of(String.valueOf(cause.getMessage()));
                case ConfigValidationException e ->
                    Optional.of(IntStream.range(0, e.getProblemCount())
                            .mapToObj(i -> simplify(e.getProblem(i).getMessage()))
                            .collect(Collectors.joining("; ")));
                case QuarkusBindException e ->
                    Optional.of("another program is listening on port " + e.getPort()
                            + ": stop it, or give the node other ports");
                default -> Optional.empty();
            };
            if (configurationError.isPresent()) {
                return configurationError.map(text -> text.strip().replaceAll("\\s*\\R\\s*", " "));
            }
        }
        return Optional.empty();
    }

    private static String simplify(String problem) {
        Matcher conversion = CONVERSION.matcher(problem);
        return conversion.matches() ? conversion.group(1) + " has an invalid value: " + conversion.group(2) : problem;
    }
}
