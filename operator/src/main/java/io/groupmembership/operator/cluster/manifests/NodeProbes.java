package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kubelet's probes of a node. They go to its health port, where they don't wait behind clients. If the spec turns
 * that port off, they go to the clients' port.
 *
 * @param clientScheme the URL scheme of the clients' port
 */
record NodeProbes(List<EnvVar> environment, String clientScheme) {
    private static final String SETTING = "GM_HEALTH_PORT";
    private static final String DEFAULT_PORT = "7760";

    /** Returns the variables that the node needs in addition to {@code spec.env}. */
    List<EnvVar> settings() {
        boolean isSet =
                environment.stream().anyMatch(variable -> variable.getName().equals(SETTING));
        return isSet ? List.of() : List.of(new EnvVar(SETTING, DEFAULT_PORT, null));
    }

    Probe of(String path, int periodSeconds, int failures) {
        Optional<Integer> port = Stream.concat(settings().stream(), environment.stream())
                .filter(variable -> variable.getName().equals(SETTING))
                .map(variable -> String.valueOf(variable.getValue()))
                .filter(value -> value.matches("[1-9]\\d{0,4}"))
                .map(Integer::valueOf)
                .findFirst();
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath(path)
                .withPort(port.map(IntOrString::new).orElse(new IntOrString("http")))
                .withScheme(port.isPresent() ? "HTTP" : clientScheme)
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(5)
                .withFailureThreshold(failures)
                .build();
    }
}
