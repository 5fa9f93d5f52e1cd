package io.groupmembership.sidecar.member;

/** The agent's own exit codes. */
public final class ExitCode {
    public static final int LEFT = 0;
    public static final int REFUSED = 1;
    public static final int USAGE = 2;
    public static final int TAKEN_AWAY = 3;

    /** EX_TEMPFAIL of sysexits.h, which few jobs return themselves. */
    public static final int SKIPPED = 75;

    private ExitCode() {}
}
