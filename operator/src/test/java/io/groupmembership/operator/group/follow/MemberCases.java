package io.groupmembership.operator.group.follow;

import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.testing.MemberCase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Turns the shared cases into the operator's records. */
public final class MemberCases {
    private MemberCases() {}

    /** @param marked whether the nodes know that it is a standby */
    public static MirroredMember member(MemberCase one, String name, Optional<UUID> podUid, boolean marked) {
        var status = new MirroredMember.LeadStatus(one.is("drained"), one.isReady(), one.leadOrder(), marked);
        return new MirroredMember(name, one.incarnation(), podUid, 0, "", status);
    }

    public static Optional<MirroredMember> leader(MemberCase one, MirroredMember member) {
        return Optional.of(one.is("leads") ? member : new MirroredMember("other", 1, Optional.empty()))
                .filter(_ -> !one.is("leaderless"));
    }

    /** Kubernetes sees a standby's pod as ready, whatever its check says. */
    public static boolean isPodReady(MemberCase one) {
        return one.isReady() || one.is("standby");
    }

    public static PodInfo.LeadInfo lead(boolean runsWhileLeader, boolean checked) {
        return new PodInfo.LeadInfo(
                runsWhileLeader,
                checked,
                Optional.empty(),
                Optional.empty(),
                "",
                false,
                0,
                List.of(),
                Duration.ZERO,
                false,
                false,
                false,
                false,
                "");
    }
}
