package io.groupmembership.sidecar.rules.output;

/** Takes what the user should know, besides the changes of state. Never waits. */
public interface AgentLog {
    void warn(String text);

    /** For a remark that recurs while its cause lasts. Most repetitions are dropped. */
    void warnThrottled(String text);
}
