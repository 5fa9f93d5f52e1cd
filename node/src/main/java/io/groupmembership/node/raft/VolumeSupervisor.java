package io.groupmembership.node.raft;

import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the volume while Raft runs: detects that its files were deleted, and saves the watermark that the next
 * start checks the log against. Ratis keeps its files open, so it would go on acknowledging writes to deleted ones.
 */
final class VolumeSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeSupervisor.class);

    static final long PERIOD_MILLIS = 1_000;

    /** How many checks in a row must miss a file. A single check may coincide with a rename. */
    private static final int MISSES_UNTIL_LOST = 3;

    private record Loss(String reason, long sinceNanos) {}

    private final ClusterFile.Node self;
    private final RaftVolume volume;
    private volatile Optional<Loss> loss = Optional.empty();

    /** Used only by the thread that calls {@link #checkFiles}. */
    private int consecutiveMisses;

    VolumeSupervisor(ClusterFile.Node self, RaftVolume volume) {
        this.self = self;
        this.volume = volume;
    }

    /**
     * Returns whether all files exist.
     *
     * @param onLost receives a description of what is missing, once enough checks in a row have missed a file
     */
    boolean checkFiles(Consumer<String> onLost) {
        Optional<String> missing = volume.findMissingFile();
        consecutiveMisses = missing.isPresent() ? consecutiveMisses + 1 : 0;
        if (consecutiveMisses == MISSES_UNTIL_LOST) {
            onLost.accept(missing.orElseThrow());
        }
        return missing.isEmpty();
    }

    /** Saves the commit index, term and vote. Ratis considers an entry committed only after it was flushed here too. */
    void saveWatermark(RaftServer.Division division) {
        try {
            RaftStorageMetadata vote =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            volume.saveWatermark(
                    division.getRaftLog().getLastCommittedIndex(),
                    vote.getTerm(),
                    vote.getVotedFor().toString());
        } catch (IOException | IllegalStateException e) {
            LOG.debug("the position of the log is not known now", e);
        }
    }

    /** Records that the only node of a cluster has lost its files, and logs how to save its state. */
    void recordLoss(String missing) {
        String reason = missing + ", and this node has the last copy of the state in memory: back it up before it ends";
        loss = Optional.of(new Loss(reason, System.nanoTime()));
        LOG.error("{}, with gm backup FILE --admin {}", reason, new HostPort(self.host(), self.adminPort()));
    }

    /** Returns the recorded loss, in the form in which the node's status reports it. */
    Optional<RaftState.Stall> loss() {
        return loss.map(lost -> new RaftState.Stall(
                Subsystem.VOLUME.word(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lost.sinceNanos),
                lost.reason));
    }
}
