package io.groupmembership.node.raft.storage;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.protocol.files.DurableFile;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot on the volume. Ratis keeps its MD5 in a file beside it. It considers a snapshot without that file
 * unfinished, and ignores all snapshots if one of these files can't be read.
 */
record SnapshotFile(Path file, long term, long index) {
    static final String DAMAGED = ".damaged";

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final Pattern LEFTOVER = Pattern.compile("snapshot\\..*\\.(unfinished|tmp)");

    /** Lists the snapshots in a directory, newest first. */
    static List<SnapshotFile> all(Path directory) throws IOException {
        List<SnapshotFile> found = new ArrayList<>();
        for (Path file : files(directory)) {
            Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                found.add(new SnapshotFile(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
            }
        }
        found.sort(Comparator.comparingLong(SnapshotFile::index).reversed());
        return found;
    }

    /** Writes a snapshot while Raft does not run; durable when this returns. */
    static void write(Path directory, long term, long index, MembershipState state) throws IOException {
        SnapshotFile snapshot = new SnapshotFile(
                directory.resolve(SimpleStateMachineStorage.getSnapshotFileName(term, index)), term, index);
        snapshot.writeTemporary(state);
        var _ = snapshot.commitTemporary();
    }

    private Path temporaryFile() {
        return file.resolveSibling(file.getFileName() + ".unfinished");
    }

    /** Writes the state to the temporary file, without flushing it. */
    void writeTemporary(MembershipState state) throws IOException {
        try (FileOutputStream out = new FileOutputStream(temporaryFile().toFile())) {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            Files.deleteIfExists(temporaryFile());
            throw e;
        }
    }

    /** Turns the temporary file into a durable snapshot, or deletes it if that fails. Returns its digest. */
    MD5Hash commitTemporary() throws IOException {
        try {
            DurableFile.sync(temporaryFile());
            MD5Hash digest = digestOf(temporaryFile());
            // save the digest first: Ratis considers a snapshot without a digest unfinished, and deletes a digest
            // without a snapshot
            MD5FileUtil.saveMD5File(file.toFile(), digest);
            Files.move(temporaryFile(), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFile.sync(file.resolveSibling("."));
            return digest;
        } finally {
            Files.deleteIfExists(temporaryFile());
        }
    }

    /** Deletes the leftovers of a process that died while it wrote a snapshot. */
    static void deleteLeftovers(Path directory) throws IOException {
        for (Path file : files(directory)) {
            if (LEFTOVER.matcher(String.valueOf(file.getFileName())).matches()) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
                stream.forEach(files::add);
            }
        }
        return files;
    }

    /** Returns what is wrong with the file, as a phrase that follows its name. */
    Optional<String> flaw() throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            SnapshotCodec.verify(in, Files.size(file));
            return Optional.empty();
        } catch (CorruptDataException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Rewrites the MD5 if it is missing or wrong. Call it only if the snapshot's own checksum is right. */
    void repairDigest() throws IOException {
        MD5Hash sum = digestOf(file);
        if (!sum.equals(storedDigest())) {
            MD5FileUtil.saveMD5File(file.toFile(), sum);
        }
    }

    /**
     * Computes the MD5. Ratis's own method maps the file, which keeps it on the disk after its deletion until a garbage
     * collection.
     */
    private static MD5Hash digestOf(Path file) throws IOException {
        MessageDigest md5 = MD5FileUtil.newMD5();
        Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), md5));
        return MD5Hash.newInstance(md5.digest());
    }

    private @Nullable MD5Hash storedDigest() {
        try {
            return MD5FileUtil.readStoredMd5ForFile(file.toFile());
        } catch (IOException | IllegalArgumentException e) {
            return null; // no valid MD5
        }
    }

    /** Moves the file aside, and deletes the one that was moved aside before. */
    void moveAside() throws IOException {
        Path directory = file.resolveSibling(".");
        for (Path other : files(directory)) {
            if (String.valueOf(other.getFileName()).endsWith(DAMAGED)) {
                Files.delete(other);
            }
        }
        Files.move(file, file.resolveSibling(file.getFileName() + DAMAGED));
        Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file.toFile()).toPath());
    }
}
