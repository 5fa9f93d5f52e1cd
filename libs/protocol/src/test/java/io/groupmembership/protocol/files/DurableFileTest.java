package io.groupmembership.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void anInterruptStopsNoWriteAndIsNotForgotten() throws IOException {
        // given
        Path file = directory.resolve("vote");
        Thread.currentThread().interrupt();

        // when
        DurableFile.sync(directory);
        boolean interrupted = Thread.interrupted();

        // then
        assertThat(interrupted).isTrue();

        // when
        DurableFile.replace(file, new byte[] {1});

        // then
        assertThat(Files.readAllBytes(file)).containsExactly(1);
    }

    @Test
    void aFileWithTheFormerTemporaryNameIsLeftAlone() throws IOException {
        Path file = directory.resolve("policy.yaml");
        Path users = Files.writeString(directory.resolve("policy.yaml.new"), "mine");
        Path leftover = DurableFile.createTemporary(file);

        DurableFile.replace(file, new byte[] {1});
        assertThat(leftover).exists();
        DurableFile.deleteLeftovers(directory);

        assertThat(users).hasContent("mine");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("policy.yaml", "policy.yaml.new");
    }

    @Test
    void aLinkStaysAndItsTargetGetsTheContentAndThePermissions() throws IOException {
        Path target = Files.writeString(directory.resolve("target"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);

        DurableFile.replace(link, new byte[] {1}, PrivateFile.OWNER_ONLY);

        assertThat(link).isSymbolicLink();
        assertThat(target).hasBinaryContent(new byte[] {1});
        assertThat(Files.getPosixFilePermissions(target)).isEqualTo(PrivateFile.OWNER_ONLY.value());
    }

    @Test
    void aFailedWriteLeavesNoTemporaryFile() throws IOException {
        Path occupied = directory.resolve("occupied");
        Files.createDirectories(occupied.resolve("child"));

        assertThatIOException().isThrownBy(() -> DurableFile.replace(occupied, new byte[] {1}));

        assertThat(directory.toFile().list()).containsExactly("occupied");
    }
}
