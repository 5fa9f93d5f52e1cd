package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.OutputLines;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * How to start the agent's command.
 *
 * @param environment the variables that every run gets, in addition to those of the agent
 */
public record Launch(
        String memberName,
        List<String> command,
        Map<String, String> environment,
        OutputLines lines,
        ErrorLines errors) {
    /** @param ofRun further variables */
    ChildCommand start(Map<String, String> ofRun, long mark, IntConsumer ended) throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(ofRun);
        return new ChildCommand(command, all, mark, ended);
    }

    /** Returns the exit code. */
    int failed(IOException e) {
        errors.say("can't start the command: " + ErrorLines.describe(e));
        return ChildCommand.CANNOT_START;
    }

    void pass(ChildCommand running, Signals signal) {
        try {
            running.pass(signal);
        } catch (IOException e) {
            errors.say(ErrorLines.describe(e));
        }
    }
}
