package io.groupmembership.cli;

/** The exit statuses of gm. Scripts rely on them, so a number never changes its meaning. */
public final class ExitCode {
    public static final int OK = 0;

    /** The server refused, or something failed here. */
    public static final int ERROR = 1;

    /** The command line is wrong. */
    public static final int USAGE = 2;

    public static final int NOT_FOUND = 3;

    /** A conflict: it exists already, it has changed since (compare-and-set), or another incarnation lives. */
    public static final int CONFLICT = 4;

    /** No node answers, there is no majority, or the nodes are overloaded. */
    public static final int UNAVAILABLE = 5;

    /** The token of --if-leader or --if-owner is not valid. Unlike a conflict, trying again does not help. */
    public static final int NOT_LEADER = 6;

    private ExitCode() {}

    /**
     * The exit status for a response.
     *
     * @param httpStatus the status of the response, 100 to 599
     */
    public static int ofStatus(int httpStatus) {
        return switch (httpStatus) {
            case 404 -> NOT_FOUND;
            case 409, 412 -> CONFLICT;
            case 429, 502, 503, 504 -> UNAVAILABLE;
            default -> httpStatus < 400 ? OK : ERROR;
        };
    }
}
