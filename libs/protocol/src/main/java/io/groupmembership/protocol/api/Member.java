package io.groupmembership.protocol.api;

import io.groupmembership.protocol.PodRun;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member in a view.
 *
 * @param monitor the node that monitors the member; empty if no node is live
 * @param hasAgent whether it has an agent, and so is always fenced before it is removed
 * @param fenced the old name of {@code hasAgent}. It does not say that the member is fenced now
 * @param drained whether it was drained, and so gets no more work; null in most members, like
 *     {@code ready} and {@code leadOrder}
 * @param ready false: its application is not ready for work. Only a standby can lead then
 * @param leadOrder the member with the smallest value leads; the incarnation if absent; 0: it can't lead
 * @param standby true if its command runs only while it leads; otherwise absent
 * @param hasAddress false if it gave no address, so that {@code address} is that of its agent; otherwise absent
 * @param fit false if it is a standby that can't lead until it passes its own check; otherwise absent
 */
public record Member(
        String memberId,
        String address,
        long incarnation,
        String monitor,
        boolean hasAgent,
        boolean fenced,
        @Nullable Boolean drained,
        @Nullable Boolean ready,
        @Nullable Long leadOrder,
        @Nullable Boolean standby,
        @Nullable Boolean hasAddress,
        @Nullable Boolean fit,
        Map<String, String> metadata) {
    public Member {
        // one value has two names
        hasAgent = fenced;
    }

    /** A member without a standby check. */
    public Member(
            String memberId,
            String address,
            long incarnation,
            String monitor,
            boolean hasAgent,
            boolean fenced,
            @Nullable Boolean drained,
            @Nullable Boolean ready,
            @Nullable Long leadOrder,
            @Nullable Boolean standby,
            @Nullable Boolean hasAddress,
            Map<String, String> metadata) {
        this(
                memberId,
                address,
                incarnation,
                monitor,
                hasAgent,
                fenced,
                drained,
                ready,
                leadOrder,
                standby,
                hasAddress,
                null,
                metadata);
    }

    /** A member that has given its address. */
    public Member(
            String memberId,
            String address,
            long incarnation,
            String monitor,
            boolean hasAgent,
            boolean fenced,
            @Nullable Boolean drained,
            @Nullable Boolean ready,
            @Nullable Long leadOrder,
            @Nullable Boolean standby,
            Map<String, String> metadata) {
        this(
                memberId,
                address,
                incarnation,
                monitor,
                hasAgent,
                fenced,
                drained,
                ready,
                leadOrder,
                standby,
                null,
                metadata);
    }

    /** A member that is no standby. */
    public Member(
            String memberId,
            String address,
            long incarnation,
            String monitor,
            boolean fenced,
            @Nullable Boolean drained,
            @Nullable Boolean ready,
            @Nullable Long leadOrder,
            Map<String, String> metadata) {
        this(memberId, address, incarnation, monitor, fenced, fenced, drained, ready, leadOrder, null, metadata);
    }

    /** A member without restrictions on leading. */
    public Member(
            String memberId,
            String address,
            long incarnation,
            String monitor,
            boolean fenced,
            Map<String, String> metadata) {
        this(memberId, address, incarnation, monitor, fenced, null, null, null, metadata);
    }

    public boolean isDrained() {
        return Boolean.TRUE.equals(drained);
    }

    /** @param leader of the view */
    public MemberState state(@Nullable String leader) {
        if (Boolean.FALSE.equals(fit) && !memberId.equals(leader)) {
            return MemberState.NOT_READY;
        }
        boolean isReady = !Boolean.FALSE.equals(ready);
        boolean standsBy =
                MemberState.isStandby(Boolean.TRUE.equals(standby), isReady, leadOrder == null ? 0 : leadOrder);
        return MemberState.of(memberId.equals(leader), isDrained(), isReady, standsBy);
    }

    /**
     * Whether it should get traffic: it is leading or serving, and its pod is not being deleted. A command that runs
     * only on the leader gets traffic until it ends, because no other pod could take its work.
     *
     * @param leader of the view
     */
    public boolean getsTraffic(@Nullable String leader) {
        return state(leader).getsTraffic()
                && (Boolean.TRUE.equals(standby) || !metadata.containsKey(PodRun.TERMINATING));
    }

    /**
     * Whether it would get traffic if it led.
     *
     * @deprecated A member does not know who leads, so this is also true of a standby that runs nothing. Use
     *     {@link View#serving}.
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public boolean serves() {
        return getsTraffic(memberId);
    }

    /** Whether it should get the leader's work, provided that it leads. */
    public boolean servesIfLeader() {
        return state(memberId).getsTraffic();
    }
}
