package io.groupmembership.cli.backup;

import io.groupmembership.protocol.backup.BackupHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Where a backup comes from. It goes to a temporary file, readable only by its owner, which is flushed, checked and
 * then renamed: a file with the requested name is always complete.
 */
abstract class BackupSource {
    /** Passes the backup to the reader. */
    abstract BackupHeader fetch(Reader reader) throws IOException;

    /** What the user must know about the backup, once it was fetched. */
    abstract List<String> warnings();

    /** Unless it may replace the file, this fails with a {@code FileAlreadyExistsException} if one has appeared. */
    final BackupHeader saveTo(Path file, boolean replace) throws IOException {
        // a fixed name could belong to the user, or to another backup of the same file
        Path draft = file.resolveSibling("gm-backup-" + UUID.randomUUID() + ".part");
        draft.toFile().deleteOnExit();
        try {
            BackupHeader header = fetch(body -> {
                write(body, draft);
                try (InputStream written = Files.newInputStream(draft)) {
                    return BackupFile.verify(written, "the backup", OutputStream.nullOutputStream());
                }
            });
            if (replace) {
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } else {
                Files.move(draft, file);
            }
            Path directory = file.toAbsolutePath().resolveSibling(".");
            // only those who may read a directory can flush it
            if (Files.isReadable(directory)) {
                try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                    channel.force(true);
                }
            }
            return header;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Copies the backup while it arrives and checks it on the way. If this fails, don't use what was written. */
    final BackupHeader copyTo(OutputStream out) throws IOException {
        return fetch(body -> BackupFile.verify(body, "the backup", out));
    }

    /** Reads the backup. */
    interface Reader {
        BackupHeader read(InputStream body) throws IOException;
    }

    private static void write(InputStream body, Path draft) throws IOException {
        try (FileChannel channel = FileChannel.open(
                draft,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            OutputStream out = Channels.newOutputStream(channel);
            body.transferTo(out);
            channel.force(true);
        }
    }
}
