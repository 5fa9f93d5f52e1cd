package io.groupmembership.operator.group.slice;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.group.slice.SliceSet.SlicePort;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SliceCodecTest {
    private static final ServiceInfo HEADLESS = new ServiceInfo(
            "shop",
            "orders",
            "5",
            "svc-1",
            Map.of(),
            false,
            true,
            false,
            false,
            List.of(),
            EnumSet.allOf(AddressType.class),
            ServiceInfo.Preference.NONE);

    private static final SliceInfo SLICE = new SliceInfo(
            "shop",
            "orders-gm-1-0",
            "17",
            "orders",
            "svc-1",
            "platform/gm",
            new SliceSet(
                    AddressType.IPV6,
                    List.of(
                            new SlicePort("web", "TCP", Optional.of(8080), Optional.of("http")),
                            new SlicePort("", "UDP", Optional.of(53), Optional.empty()))),
            List.of(
                    new SliceEndpoint(
                            Optional.of(new UUID(1, 2)),
                            "orders-0",
                            "fd00::1",
                            true,
                            true,
                            false,
                            "n",
                            "z",
                            "h",
                            new SliceEndpoint.Hints("z", "n")),
                    new SliceEndpoint(
                            Optional.of(new UUID(1, 3)),
                            "orders-1",
                            "fd00::2",
                            false,
                            true,
                            true,
                            "",
                            "",
                            "",
                            SliceEndpoint.Hints.NONE)));

    @Test
    void aSliceRoundTrips() {
        EndpointSlice written = SliceCodec.write(SLICE, HEADLESS);
        EndpointSlice there = Serialization.unmarshal(Serialization.asJson(written), EndpointSlice.class);

        assertThat(SliceCodec.read(there)).isEqualTo(SLICE);
    }

    @Test
    void aSliceNamesItsOwner() {
        EndpointSlice slice = SliceCodec.write(SLICE, HEADLESS);

        assertThat(slice.getMetadata().getLabels())
                .containsEntry("kubernetes.io/service-name", "orders")
                .containsEntry("endpointslice.kubernetes.io/managed-by", "operator.groupmembership.io")
                .containsEntry("service.kubernetes.io/headless", "");
        assertThat(slice.getMetadata().getOwnerReferences()).singleElement().satisfies(owner -> {
            assertThat(owner.getKind()).isEqualTo("Service");
            assertThat(owner.getUid()).isEqualTo("svc-1");
            assertThat(owner.getController()).isTrue();
        });
    }

    @Test
    void whatAServiceAsksForIsRead() {
        Service service = new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("orders")
                .withUid("u")
                .withResourceVersion("3")
                .endMetadata()
                .withNewSpec()
                .withClusterIP("None")
                .withTrafficDistribution("PreferClose")
                .withIpFamilies("IPv6")
                .withPublishNotReadyAddresses(true)
                .addNewPort()
                .withName("web")
                .withPort(80)
                .withTargetPort(new IntOrString("http"))
                .endPort()
                .addNewPort()
                .withName("plain")
                .withPort(81)
                .withProtocol("UDP")
                .withTargetPort(new IntOrString(8081))
                .endPort()
                .addNewPort()
                .withName("same")
                .withPort(82)
                .endPort()
                .endSpec()
                .build();

        ServiceInfo view = ServiceInfoReader.read(service);

        assertThat(view.headless()).isTrue();
        assertThat(view.preference()).isEqualTo(ServiceInfo.Preference.SAME_ZONE);
        assertThat(view.hasSelector()).isFalse();
        assertThat(view.publishNotReady()).isTrue();
        assertThat(view.types()).containsExactly(AddressType.IPV6);
        assertThat(view.ports())
                .containsExactly(
                        new ServiceInfo.Port("web", "TCP", Optional.empty(), new ServiceInfo.Target.Named("http")),
                        new ServiceInfo.Port("plain", "UDP", Optional.empty(), new ServiceInfo.Target.Fixed(8081)),
                        new ServiceInfo.Port("same", "TCP", Optional.empty(), new ServiceInfo.Target.Fixed(82)));
    }

    @Test
    void aSelectorOrAnExternalNameIsSeen() {
        assertThat(ServiceInfoReader.read(new ServiceBuilder()
                                .withNewMetadata()
                                .endMetadata()
                                .withNewSpec()
                                .addToSelector("app", "x")
                                .endSpec()
                                .build())
                        .hasSelector())
                .isTrue();
        assertThat(ServiceInfoReader.read(new ServiceBuilder()
                                .withNewMetadata()
                                .endMetadata()
                                .withNewSpec()
                                .withType("ExternalName")
                                .endSpec()
                                .build())
                        .externalName())
                .isTrue();
    }
}
