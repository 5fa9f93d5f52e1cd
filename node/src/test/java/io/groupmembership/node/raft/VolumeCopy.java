package io.groupmembership.node.raft;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A copy of a node's directory, its files, and what can happen to them. */
record VolumeCopy(Path data) {
    private static final int WATERMARK_INDEX_OFFSET = 24;
    private static final int WATERMARK_SLOT_BYTES = 512;

    /** Puts a copy of a directory, whose files may be in use, in the place of another. */
    static VolumeCopy of(Path from, Path to) throws IOException {
        delete(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
        return new VolumeCopy(to);
    }

    static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Returns the index in the node's watermark. */
    long watermarkIndex() throws IOException {
        ByteBuffer notes = ByteBuffer.wrap(Files.readAllBytes(file("raft.reached")));
        return Math.max(
                notes.getLong(WATERMARK_INDEX_OFFSET), notes.getLong(WATERMARK_SLOT_BYTES + WATERMARK_INDEX_OFFSET));
    }

    // ---- files

    /** The file whose name matches; of several, the last by the number at the end of its name. */
    Path file(String pattern) throws IOException {
        return files(pattern).getLast();
    }

    List<Path> files(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted(Comparator.comparingLong(VolumeCopy::number))
                    .toList();
        }
    }

    private static long number(Path file) {
        String digits = file.getFileName().toString().replaceAll("\\.md5$", "").replaceAll(".*?(\\d*)$", "$1");
        return digits.isEmpty() ? 0 : Long.parseLong(digits);
    }

    Path openSegment() throws IOException {
        return file("log_inprogress_\\d+");
    }

    // ---- damage

    static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int old = bytes.read();
            bytes.seek(offset);
            bytes.write(old ^ 0b0000_0100);
        }
    }

    static void flipMiddle(Path file) throws IOException {
        flip(file, contentLength(file) / 2);
    }

    static void truncate(Path file, long length) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(length);
        }
    }

    static void halve(Path file) throws IOException {
        truncate(file, contentLength(file) / 2);
    }

    /** Simulates space that the disk had allocated but not yet written. */
    static void zeroFrom(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] zeros = new byte[(int) (bytes.length() - offset)];
            bytes.seek(offset);
            bytes.write(zeros);
        }
    }

    static void zeroSecondHalf(Path file) throws IOException {
        zeroFrom(file, contentLength(file) / 2);
    }

    static void write(Path file, long offset, byte... content) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            bytes.write(content);
        }
    }

    /** The length without the zeros at the end. */
    static long contentLength(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }
}
