package io.groupmembership.operator.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import io.groupmembership.crds.NamespaceLimitsSpec;
import io.groupmembership.crds.NamespaceLimitsSpec.Limits;
import io.groupmembership.crds.NamespaceLimitsSpec.OfNamespace;
import io.groupmembership.protocol.api.NamespaceLimits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DesiredLimitsTest {
    private static final Limits EMPTY = new Limits(null, null, null, null, null);
    private static final NamespaceLimits OF_GM = new NamespaceLimits(false, Map.of("keyBytes", 8_388_608L), Map.of());
    private static final NamespaceLimits OF_SPEC = new NamespaceLimits(true, OF_GM.defaults(), Map.of());

    @Test
    void theLimitsOfTheResourceReplaceThoseOfGmOnce() {
        NamespaceLimits wanted = DesiredLimits.of(new NamespaceLimitsSpec(
                new Limits(new Quantity("8Mi"), null, null, null, null), List.of(new OfNamespace("shop", EMPTY))));

        assertThat(DesiredLimits.mustReplace(wanted, OF_GM)).isTrue();
        assertThat(DesiredLimits.mustReplace(wanted, OF_SPEC)).isFalse();
    }

    @Test
    void aResourceWithoutLimitsRemovesOnlyItsOwn() {
        for (NamespaceLimits wanted :
                List.of(DesiredLimits.of(null), DesiredLimits.of(new NamespaceLimitsSpec(EMPTY, null)))) {
            assertThat(DesiredLimits.mustReplace(wanted, OF_GM)).isFalse();
            assertThat(DesiredLimits.mustReplace(wanted, OF_SPEC)).isTrue();
        }
    }
}
