package io.groupmembership.operator.group.follow;

import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member of a view.
 *
 * @param podUid the UID of the pod that the member reports; empty for a plain process
 * @param run a fingerprint of the pod's application run, because the full text would take too much memory for a million
 *     members; 0 if it is unknown
 * @param address the one that it joined with; empty for a member with a run, whose pod has the address
 * @param leadStatus null for a member that can lead in its normal order
 */
public record MirroredMember(
        String memberId,
        long incarnation,
        Optional<UUID> podUid,
        long run,
        String address,
        @Nullable LeadStatus leadStatus) {
    private static final long PRIME = 0x100000001b3L;

    public MirroredMember(String memberId, long incarnation, Optional<UUID> podUid) {
        this(memberId, incarnation, podUid, 0);
    }

    public MirroredMember(String memberId, long incarnation, Optional<UUID> podUid, long run) {
        this(memberId, incarnation, podUid, run, "", null);
    }

    public boolean isDrained() {
        return leadStatus != null && leadStatus.drained();
    }

    /** Whether the nodes consider its application ready to lead. */
    public boolean isReady() {
        return leadStatus == null || leadStatus.ready();
    }

    public boolean isStandby() {
        return leadStatus != null && leadStatus.standby();
    }

    public boolean isUnfit() {
        return leadStatus != null && !leadStatus.fit();
    }

    /** Its fencing token, if it leads. */
    public long leadOrder() {
        return leadStatus == null ? incarnation : leadStatus.leadOrder();
    }

    /** The fingerprint of a run as {@link io.groupmembership.protocol.PodRun} writes it; never 0. */
    public static long fingerprint(String run) {
        long print = 1;
        for (int i = 0; i < run.length(); i++) {
            print = (print ^ run.charAt(i)) * PRIME;
        }
        return print == 0 ? 1 : print;
    }

    /**
     * What affects a member's turn to lead. Most members have no such status, and lead in join order.
     *
     * @param drained whether it should get no more work
     * @param ready whether the nodes consider its application ready to lead
     * @param leadOrder the member with the lowest order leads; 0 if it can't lead
     * @param standby whether its command runs only while it leads
     * @param fit false if it can't lead until it passes its standby check
     */
    public record LeadStatus(boolean drained, boolean ready, long leadOrder, boolean standby, boolean fit) {
        public LeadStatus(boolean drained, boolean ready, long leadOrder, boolean standby) {
            this(drained, ready, leadOrder, standby, true);
        }
    }
}
