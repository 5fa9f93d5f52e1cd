package io.groupmembership.operator.injection.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pod is in the namespace shop, and all clusters allow all namespaces. */
final class ClusterChoiceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
            # clusters        | annotation | pods       | clusterRef | members | the choice, or a part of the refusal
            x/a shop/own      | ''         | ''         | ''         | ''      | shop/own
            x/a               | ''         | ''         | ''         | ''      | x/a
            x/a y/b           | ''         | ''         | ''         | x/a     | these clusters: x/a, y/b
            x/a shop/a shop/b | ''         | ''         | ''         | ''      | these clusters: shop/a, shop/b
            x/a shop/own      | x/a        | ''         | shop/own   | ''      | x/a
            x/a shop/own      | ''         | x/a        | shop/own   | ''      | x/a
            x/a y/b           | ''         | y/b        | ''         | ''      | y/b
            x/a shop/own      | own        | x/a        | ''         | ''      | would get two leaders
            shop/own          | ''         | x/a        | ''         | ''      | x/a, which is deleted
            x/a y/b           | y/b        | x/a y/b    | ''         | ''      | y/b
            x/a y/b shop/own  | ''         | x/a y/b    | ''         | ''      | these clusters: x/a, y/b
            x/a shop/own      | ''         | ''         | x/a        | ''      | x/a
            x/a shop/own      | ''         | ''         | gone/a     | ''      | shop/own
            x/a shop/own      | ''         | ''         | ''         | x/a     | these clusters: shop/own, x/a
            x/a shop/own      | ''         | ''         | ''         | gone/a  | shop/own
            """)
    void aGroupStaysWithItsPodsAndOtherwiseTheOwnClusterWins(
            String clusters, String annotation, String pods, String reference, String members, String expected) {
        try {
            GroupMembershipCluster chosen = ClusterChoice.of(
                    Optional.of(annotation).filter(text -> !text.isEmpty()),
                    new PodNamespace("shop", Map.of(), Map.of()),
                    keys(clusters).stream().map(ClusterChoiceTest::shared).toList(),
                    Set.copyOf(keys(pods)),
                    new ClusterBinding(ClusterKey.parse(reference, "shop"), ClusterKey.parse(members, "shop")));
            assertThat(ClusterKey.of(chosen)).hasToString(expected);
        } catch (AdmissionDeniedException e) {
            assertThat(expected).as(e.denial().message()).contains(" ");
            assertThat(e.denial().message()).contains(expected);
        }
    }

    private static List<ClusterKey> keys(String text) {
        return Arrays.stream(text.split(" ", -1))
                .flatMap(key -> ClusterKey.parse(key, "shop").stream())
                .toList();
    }

    private static GroupMembershipCluster shared(ClusterKey key) {
        return Serialization.unmarshal(
                "metadata: {namespace: %s, name: %s}\nspec: {allowedNamespaces: {from: All}}"
                        .formatted(key.namespace(), key.name()),
                GroupMembershipCluster.class);
    }
}
