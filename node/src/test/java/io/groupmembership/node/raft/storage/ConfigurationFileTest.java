package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.groupmembership.node.raft.storage.WatermarkFile.Watermark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which configurations a node starts with that was killed right after it wrote one. */
class ConfigurationFileTest {
    private static final long NO_SNAPSHOT = -1;
    private static final byte[] AT_10 = configuration(10, "node-1", "node-2");
    private static final byte[] AT_20 = configuration(20, "node-1", "node-2", "node-3");

    @TempDir
    private Path current;

    private static byte[] configuration(long index, String... peers) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        for (String peer : peers) {
            configuration.addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(peer)));
        }
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build()
                .toByteArray();
    }

    /** What was noted last, while the file had these bytes. */
    private Watermark noted(byte[] bytes) throws IOException {
        Files.write(current.resolve(ConfigurationFile.NAME), bytes);
        ConfigurationFile.Summary found =
                new ConfigurationFile(current).readSummary().orElseThrow();
        return new Watermark(1, 1, 10, found.index(), found.checksum(), "node-1.a", "");
    }

    private List<LogSegment> logUpTo(long last, byte[]... configurations) {
        Map<Long, byte[]> byIndex = new TreeMap<>();
        for (byte[] configuration : configurations) {
            byIndex.put(Arrays.equals(configuration, AT_10) ? 10L : 20L, configuration);
        }
        return List.of(new LogSegment(
                current.resolve("log_inprogress_0"), 0, -1, last, 1, 100, LogSegment.Flaw.NONE, byIndex));
    }

    private void check(Watermark watermark, byte[] now, List<LogSegment> log, long base) throws IOException {
        Files.write(current.resolve(ConfigurationFile.NAME), now);
        new ConfigurationFile(current).checkOrRepair(watermark, log, base, DamagedDataException::new);
    }

    @Test
    void aFileThatArrivedAheadOfItsSnapshotIsAccepted() throws IOException {
        // given a peer that nothing was noted of, and one that had another configuration
        Watermark fresh = Watermark.initial("node-1.a");
        Watermark old = noted(AT_10);

        // the file is written with the first part of a snapshot, and may be newer than the snapshot itself
        assertThatCode(() -> check(fresh, AT_20, List.of(), NO_SNAPSHOT)).doesNotThrowAnyException();
        assertThatCode(() -> check(fresh, AT_20, List.of(), 15)).doesNotThrowAnyException();
        assertThatCode(() -> check(old, AT_20, logUpTo(12, AT_10), NO_SNAPSHOT)).doesNotThrowAnyException();
        assertThatCode(() -> check(old, AT_20, List.of(), 25)).doesNotThrowAnyException();
    }

    /** The node applies the entries after a snapshot, and so rewrites the file with an earlier configuration. */
    @Test
    void aFileThatTheLogHasReplacedSinceASnapshotIsAccepted() throws IOException {
        Watermark ofSnapshot = noted(withoutTerm(AT_20));

        assertThatCode(() -> check(ofSnapshot, AT_10, logUpTo(30, AT_10, AT_20), 5))
                .doesNotThrowAnyException();
        assertThatCode(() -> check(ofSnapshot, AT_10, logUpTo(15, AT_10), 5)).doesNotThrowAnyException();
        // the snapshot may cover later configurations
        assertThatExceptionOfType(DamagedDataException.class)
                .isThrownBy(() -> check(ofSnapshot, AT_10, logUpTo(15, AT_10), 25));
    }

    @Test
    void aSnapshotsCopyOfAnEntryThatHasArrivedSinceIsReplacedByThatEntry() throws IOException {
        check(Watermark.initial("node-1.a"), withoutTerm(AT_20), logUpTo(30, AT_20), 15);

        assertThat(current.resolve(ConfigurationFile.NAME)).hasBinaryContent(AT_20);
    }

    private static byte[] withoutTerm(byte[] configuration) throws IOException {
        return LogEntryProto.parseFrom(configuration).toBuilder()
                .clearTerm()
                .build()
                .toByteArray();
    }

    @Test
    void aFileThatContradictsTheLogCountsAsDamaged() throws IOException {
        Watermark old = noted(AT_10);
        byte[] others = configuration(20, "node-8", "node-9");

        assertThatExceptionOfType(DamagedDataException.class)
                .isThrownBy(() -> check(old, others, logUpTo(30, AT_20), NO_SNAPSHOT));
        assertThatExceptionOfType(DamagedDataException.class)
                .isThrownBy(() -> check(old, others, logUpTo(30), NO_SNAPSHOT));
    }

    @Test
    void anOutdatedFileIsRewrittenFromTheLogOrRefused() throws IOException {
        Watermark old = noted(AT_20);

        check(old, AT_10, logUpTo(30, AT_10, AT_20), NO_SNAPSHOT);

        assertThat(current.resolve(ConfigurationFile.NAME)).hasBinaryContent(AT_20);
        assertThatExceptionOfType(DamagedDataException.class)
                .isThrownBy(() -> check(old, AT_10, logUpTo(30), NO_SNAPSHOT));
    }
}
