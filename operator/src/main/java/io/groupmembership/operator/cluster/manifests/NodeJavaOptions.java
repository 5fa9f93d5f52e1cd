package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sizes Java for a node that requests less than a core. Java ignores the request, and would size itself for the machine.
 *
 * <p>The options come first in {@value #VARIABLE}, which Java reads before its other variables. So any option that the
 * user sets overrides them.
 */
final class NodeJavaOptions {
    private static final String VARIABLE = "JAVA_TOOL_OPTIONS";
    private static final Quantity ONE_CORE = new Quantity("1");
    private static final String OPTIONS = read("/node-below-one-core.args");

    private NodeJavaOptions() {}

    /** Returns the user's variables with the options. */
    static List<EnvVar> addTo(List<EnvVar> variables, ResourceRequirements resources) {
        if (requestsACore(resources)) {
            return variables;
        }
        List<EnvVar> all = new ArrayList<>(variables);
        all.replaceAll(own ->
                own.getName().equals(VARIABLE) ? new EnvVar(VARIABLE, OPTIONS + " " + own.getValue(), null) : own);
        if (all.stream().map(EnvVar::getName).noneMatch(VARIABLE::equals)) {
            all.add(new EnvVar(VARIABLE, OPTIONS, null));
        }
        return all;
    }

    /** Without a request, Kubernetes uses the limit as the request. */
    private static boolean requestsACore(ResourceRequirements resources) {
        return Stream.<Map<String, Quantity>>of(resources.getRequests(), resources.getLimits())
                .filter(amounts -> amounts != null && amounts.containsKey("cpu"))
                .findFirst()
                .filter(amounts -> ONE_CORE.compareTo(amounts.get("cpu")) <= 0)
                .isPresent();
    }

    private static String read(String resource) {
        try (InputStream in = Objects.requireNonNull(NodeJavaOptions.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.joining(" "));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
