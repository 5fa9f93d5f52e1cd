package io.groupmembership.protocol.lease;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The signals that can ask a command to stop, with their numbers on Linux. */
public enum StopSignal {
    TERM(15),
    INT(2),
    QUIT(3),
    HUP(1),
    USR1(10),
    USR2(12),
    WINCH(28);

    /** The names of the signals, for use in messages. */
    public static final String NAMES = "TERM, INT, QUIT, HUP, USR1, USR2 or WINCH";

    private final int number;

    StopSignal(int number) {
        this.number = number;
    }

    /** Parses a signal's name, in any letter case, with or without SIG. */
    public static Optional<StopSignal> named(String text) {
        String name = text.toUpperCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(signal -> name.equals(signal.name()) || name.equals("SIG" + signal.name()))
                .findFirst();
    }

    public int number() {
        return number;
    }
}
