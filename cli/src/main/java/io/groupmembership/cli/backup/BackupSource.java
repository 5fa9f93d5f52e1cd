package io.groupmembership.cli.backup;

import io.groupmembership.protocol.backup.BackupHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Where a backup comes from. It goes to a temporary file, readable only by its owner, which is flushed, checked and
 * then renamed: a file with the requested name is always complete.
 */
abstract class BackupSource {
    /** Passes the backup to the reader. */
    abstract BackupHeader fetch(Reader reader) throws IOException;

    /** What the user must know about the backup, once it was fetched. */
    abstract List<String> warnings();

    final BackupHeader saveTo(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        // a fixed name could belong to the user, or to another backup of the same file
        Path draft = Files.createTempFile(
                directory,
                "gm-backup-",
                ".part",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        draft.toFile().deleteOnExit();
        try {
            BackupHeader header = fetch(body -> {
                write(body, draft);
                try (InputStream written = Files.newInputStream(draft)) {
                    return BackupFile.verify(written, "the backup", OutputStream.nullOutputStream());
                }
            });
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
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
                draft, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)) {
            OutputStream out = Channels.newOutputStream(channel);
            body.transferTo(out);
            channel.force(true);
        }
    }
}
