package io.groupmembership.node.tls;

import io.groupmembership.node.identity.InvalidSetupException;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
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
        if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        boolean mounted = Files.isSymbolicLink(key);
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(key);
            boolean others = permissions.contains(PosixFilePermission.OTHERS_READ);
            if (mounted && others) {
                LOG.warn("gm.tls-dir: everybody can read {}: set the volume's defaultMode to 0440", key);
            } else if (!mounted && (others || permissions.contains(PosixFilePermission.GROUP_READ))) {
                throw new InvalidSetupException(
                        "gm.tls-dir: users other than the owner can read " + key + ": chmod 600 " + key);
            }
        } catch (IOException e) {
            throw new InvalidSetupException(
                    "gm.tls-dir: the permissions of " + key + " can't be read: " + e.getMessage());
        }
    }
}
