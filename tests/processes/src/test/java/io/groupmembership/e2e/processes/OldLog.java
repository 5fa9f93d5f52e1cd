package io.groupmembership.e2e.processes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Makes the logs of a stopped, idle cluster as long as hours of ticks would, by repeating their last entry. A node
 * reads and decodes each copy, and then recognizes it as a repetition, so real ticks cost somewhat more.
 */
final class OldLog {
    private static final int HEADER_BYTES = 8;

    /** The tag and the length of the field {@code clientId}, near the end of an entry. */
    private static final String CLIENT_ID_FIELD = "r\020";

    /** The used part of a segment. Each record has a length, a {@code LogEntryProto} and a checksum. */
    private record Segment(ByteBuffer bytes, ByteBuffer lastEntry) {}

    private OldLog() {}

    static void extend(List<RaftFiles> nodes, int entries) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (RaftFiles node : nodes) {
            segments.add(read(node.openSegment()));
        }
        // a node may lack the last tick
        Segment longest = segments.stream()
                .max(Comparator.comparingInt(segment -> segment.bytes.limit()))
                .orElseThrow();
        byte[] extended = extend(longest, entries);
        for (RaftFiles node : nodes) {
            Files.write(node.openSegment(), extended);
        }
    }

    private static Segment read(Path file) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).position(HEADER_BYTES);
        ByteBuffer last = ByteBuffer.allocate(0);
        while (in.hasRemaining() && in.get(in.position()) != 0) {
            int length = (int) readVarint(in);
            last = in.slice(in.position(), length);
            in.position(in.position() + length + Integer.BYTES);
        }
        return new Segment(in.flip(), last);
    }

    private static byte[] extend(Segment segment, int entries) {
        // the entry begins with the tag and the value of its term, and those of its index
        long[] head = new long[4];
        Arrays.setAll(head, _ -> readVarint(segment.lastEntry));
        byte[] rest = new byte[segment.lastEntry.remaining()];
        segment.lastEntry.get(rest);
        // Ratis warns of entries that have the same client and call
        int client =
                new String(rest, StandardCharsets.ISO_8859_1).lastIndexOf(CLIENT_ID_FIELD) + CLIENT_ID_FIELD.length();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] used = new byte[segment.bytes.limit()];
        segment.bytes.get(used);
        out.writeBytes(used);
        for (int i = 0; i < entries; i++) {
            head[3]++;
            ByteBuffer.wrap(rest).putInt(client, i);
            byte[] entry = prefix(rest, head);
            byte[] record = prefix(entry, entry.length);
            CRC32C checksum = new CRC32C();
            checksum.update(record);
            out.writeBytes(record);
            out.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) checksum.getValue())
                    .array());
        }
        return out.toByteArray();
    }

    private static byte[] prefix(byte[] bytes, long... varints) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (long value : varints) {
            long rest = value;
            for (; rest > 0x7f; rest >>>= 7) {
                out.write((int) rest | 0x80);
            }
            out.write((int) rest);
        }
        out.writeBytes(bytes);
        return out.toByteArray();
    }

    private static long readVarint(ByteBuffer in) {
        byte first = in.get();
        return first >= 0 ? first : (first & 0x7f) | (readVarint(in) << 7);
    }
}
