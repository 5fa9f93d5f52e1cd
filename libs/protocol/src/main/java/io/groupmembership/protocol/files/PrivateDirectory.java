package io.groupmembership.protocol.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A directory that only its owner can enter, because the log in it has all values. */
public final class PrivateDirectory {
    private static final String MODE = "unix:mode";
    private static final int SET_GROUP_ID = 1 << 10;

    private PrivateDirectory() {}

    /** Leaves an existing directory as it is. Missing parents get the usual permissions. */
    public static Path create(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        return directory;
    }

    /**
     * Takes all rights to a directory away from other users, if it exists. Its group keeps them only with the
     * set-group-ID bit, by which Kubernetes marks a volume that is shared through {@code fsGroup}.
     */
    public static void closeToOthers(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            int mode = (Integer) Files.getAttribute(directory, MODE);
            int others = (mode & SET_GROUP_ID) == 0 ? 0b111_111 : 0b111;
            if ((mode & others) != 0) {
                Files.setAttribute(directory, MODE, mode & ~others);
            }
        }
    }
}
