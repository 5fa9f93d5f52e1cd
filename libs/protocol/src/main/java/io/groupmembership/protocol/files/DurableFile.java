package io.groupmembership.protocol.files;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/** Writes and flushes files, so that they survive a power failure once a method has returned. */
public final class DurableFile {
    private static final String TEMPORARY_SUFFIX = ".new";
    private static final Pattern OWN_TEMPORARY = Pattern.compile(".+\\.gm-[0-9a-f]{16}\\.new");

    private DurableFile() {}

    /**
     * Writes a file atomically, through a temporary file with a new name. If the file is a symbolic link, this replaces
     * the file that it points to.
     *
     * @param attributes what the file has from its first byte on, such as its permissions
     */
    public static void replace(Path name, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path file = Files.exists(name) ? name.toRealPath() : name;
        Path temporary = createTemporary(file, attributes);
        try {
            Files.write(temporary, content);
            sync(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        sync(file.resolveSibling("."));
    }

    /** Creates an empty file beside this one, under a new name. The caller must move or delete it. */
    public static Path createTemporary(Path file, FileAttribute<?>... attributes) throws IOException {
        String random = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        try {
            return Files.createFile(
                    file.resolveSibling(file.getFileName() + ".gm-" + random + TEMPORARY_SUFFIX), attributes);
        } catch (AccessDeniedException e) {
            // the random name would tell the user nothing
            throw new AccessDeniedException(String.valueOf(file.toAbsolutePath().getParent()));
        }
    }

    /** Whether an interrupted write may have left this file, in any release. */
    public static boolean isTemporary(String fileName) {
        return fileName.endsWith(TEMPORARY_SUFFIX);
    }

    /**
     * Deletes the temporary files that crashes have left in a directory. Nobody may be writing there. A plain
     * {@code FILE.new} stays, because it may be the user's.
     */
    public static void deleteLeftovers(Path directory) throws IOException {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(
                directory,
                entry -> OWN_TEMPORARY
                        .matcher(String.valueOf(entry.getFileName()))
                        .matches())) {
            for (Path leftover : leftovers) {
                Files.deleteIfExists(leftover);
            }
        }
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
