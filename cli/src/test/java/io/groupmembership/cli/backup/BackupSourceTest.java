package io.groupmembership.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.backup.BackupHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupSourceTest {
    /** Root may read any directory, so this test is meaningful only without root. */
    @Test
    void aDirectoryNeedNotBeReadable(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("-wx------"));
        try {
            new FixedBackup().saveTo(file, false);
        } finally {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }

        assertThat(file).hasContent(BackupCommandTest.BACKUP);
    }

    private static final class FixedBackup extends BackupSource {
        @Override
        BackupHeader fetch(Reader reader) throws IOException {
            return reader.read(new ByteArrayInputStream(BackupCommandTest.BACKUP.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        List<String> warnings() {
            return List.of();
        }
    }
}
