package io.groupmembership.sidecar.command;

import java.util.OptionalInt;

/**
 * When the agent starts and stops its command. One thread calls all methods. If one returns an exit code, the member
 * leaves, and the agent exits with that code.
 */
public interface Supervision {
    /** Without a command, a signal ends the agent if it asks for that. */
    Supervision WITHOUT_COMMAND = signal -> signal.asksToEnd() ? OptionalInt.of(0) : OptionalInt.empty();

    OptionalInt signalled(Signals signal);

    /** The membership is confirmed: for the first time under this incarnation, or again. */
    default OptionalInt believes(long incarnation) throws InterruptedException {
        return OptionalInt.empty();
    }

    /** The member's lease has run out. */
    default OptionalInt fenced(long incarnation) throws InterruptedException {
        return OptionalInt.empty();
    }

    /** The agent has heard that the command is over. The member leaves next. */
    default void commandEnded() throws InterruptedException {}

    /** The membership has ended for good: ends the command with all its processes. */
    default void membershipEnded() throws InterruptedException {}

    /** The agent exits, and nothing must stop the command's remaining processes. */
    default void dismiss() {}
}
