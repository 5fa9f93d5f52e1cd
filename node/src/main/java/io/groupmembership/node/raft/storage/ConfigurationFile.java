package io.groupmembership.node.raft.storage;

import io.groupmembership.node.raft.storage.WatermarkFile.Watermark;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads, checks and writes Ratis's {@code raft-meta.conf}: the latest committed peers, as a log entry without a
 * checksum. If it is missing, Ratis silently continues with the founding peers of the cluster, and so may have a
 * different majority.
 */
final class ConfigurationFile {
    static final String NAME = "raft-meta.conf";

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);

    private final Path file;

    ConfigurationFile(Path current) {
        this.file = current.resolve(NAME);
    }

    /** @param index the index of the configuration's log entry, -1 if there is no configuration */
    record Summary(long index, long checksum) {}

    /** Returns the index and checksum of the current content; empty if the file is damaged. */
    Optional<Summary> readSummary() throws IOException {
        return bytes().map(ConfigurationFile::summarize).orElse(Optional.of(new Summary(-1, 0)));
    }

    /** Returns the entry in the file, if there is one. Call it only after {@link #checkOrRepair}. */
    Optional<LogEntryProto> entry() throws IOException {
        Optional<byte[]> bytes = bytes();
        return bytes.isEmpty() ? Optional.empty() : Optional.of(LogEntryProto.parseFrom(bytes.get()));
    }

    static List<RaftState.Peer> peers(LogEntryProto entry) {
        return entry.getConfigurationEntry().getPeersList().stream()
                .map(peer -> new RaftState.Peer(
                        peer.getId().toStringUtf8(),
                        peer.getAddress(),
                        peer.getClientAddress(),
                        peer.getAdminAddress()))
                .toList();
    }

    /**
     * Replaces the file while Raft does not run. A configuration in the log then counts only if its index is higher.
     */
    void write(List<RaftState.Peer> peers, long index) throws IOException {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        for (RaftState.Peer peer : peers) {
            configuration.addPeers(RaftPeerProto.newBuilder()
                    .setId(ByteString.copyFromUtf8(peer.peerId()))
                    .setAddress(peer.address())
                    .setClientAddress(peer.clientAddress())
                    .setAdminAddress(peer.adminAddress())
                    .setStartupRole(RaftPeerRole.FOLLOWER));
        }
        DurableFile.replace(
                file,
                LogEntryProto.newBuilder()
                        .setIndex(index)
                        .setConfigurationEntry(configuration)
                        .build()
                        .toByteArray());
    }

    private Optional<byte[]> bytes() throws IOException {
        try {
            return Optional.of(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static Optional<Summary> summarize(byte[] bytes) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            CRC32C checksum = new CRC32C();
            checksum.update(bytes);
            return entry.hasConfigurationEntry()
                            && entry.getConfigurationEntry().getPeersCount() > 0
                    ? Optional.of(new Summary(entry.getIndex(), checksum.getValue()))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /**
     * Compares the file with the watermark, and restores it from the log if possible.
     *
     * @param snapshotIndex the index up to which a snapshot has everything
     */
    void checkOrRepair(
            Watermark watermark,
            List<LogSegment> log,
            long snapshotIndex,
            Function<String, DamagedDataException> damaged)
            throws IOException {
        Optional<Summary> now = readSummary();
        boolean same = now.isPresent()
                && now.get().index() == watermark.configurationIndex()
                && now.get().checksum() == watermark.configurationChecksum();
        if (same || isLater(now, watermark, log, snapshotIndex)) {
            return;
        }
        Optional<byte[]> inLog = inLog(log, watermark.configurationIndex())
                .filter(bytes -> summarize(bytes)
                        .filter(found -> found.checksum() == watermark.configurationChecksum())
                        .isPresent());
        if (inLog.isPresent()) {
            LOG.warn("{} was damaged, and was restored from the log", file);
        } else if (now.isPresent() && now.get().index() > snapshotIndex) {
            inLog = originalInLog(log);
        }
        DurableFile.replace(
                file,
                inLog.orElseThrow(() ->
                        damaged.apply(file + " is not what this node had written, and may name the wrong peers")));
    }

    /**
     * Returns the log entry that the file is a copy of. A snapshot brings the leader's configuration, without its
     * term. The node then receives and applies the entries up to that one, so the file can even go back.
     */
    private Optional<byte[]> originalInLog(List<LogSegment> log) throws IOException {
        byte[] bytes = bytes().orElseThrow();
        LogEntryProto own = LogEntryProto.parseFrom(bytes);
        return inLog(log, own.getIndex()).filter(original -> own.getTerm() == 0 || Arrays.equals(original, bytes));
    }

    /**
     * Whether the file is newer than the watermark. Then its configuration is in the log, or came with the first chunk
     * of a snapshot: in that case it is the leader's, and may be newer than the snapshot.
     */
    private boolean isLater(Optional<Summary> now, Watermark watermark, List<LogSegment> log, long snapshotIndex)
            throws IOException {
        if (now.isEmpty() || now.get().index() < Math.max(0, watermark.configurationIndex())) {
            return false;
        }
        long index = now.get().index();
        Optional<byte[]> inLog = inLog(log, index);
        return inLog.isPresent()
                ? Arrays.equals(inLog.get(), bytes().orElseThrow())
                : index > watermark.configurationIndex() && (index <= snapshotIndex || index > lastIndex(log));
    }

    private static long lastIndex(List<LogSegment> log) {
        return log.isEmpty() ? -1 : log.getLast().lastIndex();
    }

    private static Optional<byte[]> inLog(List<LogSegment> log, long index) {
        return log.stream()
                .map(segment -> Optional.ofNullable(segment.configurations().get(index)))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
