package io.groupmembership.node.raft.storage;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Stores the highest commit index and term that a node has reached, in {@code raft.reached} beside its log. A log that
 * ends before that position was truncated, even if the rest of it looks intact. The log itself does not show that.
 *
 * <p>Two slots of {@value #SLOT_BYTES} bytes are written in turn, each with a CRC-32C: if the machine stops during a
 * write, the other slot is still intact. They are written about once a second and never flushed: a lost write only
 * makes the check weaker.
 */
final class WatermarkFile {
    static final String NAME = "raft.reached";

    private static final int SLOT_BYTES = 512;
    private static final int SLOTS = 2;
    private static final long MAGIC = 0x474D524541434831L; // GMREACH1
    private static final int TEXT_BYTES = 200;

    private final Path file;

    WatermarkFile(Path dataDirectory) {
        this.file = dataDirectory.resolve(NAME);
    }

    boolean exists() {
        return Files.exists(file);
    }

    Path path() {
        return file;
    }

    /** Reads the latest watermark; empty if neither slot is intact. */
    Optional<Watermark> read() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length != SLOTS * SLOT_BYTES) {
            return Optional.empty();
        }
        return Stream.of(readSlot(bytes, 1), readSlot(bytes, 0))
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(Watermark::sequence));
    }

    /** Creates or replaces the file; durable when this returns. */
    void create(Watermark first) throws IOException {
        ByteBuffer both = ByteBuffer.allocate(SLOTS * SLOT_BYTES);
        both.put(encode(first)).put(encode(first));
        DurableFile.replace(file, both.array());
    }

    void write(Watermark watermark) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer slot = encode(watermark);
            long at = watermark.sequence() % SLOTS * SLOT_BYTES;
            while (slot.hasRemaining()) {
                at += channel.write(slot, at);
            }
        }
    }

    private static ByteBuffer encode(Watermark watermark) {
        ByteBuffer out = ByteBuffer.allocate(SLOT_BYTES)
                .putLong(MAGIC)
                .putLong(watermark.sequence())
                .putLong(watermark.term())
                .putLong(watermark.index())
                .putLong(watermark.configurationIndex())
                .putLong(watermark.configurationChecksum());
        put(out, watermark.peerId());
        put(out, watermark.votedFor());
        out.position(SLOT_BYTES - Long.BYTES);
        CRC32C sum = new CRC32C();
        sum.update(out.slice(0, SLOT_BYTES - Long.BYTES));
        return out.putLong(sum.getValue()).flip();
    }

    private static void put(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > TEXT_BYTES) {
            throw new IllegalArgumentException("a peer id of " + bytes.length + " bytes");
        }
        out.putShort((short) bytes.length).put(bytes);
    }

    private static Optional<Watermark> readSlot(byte[] bytes, int number) {
        ByteBuffer in = ByteBuffer.wrap(bytes, number * SLOT_BYTES, SLOT_BYTES).slice();
        CRC32C sum = new CRC32C();
        sum.update(in.slice(0, SLOT_BYTES - Long.BYTES));
        if (in.getLong(SLOT_BYTES - Long.BYTES) != sum.getValue() || in.getLong() != MAGIC) {
            return Optional.empty();
        }
        return Optional.of(new Watermark(
                in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), text(in), text(in)));
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * A position that the volume certainly had reached.
     *
     * @param sequence grows by one with each write
     * @param term the highest term that the peer had taken part in
     * @param index the last entry that was committed and on this disk, -1 before the first one
     * @param configurationIndex the index of the configuration in {@code raft-meta.conf}, -1 if there was none
     * @param configurationChecksum the CRC-32C of that file
     * @param votedFor the peer's vote in that term, empty if it had not voted
     */
    record Watermark(
            long sequence,
            long term,
            long index,
            long configurationIndex,
            long configurationChecksum,
            String peerId,
            String votedFor) {
        static Watermark initial(String peerId) {
            return new Watermark(0, 0, -1, -1, 0, peerId, "");
        }
    }
}
