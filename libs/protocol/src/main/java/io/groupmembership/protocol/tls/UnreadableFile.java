package io.groupmembership.protocol.tls;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/** Explains why a file could not be read: the messages of some exceptions consist only of its name. */
public final class UnreadableFile {
    private UnreadableFile() {}

    /** A phrase that follows the file's name. */
    public static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "does not exist";
        }
        return e instanceof AccessDeniedException
                ? "permission denied"
                : Optional.ofNullable(e.getMessage()).orElseGet(e::toString);
    }
}
