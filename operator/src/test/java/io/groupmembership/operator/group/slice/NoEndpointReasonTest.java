package io.groupmembership.operator.group.slice;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.PodInfo;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NoEndpointReasonTest {
    private static final GroupKey ORDERS = new GroupKey("shop", "orders");
    private static final PodInfo READY = MemberPods.pod(0, 80);

    private final MemberPods pods = new MemberPods();

    private NoEndpointReason ofLeader(List<MirroredMember> members) {
        return NoEndpointReason.of(ORDERS, members, members.stream().findFirst(), true, pods::byUid);
    }

    private NoEndpointReason ofLeader(PodInfo pod) {
        pods.add(pod);
        return ofLeader(pods.members());
    }

    @Test
    void aGroupMayHaveNoMembersOrNoLeader() {
        assertThat(ofLeader(List.of()).reason()).isEqualTo("NoMembers");

        pods.add(READY);
        assertThat(NoEndpointReason.of(ORDERS, pods.members(), Optional.empty(), true, pods::byUid)
                        .reason())
                .isEqualTo("NoLeader");
    }

    @Test
    void aLeaderMayBeNoPodOrHaveLostItsLabel() {
        assertThat(ofLeader(List.of(new MirroredMember("vm", 1, Optional.empty()))))
                .isEqualTo(new NoEndpointReason(
                        "NotAPod", "leader vm did not join as a labelled pod, and only those become endpoints"));
        assertThat(ofLeader(MemberPods.named(READY, "shop", "orders-0", "carts", "", ""))
                        .reason())
                .isEqualTo("PodNotFound");
    }

    @Test
    void aLeaderThatIsNotReadyLeadsToTheAnnotation() {
        assertThat(ofLeader(MemberPods.with(READY, false, false, "Running")).message())
                .startsWith("leader orders-0 is not ready")
                .contains("groupmembership.io/lead: ready");
        assertThat(ofLeader(MemberPods.with(READY, true, true, "Running")).reason())
                .isEqualTo("PodTerminating");
    }

    @Test
    void aReadyPodWithoutTheTargetPortIsNoUsableEndpoint() {
        pods.add(READY);

        for (String target : List.of("http", "nowhere")) {
            ServiceInfo service = TestServices.ipv4(TestServices.named("web", target));
            var wanted = DesiredEndpoints.of(service, ORDERS, pods.members(), Optional.empty(), pods::byUid);
            assertThat(NoEndpointReason.isUsable(service, wanted)).isEqualTo(target.equals("http"));
        }
        assertThat(ofLeader(READY).reason()).isEqualTo("PortNotFound");
    }
}
