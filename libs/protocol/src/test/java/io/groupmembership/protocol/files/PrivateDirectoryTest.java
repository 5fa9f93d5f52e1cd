package io.groupmembership.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateDirectoryTest {

    @ParameterizedTest
    @CsvSource({"755, 700", "775, 700", "2775, 2770"})
    void onlyTheGroupOfAKubernetesVolumeKeepsItsRights(String before, String after, @TempDir Path directory)
            throws IOException {
        Files.setAttribute(directory, "unix:mode", Integer.parseInt(before, 8));

        PrivateDirectory.closeToOthers(directory);

        assertThat((Integer) Files.getAttribute(directory, "unix:mode") & 0xFFF).isEqualTo(Integer.parseInt(after, 8));
    }
}
