package io.groupmembership.sidecar.rules.command;

/** The signals that the agent handles or sends. SIGUSR2 is missing, because Java suspends its own threads with it. */
public enum Signal {
    HUP(129),
    INT(130),
    TERM(143),
    /** The agent also sends this when the member is fenced. */
    USR1(0),
    WINCH(0),
    /** Tells the command that the member is no longer fenced. SIGUSR2 would end a command that does not handle it. */
    CONT(0);

    /** What shells report for a process that this signal has ended; 0 for those that are only passed on. */
    final int exitCode;

    Signal(int exitCode) {
        this.exitCode = exitCode;
    }

    public boolean asksToEnd() {
        return exitCode != 0;
    }
}
