package io.groupmembership.operator.group.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.group.traffic.StandbyWarnings.PodsByLabel;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodList;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which pods a Service is compared with. */
class StandbyWarningsTest {
    private final PodsByLabel pods =
            new PodsByLabel(PodList.of(pod("orders"), pod("mail")).pods());

    @Test
    void onlyThePodsWithTheRarestLabelAreCandidates() {
        assertThat(pods.candidates(Map.of("team", "shop", "app", "mail")))
                .map(PodInfo::name)
                .containsExactly("mail");
        assertThat(pods.candidates(Map.of("team", "shop", "app", "other"))).isEmpty();
    }

    @Test
    void theServingLabelExcludesNoPod() {
        assertThat(pods.candidates(Map.of(MemberPod.SERVING_LABEL, "mail"))).hasSize(2);
    }

    private static String pod(String name) {
        return "metadata: {namespace: shop, name: %s, uid: %s, labels: {team: shop, app: %s}}\nspec: {containers: [{name: app}]}"
                .formatted(name, UUID.randomUUID(), name);
    }
}
