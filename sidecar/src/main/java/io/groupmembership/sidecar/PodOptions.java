package io.groupmembership.sidecar;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.ProbeJson;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the webhook sets for a pod that runs its command only while it leads. These variables have no options.
 *
 * @param forwardAt where to serve the probes, hooks and checks; empty if there are none
 */
record PodOptions(
        int launchers,
        List<DeclaredProbe> probes,
        List<DeclaredProbe> hooks,
        Optional<HostPort> forwardAt,
        Optional<TrialOptions> trial) {
    static final PodOptions NONE = new PodOptions(0, List.of(), List.of(), Optional.empty(), Optional.empty());

    /** @param file the kubelet writes the operator's verdict into it */
    record TrialOptions(Duration time, Path file) {
        boolean isPassedElsewhere() {
            try {
                return Files.readString(file).equals("passed");
            } catch (IOException e) {
                // the kubelet is replacing it
                return false;
            }
        }
    }

    static PodOptions read(Map<String, String> environment) throws UsageException {
        List<DeclaredProbe> probes;
        List<DeclaredProbe> hooks;
        Optional<HostPort> forwardAt = Optional.empty();
        Optional<TrialOptions> trial = Optional.empty();
        int launchers;
        String variable = "GM_LAUNCHERS";
        try {
            launchers = Integer.parseInt(environment.getOrDefault(variable, "0"));
            String ip = environment.getOrDefault("GM_POD_IP", "");
            String host = ip.contains(":") ? "[" + ip + "]" : ip;
            variable = "GM_FORWARD_PROBES";
            probes = environment.containsKey(variable) ? ProbeJson.read(environment.get(variable), host) : List.of();
            variable = "GM_FORWARD_HOOKS";
            hooks = environment.containsKey(variable) ? ProbeJson.read(environment.get(variable), host) : List.of();
            variable = "GM_FORWARD_PORT";
            if (!probes.isEmpty() || !hooks.isEmpty() || environment.containsKey(variable)) {
                forwardAt = Optional.of(HostPort.parse(host + ":" + environment.get(variable)));
            }
            variable = "GM_TRIAL";
            if (environment.containsKey(variable)) {
                trial = Optional.of(new TrialOptions(
                        Duration.ofMillis(Durations.millis(environment.get(variable))),
                        Path.of(environment.getOrDefault("GM_TRIAL_FILE", ""))));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageException(variable + ": " + OptionsReader.printable(String.valueOf(e.getMessage())));
        }
        return new PodOptions(launchers, probes, hooks, forwardAt, trial);
    }
}
