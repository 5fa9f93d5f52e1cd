package io.groupmembership.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.local.ClusterDirectory;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UsageHintsTest {
    private static final Path DEFAULT_DIRECTORY = Path.of("/gm/.gm/local");

    private static String lines(Path directory, int port) {
        return String.join(
                "\n",
                new UsageHints(new ClusterDirectory(directory), DEFAULT_DIRECTORY, "./gm")
                        .lines(List.of(URI.create("http://127.0.0.1:" + port)), false));
    }

    @Test
    void gmServerIsExportedUnlessTheClusterUsesTheDefaults() {
        assertThat(lines(DEFAULT_DIRECTORY, 7701)).doesNotContain("export").contains("the next ./gm up brings");
        assertThat(lines(DEFAULT_DIRECTORY, 9501)).contains("export GM_SERVER=http://127.0.0.1:9501\n");
        assertThat(lines(Path.of("/my data"), 7701))
                .contains("export GM_SERVER=http://127.0.0.1:7701\n", "the next ./gm up --data '/my data' brings");
    }

    @Test
    void anInstalledGmIsNamedAsItWasCalled() {
        assertThat(new UsageHints(new ClusterDirectory(DEFAULT_DIRECTORY), DEFAULT_DIRECTORY, "gm")
                        .lines(List.of(URI.create("http://127.0.0.1:7701")), false))
                .contains("Ctrl-C stops it; the next gm up brings the state back.")
                .noneMatch(line -> line.contains("./gm"));
    }

    @Test
    void theDownCommandNamesANonDefaultDataDirectory() {
        assertThat(new UsageHints(new ClusterDirectory(DEFAULT_DIRECTORY), DEFAULT_DIRECTORY, "./gm").down())
                .isEqualTo("./gm down");
        assertThat(new UsageHints(new ClusterDirectory(Path.of("/it's")), DEFAULT_DIRECTORY, "./gm").down())
                .isEqualTo("./gm down --data '/it'\\''s'");
    }
}
