package io.groupmembership.operator.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfoReader;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a group without a leader says about its StatefulSet. */
class ColdStartHintsTest {
    private static final String HEADLESS = "clusterIP: None";
    private static final String PUBLISHING = "clusterIP: None, publishNotReadyAddresses: true";

    private static List<String> hints(String serviceSpec, String... pods) {
        ServiceInfo service = ServiceInfoReader.read(Serialization.unmarshal(
                "metadata: {namespace: shop, name: peers}\nspec: {" + serviceSpec + "}", Service.class));
        List<PodInfo> unfit = PodList.of(pods).pods();
        return ColdStartHints.of(
                unfit,
                unfit,
                key -> Optional.of(service).filter(_ -> key.toString().equals("shop/peers")));
    }

    private static String pod(String name, String labels) {
        return "metadata: {namespace: shop, name: %s, uid: %s, labels: {%s}}\nspec: {subdomain: peers}"
                .formatted(name, UUID.randomUUID(), labels);
    }

    private static String ofSet(int index) {
        return pod("my-db-" + index, "apps.kubernetes.io/pod-index: '" + index + "'");
    }

    @Test
    void aFirstPodThatIsAloneMayHoldUpTheOthers() {
        assertThat(hints(PUBLISHING, ofSet(0)))
                .singleElement()
                .asString()
                .contains("OrderedReady", "delete statefulset -n shop my-db --cascade=orphan", "Parallel");
    }

    @Test
    void aHeadlessServiceThatHidesUnreadyPodsIsNamedOnce() {
        assertThat(hints(HEADLESS, ofSet(0), ofSet(1)))
                .singleElement()
                .asString()
                .contains("Service peers", "publishNotReadyAddresses: true");
    }

    @Test
    void otherWorkloadsGetNoHint() {
        assertThat(hints(PUBLISHING, ofSet(0), ofSet(1))).isEmpty();
        assertThat(hints("clusterIP: 10.43.0.9", ofSet(0), ofSet(1))).isEmpty();
        assertThat(hints(HEADLESS, pod("web-7b685bd689-4qptj", ""))).isEmpty();
    }
}
