package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How to start and stop a command.
 *
 * @param environment variables in addition to those of the agent
 * @param promiseFd the descriptor of the {@link Supervisor}'s file; -1 if none waits for it
 */
public record CommandSpec(List<String> command, Map<String, String> environment, StopMethod stop, int promiseFd) {
    public CommandSpec(List<String> command, Map<String, String> environment, StopMethod stop) {
        this(command, environment, stop, -1);
    }

    public CommandSpec with(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        return new CommandSpec(command, all, stop, promiseFd);
    }
}
