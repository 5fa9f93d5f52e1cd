package io.groupmembership.node.raft.ratis;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the term and the vote in place of Ratis. Ratis renames its temporary file even if writing it has failed, so a
 * full disk leaves {@code raft-meta} empty, and the node can never start again.
 */
public final class VoteWritePatch {

    private VoteWritePatch() {}

    /** Makes the division's log write through this class. Call this before the node hears from others. */
    static void install(RaftServer.Division division) {
        RatisInternals.setStorage((SegmentedRaftLog) division.getRaftLog(), wrap(division.getRaftStorage()));
    }

    /** Returns the same storage, but its term and vote are written by this class. */
    public static RaftStorage wrap(RaftStorage storage) {
        RaftStorageMetadataFile file = new RaftStorageMetadataFile() {
            @Override
            public RaftStorageMetadata getMetadata() throws IOException {
                return storage.getMetadataFile().getMetadata();
            }

            @Override
            public void persist(RaftStorageMetadata vote) throws IOException {
                write(storage, vote);
            }
        };
        return new Storage(storage, file);
    }

    /** If this fails, the file keeps its content. Like Ratis, it does not sync the directory. */
    private static void write(RaftStorage storage, RaftStorageMetadata vote) throws IOException {
        AtomicReference<RaftStorageMetadata> written = RatisInternals.writtenVote(storage.getMetadataFile());
        synchronized (written) {
            if (vote.equals(written.get())) {
                return;
            }
            Properties properties = new Properties();
            properties.setProperty("term", Long.toString(vote.getTerm()));
            properties.setProperty("votedFor", vote.getVotedFor().toString());
            Path current = storage.getStorageDir().getCurrentDir().toPath();
            Path temporary = current.resolve("raft-meta.tmp");
            try (Writer out = Files.newBufferedWriter(temporary)) {
                properties.store(out, "");
            }
            DurableFile.sync(temporary);
            Files.move(temporary, current.resolve("raft-meta"), StandardCopyOption.ATOMIC_MOVE);
            written.set(vote);
        }
    }

    private record Storage(RaftStorage original, RaftStorageMetadataFile file) implements RaftStorage {
        @Override
        public RaftStorageMetadataFile getMetadataFile() {
            return file;
        }

        @Override
        public void initialize() throws IOException {
            original.initialize();
        }

        @Override
        public RaftStorageDirectory getStorageDir() {
            return original.getStorageDir();
        }

        @Override
        public CorruptionPolicy getLogCorruptionPolicy() {
            return original.getLogCorruptionPolicy();
        }

        @Override
        public void close() throws IOException {
            original.close();
        }
    }
}
