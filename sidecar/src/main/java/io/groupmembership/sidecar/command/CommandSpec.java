package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How to start and stop a command.
 *
 * @param environment variables in addition to those of the agent
 * @param promiseFd the descriptor of the {@link Supervisor}'s file; -1 if none waits for it
 */
public record CommandSpec(List<String> command, Map<String, String> environment, StopMethod stop, int promiseFd) {
    private static final Set<String> CONTAINER_CLIENTS = Set.of("docker", "docker-compose", "podman", "nerdctl");
    private static final Set<String> STARTS = Set.of("run", "start", "exec", "up");

    public CommandSpec(List<String> command, Map<String, String> environment, StopMethod stop) {
        this(command, environment, stop, -1);
    }

    /** Whether the command only asks an engine to run a container, and nothing else ends that. */
    public boolean leavesAContainer() {
        List<String> words = command.stream()
                .flatMap(argument -> Arrays.stream(argument.split("[ /]", -1)))
                .dropWhile(word -> !CONTAINER_CLIENTS.contains(word))
                .toList();
        return stop.command().isEmpty() && words.stream().anyMatch(STARTS::contains);
    }

    public CommandSpec with(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        return new CommandSpec(command, all, stop, promiseFd);
    }
}
