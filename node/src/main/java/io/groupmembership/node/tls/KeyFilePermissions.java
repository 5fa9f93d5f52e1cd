package io.groupmembership.node.tls;

import io.groupmembership.node.identity.InvalidSetupException;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that other users can't read the file of the node's private key. */
final class KeyFilePermissions {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFilePermissions.class);

    private KeyFilePermissions() {}

    /**
     * Refuses a file that anyone but its owner can read. In a mounted Secret, where each file is a link, the kubelet
     * sets the permissions, and the node may read the file through its group. A file there that everybody can read only
     * causes a warning.
     *
     * @throws InvalidSetupException if it is refused, or its permissions can't be read
     */
    static void check(Path key) {
        refusalReason(key).ifPresent(reason -> {
            throw new InvalidSetupException("gm.tls-dir: " + reason);
        });
        if (Files.isSymbolicLink(key) && othersMayRead(key)) {
            LOG.warn("gm.tls-dir: everybody can read {}: set the volume's defaultMode to 0440", key);
        }
    }

    /** Returns why {@link #check} would refuse the file. */
    static Optional<String> refusalReason(Path key) {
        try {
            Set<PosixFilePermission> permissions = permissions(key);
            boolean exposed = permissions.contains(PosixFilePermission.OTHERS_READ)
                    || permissions.contains(PosixFilePermission.GROUP_READ);
            return exposed && !Files.isSymbolicLink(key)
                    ? Optional.of("users other than the owner can read " + key + ": chmod 600 " + key)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("the permissions of " + key + " can't be read: " + e.getMessage());
        }
    }

    private static boolean othersMayRead(Path key) {
        try {
            return permissions(key).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException _) {
            return false;
        }
    }

    private static Set<PosixFilePermission> permissions(Path key) throws IOException {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? Files.getPosixFilePermissions(key)
                : Set.of();
    }
}
