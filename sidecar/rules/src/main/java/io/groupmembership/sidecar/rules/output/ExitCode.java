package io.groupmembership.sidecar.rules.output;

/** The agent's own exit codes. */
public final class ExitCode {
    public static final int LEFT = 0;
    public static final int REFUSED = 1;
    public static final int USAGE = 2;
    public static final int TAKEN_AWAY = 3;

    /** EX_TEMPFAIL of sysexits.h, which few jobs return themselves. */
    public static final int SKIPPED = 75;

    /** What shells use for a command that can't be started. */
    public static final int CANNOT_START = 127;

    private ExitCode() {}
}
