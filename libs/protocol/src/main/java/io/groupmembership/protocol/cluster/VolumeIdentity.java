package io.groupmembership.protocol.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a node's data directory, as JSON in {@value #FILE_NAME}. A directory without this file is empty: its
 * votes are lost, so the node must never act as its former peer.
 *
 * @param format 1
 * @param peerId the nodeId, a dot, and a UUID that was generated with the directory
 * @param restored what the cluster starts from; null if it starts empty, or if this node joined later
 */
public record VolumeIdentity(
        int format,
        String clusterId,
        String nodeId,
        String peerId,
        @Nullable Restored restored) {
    public static final String FILE_NAME = "identity.json";
    public static final int FORMAT = 1;

    /** The name of a copy of a backup in the same directory, from which the node starts for the first time. */
    public static final String BACKUP_FILE_NAME = "restore.gmbackup";

    /** The name of the node's copy of its last valid access policy, in the same directory. */
    public static final String POLICY_FILE_NAME = "policy.last-good";

    /** The name of the cluster's heartbeat secrets, in the same directory, for a node without gm.secrets-file. */
    public static final String SECRETS_FILE_NAME = "heartbeat.secrets";

    /** Locked by the node that runs in the directory. */
    public static final String LOCK_FILE_NAME = "node.lock";

    /** The directory of Ratis, with the log and the snapshots. */
    public static final String STORAGE_NAME = "raft";

    /**
     * What a cluster starts from: the same on all founding nodes, so that they create the same state.
     *
     * @param snapshotSha256 of the snapshot in the backup
     * @param recoveryEpoch the cluster's first recovery epoch
     * @param atMillis the time at which the cluster was created
     */
    public record Restored(String snapshotSha256, long recoveryEpoch, long atMillis) {}
}
