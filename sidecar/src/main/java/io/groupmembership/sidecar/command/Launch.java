package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.OutputLines;
import io.groupmembership.sidecar.member.StopMethod;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How to start and stop the agent's command.
 *
 * @param environment the variables that every run gets, in addition to those of the agent
 */
public record Launch(
        String memberName,
        List<String> command,
        Map<String, String> environment,
        StopMethod stop,
        OutputLines lines,
        ErrorLines errors) {
    static final String TOO_LATE = "stopping the command, because no heartbeat has renewed the lease in time";

    private static final Set<String> CONTAINER_CLIENTS = Set.of("docker", "docker-compose", "podman", "nerdctl");
    private static final Set<String> STARTS = Set.of("run", "start", "exec", "up");

    /** Whether the command only asks an engine to run a container, and nothing else ends that. */
    public boolean leavesAContainer() {
        List<String> words = command.stream()
                .flatMap(argument -> Arrays.stream(argument.split("[ /]", -1)))
                .dropWhile(word -> !CONTAINER_CLIENTS.contains(word))
                .toList();
        return stop.command().isEmpty() && words.stream().anyMatch(STARTS::contains);
    }

    /** @param ofRun further variables */
    Map<String, String> with(Map<String, String> ofRun) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(ofRun);
        return all;
    }

    /** Returns the exit code. */
    int failed(IOException e) {
        errors.say("can't start the command: " + ErrorLines.describe(e));
        return Child.CANNOT_START;
    }
}
