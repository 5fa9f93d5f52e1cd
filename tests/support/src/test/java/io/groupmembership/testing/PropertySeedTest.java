package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class PropertySeedTest {
    private static final List<Long> TRIED = new ArrayList<>();

    @Test
    void twoRunsTryTheSameValuesUnlessTheSeedIsRandom() {
        List<Long> first = runProperty();
        List<Long> second = runProperty();

        assertThat(first).hasSize(20);
        assertThat(first.equals(second)).isEqualTo(!PropertySeed.SEED.equals("random"));
    }

    private static List<Long> runProperty() {
        TRIED.clear();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(Recorder.class))
                        .build());
        return List.copyOf(TRIED);
    }

    static class Recorder {
        @Property(tries = 20)
        void recordsItsValues(@ForAll long value) {
            TRIED.add(value);
        }
    }
}
