package io.groupmembership.cli.local;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** The log of a node. A log that has grown too large is renamed before the next start; only one old log is kept. */
public final class NodeLog {
    static final long MAX_BYTES = 8L * 1024 * 1024;

    /** The prefix of a node's own messages. */
    private static final String NODE_MESSAGE_PREFIX = "gm-node: ";

    private static final int TAIL_BYTES = 8 * 1024;

    private NodeLog() {}

    /** Renames a large log before a start. */
    static void prepare(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        if (Files.exists(file) && Files.size(file) > MAX_BYTES) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** The offset at which the next process starts to write. */
    static long end(Path file) throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }

    public static String lastMessage(Path file) {
        return lastMessage(file, 0);
    }

    /**
     * The last line that begins with {@code gm-node: } or reports a full heap, near the end of the file, or else the
     * last line that does not belong to a stack trace.
     *
     * @param from the offset at which the process in question started to write
     */
    static String lastMessage(Path file, long from) {
        List<String> lines;
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES, Math.max(0, log.length() - from))];
            log.seek(log.length() - tail.length);
            log.readFully(tail);
            lines = new String(tail, StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            return "no log at " + file;
        }
        return lines.reversed().stream()
                .filter(line -> line.startsWith(NODE_MESSAGE_PREFIX) || line.startsWith(RestartDecision.OUT_OF_MEMORY))
                .findFirst()
                .or(() -> lines.reversed().stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                        .findFirst())
                .orElse("it printed nothing");
    }
}
