package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups of {@code gm backup --keep}: files that are named after their time. Other files in the directory stay,
 * and so do the backups of other clusters.
 *
 * @param keep how many intact backups stay
 */
record BackupSeries(Path directory, int keep) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("[0-9]{8}T[0-9]{6}Z\\.gmbackup");

    BackupSeries {
        if (keep < 1) {
            throw new CliFailure(ExitCode.USAGE, "--keep: must be at least 1, not " + keep);
        }
        if (!Files.isDirectory(directory)) {
            throw new CliFailure(ExitCode.NOT_FOUND, "--keep: " + directory + " is not a directory");
        }
    }

    Path file(Instant now) {
        return directory.resolve(TIME.format(now) + ".gmbackup");
    }

    /** Deletes the cluster's oldest backups, but never the one that was just written: a clock may have been wrong. */
    void prune(Path written, String clusterId) throws IOException {
        List<Path> newestFirst;
        try (Stream<Path> files = Files.list(directory)) {
            newestFirst = files.filter(file ->
                            NAME.matcher(String.valueOf(file.getFileName())).matches() && !file.equals(written))
                    .filter(file -> isOf(clusterId, file))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        int kept = 1;
        for (Path file : newestFirst) {
            if (kept == keep) {
                Files.deleteIfExists(file);
            } else if (isIntact(file)) {
                kept++;
            }
        }
    }

    private static boolean isIntact(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            var _ = BackupFile.verify(in, file, OutputStream.nullOutputStream());
            return true;
        } catch (CliFailure _) {
            return false;
        }
    }

    /** A file whose header can't be read may belong to anybody. */
    private static boolean isOf(String clusterId, Path file) {
        try {
            return Files.isRegularFile(file)
                    && BackupFile.readHeader(file).clusterId().equals(clusterId);
        } catch (IOException e) {
            return false;
        }
    }
}
