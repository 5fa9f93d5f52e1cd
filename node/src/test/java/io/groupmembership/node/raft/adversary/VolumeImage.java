package io.groupmembership.node.raft.adversary;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/**
 * The files of a running node at one moment, as a crash of its process leaves them.
 *
 * @param files the content of each file; none for a directory
 */
record VolumeImage(Path volume, SortedMap<Path, Optional<byte[]>> files) {
    private static final int ATTEMPTS = 500;

    /** Reads the files until two readings agree. The node must be cut off, so that it soon stops writing. */
    static VolumeImage of(Path volume) throws IOException {
        SortedMap<Path, Optional<byte[]>> previous = new TreeMap<>();
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                SortedMap<Path, Optional<byte[]>> files = read(volume);
                if (areEqual(previous, files)) {
                    return new VolumeImage(volume, files);
                }
                previous = files;
            } catch (NoSuchFileException | UncheckedIOException _) {
                // the node has just renamed or deleted a file
                previous = new TreeMap<>();
            }
        }
        throw new IOException(volume + " keeps changing");
    }

    private static SortedMap<Path, Optional<byte[]>> read(Path volume) throws IOException {
        SortedMap<Path, Optional<byte[]>> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(volume)) {
            for (Path file : all.toList()) {
                files.put(file, Files.isDirectory(file) ? Optional.empty() : Optional.of(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    private static boolean areEqual(SortedMap<Path, Optional<byte[]>> one, SortedMap<Path, Optional<byte[]>> other) {
        return one.keySet().equals(other.keySet())
                && Arrays.deepEquals(
                        one.values().stream().flatMap(Optional::stream).toArray(),
                        other.values().stream().flatMap(Optional::stream).toArray());
    }

    /** Undoes all that the node has written since. */
    void restore() throws IOException {
        FileUtils.deleteFully(volume);
        for (Map.Entry<Path, Optional<byte[]>> file : files.entrySet()) {
            if (file.getValue().isPresent()) {
                Files.write(file.getKey(), file.getValue().get());
            } else {
                Files.createDirectories(file.getKey());
            }
        }
    }
}
