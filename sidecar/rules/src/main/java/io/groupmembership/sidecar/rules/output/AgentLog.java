package io.groupmembership.sidecar.rules.output;

/** Receives the messages for the user, other than the changes of state. Its methods must not block. */
public interface AgentLog {
    void warn(String text);

    /** Logs a message that recurs while its cause lasts. Most repetitions are dropped. */
    void warnThrottled(String text);
}
