package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodRunTest {
    private static final List<String> ALL = List.of("app", "logs");

    @Test
    void theMemberIsTheContainerThatKubernetesMeansUnlessAnAnnotationSaysOtherwise() {
        assertThat(PodRun.containers(Optional.empty(), Optional.empty(), ALL)).containsExactly("app");
        assertThat(PodRun.containers(Optional.empty(), Optional.of("logs"), ALL))
                .containsExactly("logs");
        assertThat(PodRun.containers(Optional.empty(), Optional.of("gone"), ALL))
                .containsExactly("app");
        assertThat(PodRun.containers(Optional.of("logs, app"), Optional.of("app"), ALL))
                .containsExactly("logs", "app");
    }

    @Test
    void theProxyOfAMeshIsTheMemberOnlyIfItIsChosenOrAlone() {
        for (String proxy : List.of("istio-proxy", "linkerd-proxy")) {
            List<String> all = List.of(proxy, "app", "logs");
            Optional<String> none = Optional.empty();

            assertThat(PodRun.containers(none, none, all)).containsExactly("app");
            assertThat(PodRun.containers(none, Optional.of(proxy), all)).containsExactly("app");
            assertThat(PodRun.containers(Optional.of(proxy), none, all)).containsExactly(proxy);
            assertThat(PodRun.containers(none, none, List.of(proxy))).containsExactly(proxy);
        }
    }

    @Test
    void aContainerThatIsStartedAgainIsAnotherRun() {
        String first = PodRun.of(Map.of("app", "containerd://3f2a9c1b5d7e0011"));

        assertThat(first).isEqualTo("app=3f2a9c1b5d7e");
        assertThat(PodRun.of(Map.of("app", "containerd://4f2a9c1b5d7e0011"))).isNotEqualTo(first);
        assertThat(PodRun.ids(first)).isEqualTo(Map.of("app", PodRun.shortened("cri-o://3f2a9c1b5d7e0011")));
    }

    @Test
    void malformedTextIsNotARun() {
        assertThat(PodRun.ids("")).isEmpty();
        assertThat(PodRun.ids("app")).isEmpty();
        assertThat(PodRun.ids("app=")).isEmpty();
        assertThat(PodRun.ids("app=1,")).isEmpty();
    }
}
