package io.groupmembership.cli.show;

/** Formats a number of things. */
public final class Plural {
    private Plural() {}

    /** Formats a count with its noun, for example "1 member" or "2 members". */
    public static String of(long number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }
}
