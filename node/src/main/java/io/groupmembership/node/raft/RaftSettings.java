package io.groupmembership.node.raft;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.budget.NodeCapacity;
import io.groupmembership.node.raft.ratis.PatchedGrpcTransport;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The settings of Ratis. If a setting differs from Ratis's default, its comment says why.
 * {@code docs/internals/ratis.md} lists the problems, and the tests that show them.
 */
final class RaftSettings {
    /** The largest log entry: a batch of joins from the largest request body, with its stamp. */
    static final SizeInBytes ENTRY_MAX = SizeInBytes.valueOf("8MB");

    /** The largest gRPC message. */
    private static final SizeInBytes MESSAGE_MAX = SizeInBytes.valueOf("17MB");

    private static final long LOG_BYTES = 64L * 1024 * 1024;

    /** Without this limit, an idle node would replay the ticks of up to 14 hours at its start. */
    static final Duration SNAPSHOT_AGE = Duration.ofHours(1);

    private RaftSettings() {}

    static Path storageDirectory(NodeIdentity identity) {
        return identity.dataDirectory().resolve(RaftVolume.STORAGE);
    }

    static RaftProperties server(NodeIdentity identity, NodeSettings settings) {
        RaftProperties properties = new RaftProperties();
        configurePorts(properties, identity.bind(), identity.self());
        configureTimeouts(properties, settings);
        configureLog(properties);
        configureSnapshots(properties);
        // the default is in the temporary directory
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(storageDirectory(identity).toFile()));
        return properties;
    }

    /** Peers, clients and administrators have separate ports, which listen only on the configured address. */
    private static void configurePorts(RaftProperties properties, String bind, ClusterFile.Node self) {
        RaftConfigKeys.Rpc.setType(properties, new PatchedGrpcTransport());
        GrpcConfigKeys.Server.setHost(properties, bind);
        GrpcConfigKeys.Server.setPort(properties, self.peerPort());
        GrpcConfigKeys.Client.setHost(properties, bind);
        GrpcConfigKeys.Client.setPort(properties, self.clientPort());
        GrpcConfigKeys.Admin.setHost(properties, bind);
        GrpcConfigKeys.Admin.setPort(properties, self.raftAdminPort());
        GrpcConfigKeys.setMessageSizeMax(properties, MESSAGE_MAX);
    }

    private static void configureTimeouts(RaftProperties properties, NodeSettings settings) {
        TimeDuration min = toRatis(settings.electionTimeout());
        TimeDuration max = toRatis(settings.electionTimeout().multipliedBy(2));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, TimeDuration.valueOf(50, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, TimeDuration.valueOf(300, TimeUnit.MILLISECONDS));
        // by default a leader that lost its majority continues for 10 s before it tells its clients
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
        // by default a process that was paused for a minute closes its server for good
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
        // a new peer has to fetch a snapshot first
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(60, TimeUnit.SECONDS));
        // finds a peer that returned with another address at once, not after half a minute
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,50, 1s,100000");
        // the replicated state recognizes repeated batches; replies cached for a minute would only fill the heap
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
    }

    private static void configureLog(RaftProperties properties) {
        // if this is on, a follower refuses all further appends after its log has refused one, for example because two
        // streams of a leader sent the same entries
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // whatever the cache's limit, Ratis keeps on the heap the last two segments, and one for each slow follower
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("4MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("9MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, ENTRY_MAX);
        // PatchedAppender gathers entries; the default also delays one that has nothing to wait for
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("32MB"));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf("16MB"));
        // by default, each advance of the commit index is a log entry of its own: that speeds up restarts, but doubles
        // the number of entries
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // damage is an error, and must never be skipped
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    }

    /**
     * Returns how much the log may grow before this node takes a snapshot, which differs from node to node. A node
     * applies no entries while it copies its state, so its lease is not renewed meanwhile. If all nodes took one at the
     * same entry, the members of all nodes could be fenced together. Nodes whose names end in consecutive numbers get
     * thresholds that are 5% apart.
     */
    static long staggeredThreshold(long atLeast, String nodeId) {
        return atLeast + atLeast * Math.floorMod(nodeId.hashCode(), 7) / 20;
    }

    /**
     * Returns the log size that triggers a snapshot even if there are few entries. At most as much log is kept after
     * it.
     *
     * @param volume the node's data directory
     */
    static long logBytes(Path volume) {
        return Math.min(LOG_BYTES, NodeCapacity.volumeBytes(volume) / 16);
    }

    /** Purges the log after snapshots, which is off by default. */
    private static void configureSnapshots(RaftProperties properties) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        // so Ratis asks after each round of entries, and Snapshotter decides
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        // on a slow link, a chunk of the default size looks like silence
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf("512KB"));
        // otherwise, while one peer is down, all others keep every log entry
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // so that a follower that was away briefly can catch up from the log; LogPurge bounds their bytes
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 1_000);
    }

    /** Returns the properties of the client that sends batches to the leader. */
    static RaftProperties client(Duration requestTimeout) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, toRatis(requestTimeout));
        GrpcConfigKeys.setMessageSizeMax(properties, MESSAGE_MAX);
        return properties;
    }

    private static TimeDuration toRatis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
