package io.groupmembership.node.identity;

/**
 * The decision that the cluster continues from this volume alone, after its majority was lost. It takes effect at the
 * next start.
 *
 * @param recoveryEpoch the epoch from then on
 * @param lastIndex the last index of its Raft log at the time of the decision
 * @param provenIncarnation the highest incarnation that it knew to be committed at that time
 */
public record RecoveryRecord(long recoveryEpoch, long lastIndex, long provenIncarnation) {}
