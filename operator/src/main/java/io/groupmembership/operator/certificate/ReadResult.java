package io.groupmembership.operator.certificate;

import java.util.Optional;

/** The result of reading an object that should exist: it is absent, unreadable or present. */
sealed interface ReadResult<T> {
    record Absent<T>() implements ReadResult<T> {}

    /** @param problem what is wrong with it; contains nothing secret */
    record Unreadable<T>(String problem) implements ReadResult<T> {}

    record Present<T>(T value) implements ReadResult<T> {}

    default Optional<T> found() {
        return this instanceof Present<T>(T value) ? Optional.of(value) : Optional.empty();
    }
}
