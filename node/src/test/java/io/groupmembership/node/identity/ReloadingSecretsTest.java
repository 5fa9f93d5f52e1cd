package io.groupmembership.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.heartbeat.ClusterSecret;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReloadingSecretsTest {
    private static final Duration GRACE = Duration.ofMinutes(5);
    private static final String ONE = "1 " + "A".repeat(43) + "=\n";
    private static final String TWO = "2 " + "B".repeat(42) + "A=\n";

    @TempDir
    private Path directory;

    private long nowSeconds;

    private ReloadingSecrets live(String text) throws IOException {
        write(text);
        return new ReloadingSecrets(file(), GRACE, () -> TimeUnit.SECONDS.toNanos(nowSeconds));
    }

    private Path file() {
        return directory.resolve("secrets");
    }

    private void write(String text) throws IOException {
        Files.writeString(file(), text);
    }

    /** The key ids, the one in use first. */
    private static List<Integer> ids(ReloadingSecrets secrets) {
        return secrets.get().inUseFirst().stream().map(ClusterSecret::keyId).toList();
    }

    @Test
    void aSecretThatIsAppendedIsAcceptedAtOnceAndUsedAfterTheGrace() throws IOException {
        ReloadingSecrets secrets = live(ONE);
        write(ONE + TWO);

        secrets.refresh();
        assertThat(ids(secrets)).containsExactly(1, 2);

        nowSeconds = GRACE.toSeconds() - 1;
        secrets.refresh();
        assertThat(ids(secrets)).containsExactly(1, 2);

        nowSeconds = GRACE.toSeconds();
        secrets.refresh();
        assertThat(ids(secrets)).containsExactly(2, 1);
    }

    @Test
    void aRemovedSecretIsNoLongerAccepted() throws IOException {
        ReloadingSecrets secrets = live(ONE + TWO);
        assertThat(ids(secrets)).as("at the start the last is in use").containsExactly(2, 1);
        write(TWO);

        secrets.refresh();

        assertThat(ids(secrets)).containsExactly(2);
    }

    @Test
    void ifTheSecretInUseIsRemovedTheLastIsUsedAtOnce() throws IOException {
        ReloadingSecrets secrets = live(ONE);
        write(TWO);

        secrets.refresh();

        assertThat(ids(secrets)).containsExactly(2);
    }

    @Test
    void aSecretThatIsAppendedLaterHasAGraceOfItsOwn() throws IOException {
        ReloadingSecrets secrets = live(ONE);
        write(ONE + TWO);
        secrets.refresh();
        nowSeconds = GRACE.toSeconds() - 1;
        write(ONE + TWO + "3 " + "C".repeat(42) + "A=\n");

        secrets.refresh();
        nowSeconds = GRACE.toSeconds() + 1;
        secrets.refresh();

        assertThat(ids(secrets)).startsWith(1);
    }

    @Test
    void anUnchangedFileGivesTheSameObject() throws IOException {
        ReloadingSecrets secrets = live(ONE + TWO);
        ClusterSecrets before = secrets.get();
        secrets.refresh();
        assertThat(secrets.get()).isSameAs(before);

        nowSeconds = GRACE.toSeconds() * 2;
        secrets.refresh();

        assertThat(secrets.get()).isSameAs(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2", "2 short", "gone"})
    void anUnreadableFileChangesNothing(String text) throws IOException {
        ReloadingSecrets secrets = live(ONE);
        if (text.equals("gone")) {
            Files.delete(file());
        } else {
            write(text);
        }

        secrets.refresh();
        assertThat(ids(secrets)).containsExactly(1);
        assertThat(secrets.warning().orElseThrow()).contains("can't be reloaded");

        write(ONE + TWO);
        secrets.refresh();
        assertThat(ids(secrets)).containsExactly(1, 2);
        assertThat(secrets.warning()).isEmpty();
    }

    @Test
    void aClusterWithoutSecretsGetsAFileWithTheSecretOfItsIdThatItCanRotate() throws IOException {
        UUID clusterId = new UUID(1, 2);
        Path file = SecretsFile.inDataDirectory(directory, clusterId);
        ReloadingSecrets secrets = new ReloadingSecrets(file, GRACE, () -> 0);
        // as every release derives it
        assertThat(file).hasContent("1 DAMaVZWhSdR95lVPQGhWNkLgEQzctIfmazUkNCZwCwI=");
        assertThat(SecretsFile.saved(directory, clusterId)).isEmpty();
        assertThat(SecretsFile.warning(secrets.get(), clusterId)).isPresent();
        assertThat(SecretsFile.warning(secrets.get(), new UUID(1, 3))).isEmpty();

        Files.writeString(file, "2 " + "A".repeat(44) + "\n", StandardOpenOption.APPEND);
        secrets.refresh();

        assertThat(ids(secrets)).containsExactly(1, 2);
        assertThat(SecretsFile.saved(directory, clusterId)).hasValue(Files.readString(file));
    }
}
