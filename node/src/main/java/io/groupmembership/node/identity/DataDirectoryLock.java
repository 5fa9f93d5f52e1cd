package io.groupmembership.node.identity;

import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a second process out of a data directory. Ratis has a lock too, but takes it only after a node has repaired
 * and rewritten its files. The kernel releases both when the process ends.
 */
public final class DataDirectoryLock {
    static final String FILE_NAME = VolumeIdentity.LOCK_FILE_NAME;

    /**
     * The locked files. They are never closed or garbage collected: closing any descriptor of the file would release
     * the lock.
     */
    private static final List<FileChannel> HELD = new ArrayList<>();

    private DataDirectoryLock() {}

    /**
     * Locks the directory until this process ends. Call it once, before anything there is changed.
     *
     * @throws InvalidSetupException if another process uses the directory
     */
    public static void acquire(Path dataDirectory) {
        try {
            if (!isHeld(dataDirectory)) {
                FileChannel file = FileChannel.open(
                        dataDirectory.resolve(FILE_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                HELD.add(file);
                if (file.tryLock() != null) {
                    return;
                }
            }
        } catch (IOException e) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " can't be locked (" + e
                    + "): the node must be able to write there");
        }
        throw new InvalidSetupException(
                "the data directory " + dataDirectory + " is in use by another process, so nothing"
                        + " was changed: stop that node, or give this one its own directory");
    }

    /**
     * Returns whether a node runs in the directory. Changes nothing. Nodes of 0.2.0 and older hold only the lock of
     * Ratis.
     */
    public static boolean isHeld(Path dataDirectory) throws IOException {
        List<Path> locks = new ArrayList<>(List.of(dataDirectory.resolve(FILE_NAME)));
        Path storage = dataDirectory.resolve(VolumeIdentity.STORAGE_NAME);
        if (Files.isDirectory(storage)) {
            try (Stream<Path> groups = Files.list(storage)) {
                groups.map(group -> group.resolve("in_use.lock")).forEach(locks::add);
            }
        }
        for (Path lock : locks) {
            if (Files.exists(lock) && isLocked(lock)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLocked(Path lock) throws IOException {
        try (FileChannel file = FileChannel.open(lock, StandardOpenOption.READ);
                FileLock shared = file.tryLock(0, Long.MAX_VALUE, true)) {
            return shared == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }
}
