package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.protocol.backup.BackupException;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/** Opens, verifies and describes backup files. */
final class BackupFile {
    private static final String STANDARD = "-";

    private BackupFile() {}

    /** Whether this is standard input or output. */
    static boolean isStandardStream(Path file) {
        return file.toString().equals(STANDARD);
    }

    /** Whether it can be read or written only once, from start to end: standard input, a pipe, a device. */
    static boolean isStream(Path file) {
        return isStandardStream(file) || (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file));
    }

    /** Opens the FILE of a command line; {@code -} is standard input. */
    static InputStream open(Invocation invocation, Path file) throws IOException {
        if (isStandardStream(file)) {
            return invocation.in();
        }
        if (Files.isDirectory(file)) {
            throw new CliFailure(ExitCode.ERROR, file + " is a directory");
        }
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new CliFailure(ExitCode.NOT_FOUND, file + " does not exist");
        }
    }

    /**
     * Reads and checks every byte of a backup.
     *
     * @param name the name of the file, for the message
     * @param copy gets every byte; don't use the copy if this fails
     * @throws CliFailure if it is not a complete backup
     */
    static BackupHeader verify(InputStream in, Object name, OutputStream copy) throws IOException {
        try {
            InputStream read = new BufferedInputStream(new TeeInputStream(in, copy), 1 << 16);
            BackupHeader header = header(BackupFrame.readHead(read));
            BackupFrame.copySnapshot(read, header, OutputStream.nullOutputStream());
            copy.flush();
            return header;
        } catch (BackupException e) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    (name.toString().equals(STANDARD) ? "standard input" : name) + " " + e.getMessage());
        }
    }

    /** Checks a file on this machine. */
    static BackupHeader verify(Invocation invocation, Path file) throws IOException {
        try (InputStream in = open(invocation, file)) {
            return verify(in, file, OutputStream.nullOutputStream());
        }
    }

    /** Copies everything that is read. */
    private static final class TeeInputStream extends FilterInputStream {
        private final OutputStream copy;

        TeeInputStream(InputStream in, OutputStream copy) {
            super(in);
            this.copy = copy;
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            if (next >= 0) {
                copy.write(next);
            }
            return next;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            if (count > 0) {
                copy.write(bytes, offset, count);
            }
            return count;
        }
    }

    /** Reads and checks only the header. */
    static BackupHeader readHeader(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return header(BackupFrame.readHead(in));
        }
    }

    private static BackupHeader header(String json) throws BackupException {
        try {
            return Json.readFile(json.getBytes(StandardCharsets.UTF_8), BackupHeader.class);
        } catch (IOException e) {
            throw new BackupException("has an unreadable header: a newer version wrote it");
        }
    }

    /** The JSON of a command that has written or checked a backup. */
    record Report(String file, BackupHeader backup, List<String> warnings) {}

    /** Checks a file on this machine, and prints what it is. */
    static void describe(Invocation invocation, Path file, OutputOption output) throws IOException {
        BackupHeader header = verify(invocation, file);
        output.print(
                invocation, new Report(file.toString(), header, List.of()), file + " is intact: " + summary(header));
    }

    /** Describes a backup in one line. */
    static String summary(BackupHeader header) {
        return String.format(
                Locale.ROOT,
                "cluster %s (%s), recovery epoch %d, log entry %d, taken %s from %s: %s, %s, %s, %.1f KiB",
                header.clusterName(),
                header.clusterId(),
                header.recoveryEpoch(),
                header.logIndex(),
                Instant.ofEpochMilli(header.takenAtMillis()).truncatedTo(ChronoUnit.SECONDS),
                header.nodeId(),
                Plural.of(header.groups(), "group"),
                Plural.of(header.members(), "member"),
                Plural.of(header.keys(), "key"),
                header.snapshotBytes() / 1024.0);
    }
}
