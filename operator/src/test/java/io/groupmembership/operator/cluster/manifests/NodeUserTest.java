package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.settings.DefaultImage;
import org.junit.jupiter.api.Test;

class NodeUserTest {
    @Test
    void isThatOfTheImageWhichOwnsTheVolume() {
        PodSecurityContext context = context(false);

        assertThat(context.getRunAsUser()).isEqualTo(65_532);
        assertThat(context.getFsGroup()).isEqualTo(65_532);
    }

    @Test
    void isLeftToAKubernetesThatChoosesUsers() {
        PodSecurityContext context = context(true);

        assertThat(context.getRunAsUser()).isNull();
        assertThat(context.getRunAsGroup()).isNull();
        assertThat(context.getFsGroup()).isNull();
        assertThat(context.getRunAsNonRoot()).isTrue();
    }

    private static PodSecurityContext context(boolean userChosen) {
        GroupMembershipCluster cluster = GroupMembershipCluster.of("shop", "demo", GroupMembershipClusterSpec.EMPTY);
        return new NodeManifests(cluster, new DefaultImage("node:1"), userChosen)
                .statefulSet(3)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getSecurityContext();
    }
}
