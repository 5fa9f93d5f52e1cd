package io.groupmembership.node.identity;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The data of a peer that was reset, which stays in {@code retained/PEER_ID} until the new peer has caught up.
 *
 * <p>A reset takes effect with one rename of {@value VolumeMetadata#FILE_NAME}. From then on, no release can start the
 * old peer. The next start moves the files aside, and the renamed file last, so a crash only makes it repeat the move.
 */
public final class RetainedData {
    public static final String DIRECTORY = "retained";
    private static final String RESET_FILE = VolumeMetadata.FILE_NAME + ".reset";

    private RetainedData() {}

    /** Ends the volume's peer for good; durable when this returns. Its Raft server must be closed. */
    public static void beginReset(Path dataDirectory) throws IOException {
        move(dataDirectory.resolve(VolumeMetadata.FILE_NAME), dataDirectory.resolve(RESET_FILE));
        DurableFile.sync(dataDirectory);
    }

    static boolean isResetPending(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(RESET_FILE));
    }

    /** Moves the old peer's files aside, after which the volume counts as empty. */
    static void completeReset(Path dataDirectory) throws IOException {
        Path resetFile = dataDirectory.resolve(RESET_FILE);
        String peerId = NodeIdentity.read(resetFile, VolumeMetadata.class, "volume identity")
                .peerId();
        Path retained = dataDirectory.resolve(DIRECTORY);
        Path target = Files.createDirectories(retained.resolve(peerId));
        DurableFile.sync(retained);
        DurableFile.sync(dataDirectory);
        try (Stream<Path> entries = Files.list(dataDirectory)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                if (!name.equals(RESET_FILE) && !VolumeMetadata.isIgnored(name)) {
                    move(entry, target.resolve(name));
                }
            }
        }
        DurableFile.sync(target);
        DurableFile.sync(dataDirectory);
        move(resetFile, target.resolve(VolumeMetadata.FILE_NAME));
        DurableFile.sync(target);
        DurableFile.sync(dataDirectory);
    }

    /** Deletes the data of all earlier peers, and returns whether there was any. */
    public static boolean delete(Path dataDirectory) throws IOException {
        Path retained = dataDirectory.resolve(DIRECTORY);
        if (!Files.exists(retained)) {
            return false;
        }
        try (Stream<Path> tree = Files.walk(retained)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
        return true;
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }
}
