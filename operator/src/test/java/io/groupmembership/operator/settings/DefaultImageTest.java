package io.groupmembership.operator.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.groupmembership.crds.ImagePullPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultImageTest {
    @ParameterizedTest
    @CsvSource({
        "docker.io/groupmembership/node:1, , IF_NOT_PRESENT, NEVER", "groupmembership/node:1, , IF_NOT_PRESENT, NEVER",
        "groupmembership/node:1, , ALWAYS, ALWAYS",
                "groupmembership/node:1, example.com/node:1, IF_NOT_PRESENT, IF_NOT_PRESENT",
        "example.com/groupmembership/node:1, , IF_NOT_PRESENT, IF_NOT_PRESENT"
    })
    void theNameOnDockerHubIsNeverPulledUnasked(
            String name, @Nullable String ofCluster, ImagePullPolicy wanted, ImagePullPolicy used) {
        assertThat(new DefaultImage(name).policy(ofCluster, wanted)).isEqualTo(used);
    }

    @Test
    void theSecretsOfAClusterReplaceTheDefault() {
        DefaultImage image = new DefaultImage("node", List.of("pull"));
        List<LocalObjectReference> own = List.of(new LocalObjectReference("own"));

        assertThat(image.secrets(List.of())).containsExactly(new LocalObjectReference("pull"));
        assertThat(image.secrets(own)).isEqualTo(own);
    }
}
