package io.groupmembership.node.raft.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * A fully read file of Ratis's log: a header of eight bytes, then for each entry its length as a varint, the entry, and
 * the CRC-32C of both. A segment that is still being written is longer than its content, and ends in zeros.
 *
 * @param start the index of the first entry, according to the file's name
 * @param end the index of the last entry, according to the file's name; -1 if the segment is open
 * @param lastIndex the index of the last intact entry, {@code start - 1} if there is none
 * @param lastTerm the term of that entry, -1 if there is none
 * @param intactBytes the length of the intact part
 * @param flaw what is wrong after that
 * @param configurations the bytes of the entries that are configurations, by index
 */
public record LogSegment(
        Path file,
        long start,
        long end,
        long lastIndex,
        long lastTerm,
        long intactBytes,
        Flaw flaw,
        Map<Long, byte[]> configurations) {
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 4;

    enum Flaw {
        NONE,
        /** The last write was not finished: it ends in zeros, or at the end of the file. */
        TORN,
        /** Anything else: the original content is unknown. */
        DAMAGED
    }

    boolean isOpen() {
        return end < 0;
    }

    /**
     * Reads all segments in a directory, oldest first.
     *
     * @param entries gets each intact entry, in that order
     */
    static List<LogSegment> readAll(Path directory, Consumer<LogEntryProto> entries) throws IOException {
        List<LogSegment> log = new ArrayList<>();
        for (SegmentName name : names(directory)) {
            log.add(read(name.file(), name.start(), name.end(), entries));
        }
        return log;
    }

    /** Whether the directory has a file for every entry after one index, up to another. Reads only their names. */
    static boolean hasFiles(Path directory, long after, long to) throws IOException {
        long last = after;
        for (SegmentName name : names(directory)) {
            if (name.start() - 1 <= last) {
                last = Math.max(last, name.end() < 0 ? to : name.end());
            }
        }
        return last >= to;
    }

    /** An open segment, and what identifies its file apart from the name. */
    record OpenSegment(Path file, @Nullable Object key) {}

    /** Returns the open segment, if it has an entry up to that index. */
    static Optional<OpenSegment> findOpen(Path directory, long to) throws IOException {
        for (SegmentName name : names(directory)) {
            if (name.end() < 0 && name.start() <= to) {
                return Optional.of(new OpenSegment(
                        name.file(),
                        Files.readAttributes(name.file(), BasicFileAttributes.class)
                                .fileKey()));
            }
        }
        return Optional.empty();
    }

    /** Lists the segments in a directory, oldest first, without changing any file. */
    public static List<SegmentName> names(Path directory) throws IOException {
        List<SegmentName> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "log_*")) {
            files.forEach(file -> parseName(file).ifPresent(names::add));
        }
        names.sort(Comparator.comparingLong(SegmentName::start));
        return names;
    }

    /** A segment's file and the indices in its name. The end is -1 if the segment is open. */
    public record SegmentName(Path file, long start, long end) {}

    /** Parses a file name; empty if it is not that of a segment. */
    private static Optional<SegmentName> parseName(Path file) {
        String name = String.valueOf(file.getFileName());
        Matcher closed = CLOSED.matcher(name);
        Matcher open = OPEN.matcher(name);
        if (closed.matches()) {
            return Optional.of(new SegmentName(file, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
        }
        return open.matches()
                ? Optional.of(new SegmentName(file, Long.parseLong(open.group(1)), -1))
                : Optional.empty();
    }

    private static LogSegment read(Path file, long start, long end, Consumer<LogEntryProto> entries)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
                Arena arena = Arena.ofConfined()) {
            long size = channel.size();
            ByteBuffer bytes = size == 0
                    ? ByteBuffer.allocate(0)
                    : channel.map(FileChannel.MapMode.READ_ONLY, 0, size, arena).asByteBuffer();
            Scan scan = new Scan(start, end, entries);
            scan.run(bytes);
            Flaw flaw = scan.flaw;
            if (end >= 0 && (flaw == Flaw.TORN || scan.next <= end)) {
                flaw = Flaw.DAMAGED; // a closed segment was intact when it was closed
            }
            return new LogSegment(
                    file,
                    start,
                    end,
                    scan.next - 1,
                    scan.term,
                    scan.intactBytes,
                    flaw,
                    Map.copyOf(scan.configurations));
        }
    }

    /** Moves from entry to entry as long as they are intact. */
    private static final class Scan {
        private final long end;
        private final Consumer<LogEntryProto> entries;
        private final Map<Long, byte[]> configurations = new TreeMap<>();
        private long next;
        private long term = -1;
        private int intactBytes;
        private Flaw flaw = Flaw.NONE;
        private boolean anyIndex;

        Scan(long start, long end, Consumer<LogEntryProto> entries) {
            this.entries = entries;
            this.next = start;
            this.end = end;
        }

        void run(ByteBuffer bytes) {
            if (bytes.limit() < HEADER.length || !bytes.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
                flaw = partOfHeader(bytes) ? Flaw.TORN : Flaw.DAMAGED;
                return;
            }
            intactBytes = HEADER.length;
            // Ratis may leave any data after the last entry of a closed segment
            while (flaw == Flaw.NONE && intactBytes < bytes.limit() && (end < 0 || next <= end)) {
                if (bytes.get(intactBytes) == 0) {
                    flaw = isZero(bytes, intactBytes, bytes.limit()) ? Flaw.NONE : Flaw.DAMAGED;
                    return;
                }
                flaw = readEntry(bytes);
            }
            if (flaw == Flaw.TORN && hasLaterIntactEntry(bytes)) {
                flaw = Flaw.DAMAGED;
            }
        }

        /**
         * Whether an intact entry follows. It was written later, so the entry before it must have been complete once.
         */
        private boolean hasLaterIntactEntry(ByteBuffer bytes) {
            Scan later = new Scan(next, -1, _ -> {});
            for (int at = intactBytes + 1; at < bytes.limit(); at++) {
                if (bytes.get(at) != 0 && beginsAsEntry(bytes, at)) {
                    later.intactBytes = at;
                    later.anyIndex = true;
                    if (later.readEntry(bytes) == Flaw.NONE) {
                        return true;
                    }
                }
            }
            return false;
        }

        /** Whether the data looks like an entry: after the length come its term and its index, fields 1 and 2. */
        private static boolean beginsAsEntry(ByteBuffer bytes, int from) {
            int at = afterVarint(bytes, from);
            if (at >= bytes.limit() || bytes.get(at) != 0x08) {
                return false;
            }
            at = afterVarint(bytes, at + 1);
            return at < bytes.limit() && bytes.get(at) == 0x10;
        }

        private static int afterVarint(ByteBuffer bytes, int from) {
            int at = from;
            while (at < bytes.limit() && bytes.get(at) < 0) {
                at++;
            }
            return at + 1;
        }

        private Flaw readEntry(ByteBuffer bytes) {
            long length = 0;
            int at = intactBytes;
            for (int shift = 0; ; shift += 7) {
                if (at == bytes.limit()) {
                    return Flaw.TORN;
                }
                if (shift > 28) {
                    return Flaw.DAMAGED;
                }
                byte part = bytes.get(at++);
                length |= (long) (part & 0x7F) << shift;
                if (part >= 0) {
                    break;
                }
            }
            long sumAt = at + length;
            if (sumAt + CHECKSUM_BYTES > bytes.limit()) {
                return Flaw.TORN;
            }
            int entryEnd = (int) sumAt;
            CRC32C sum = new CRC32C();
            sum.update(bytes.slice(intactBytes, entryEnd - intactBytes));
            if ((int) sum.getValue() != bytes.getInt(entryEnd)) {
                return isZero(bytes, entryEnd, bytes.limit()) ? Flaw.TORN : Flaw.DAMAGED;
            }
            return acceptEntry(bytes.slice(at, (int) length), entryEnd + CHECKSUM_BYTES);
        }

        private Flaw acceptEntry(ByteBuffer content, int entryEnd) {
            try {
                LogEntryProto entry = LogEntryProto.parseFrom(content.duplicate());
                if (anyIndex ? entry.getIndex() <= next : entry.getIndex() != next || entry.getTerm() < term) {
                    return Flaw.DAMAGED;
                }
                if (entry.hasConfigurationEntry()) {
                    byte[] copy = new byte[content.remaining()];
                    content.get(copy);
                    configurations.put(next, copy);
                }
                entries.accept(entry);
                term = entry.getTerm();
                next++;
                intactBytes = entryEnd;
                return Flaw.NONE;
            } catch (InvalidProtocolBufferException e) {
                return Flaw.DAMAGED;
            }
        }

        private static boolean partOfHeader(ByteBuffer bytes) {
            int same = 0;
            while (same < Math.min(HEADER.length, bytes.limit()) && bytes.get(same) == HEADER[same]) {
                same++;
            }
            return isZero(bytes, same, bytes.limit());
        }

        private static boolean isZero(ByteBuffer bytes, int from, int to) {
            for (int i = from; i < to; i++) {
                if (bytes.get(i) != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
