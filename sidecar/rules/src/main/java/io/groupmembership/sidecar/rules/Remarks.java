package io.groupmembership.sidecar.rules;

/** Takes what the user should know, besides the changes of state. Never waits. */
public interface Remarks {
    void say(String text);

    /** For a remark that recurs while its cause lasts. Most repetitions are dropped. */
    void sayAtTimes(String text);
}
