package io.groupmembership.node.identity;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes and flushes files, so that they survive a power failure once a method has returned. */
public final class DurableFile {
    /** The suffix of the temporary file, which an interrupted write leaves behind. */
    static final String TEMPORARY_SUFFIX = ".new";

    private DurableFile() {}

    /** Writes a file atomically. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
        Files.write(temporary, content);
        sync(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync(file.resolveSibling("."));
    }

    /**
     * Flushes a file, or the names in a directory, to the disk. An interrupt does not stop it: Ratis interrupts the
     * threads of an election that is over, which must not look like a disk error.
     */
    public static void sync(Path path) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (!tryForce(path)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Flushes once; false if the thread was interrupted meanwhile. */
    private static boolean tryForce(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        }
    }
}
