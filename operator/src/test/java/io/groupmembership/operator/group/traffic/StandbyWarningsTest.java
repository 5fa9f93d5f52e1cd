package io.groupmembership.operator.group.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfoReader;
import io.groupmembership.operator.group.traffic.StandbyWarnings.PodsByLabel;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodList;
import java.util.List;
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

    @Test
    void aServiceForTheFitStandbysGetsNoWarning() {
        List<PodInfo> standby = PodList.of(pod("db")
                        .replace("team: shop", MemberPod.GROUP_LABEL + ": db, " + MemberPod.STANDBY_LABEL + ": db"))
                .pods();

        assertThat(StandbyWarnings.groupOfStandbys(service("app"), standby)).contains("db");
        assertThat(StandbyWarnings.groupOfStandbys(service(MemberPod.STANDBY_LABEL), standby))
                .isEmpty();
    }

    private static ServiceInfo service(String label) {
        return ServiceInfoReader.read(Serialization.unmarshal(
                "metadata: {namespace: shop, name: db}\nspec: {selector: {" + label + ": db}}", Service.class));
    }

    private static String pod(String name) {
        return "metadata: {namespace: shop, name: %s, uid: %s, labels: {team: shop, app: %s}}\nspec: {containers: [{name: app}]}"
                .formatted(name, UUID.randomUUID(), name);
    }
}
