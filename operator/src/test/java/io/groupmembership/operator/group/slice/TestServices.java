package io.groupmembership.operator.group.slice;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Services named shop/orders. */
final class TestServices {
    private TestServices() {}

    static ServiceInfo service(Set<AddressType> types, ServiceInfo.Port... ports) {
        return new ServiceInfo(
                "shop",
                "orders",
                "1",
                "svc-1",
                Map.of(),
                false,
                false,
                false,
                false,
                List.of(ports),
                types,
                ServiceInfo.Preference.NONE);
    }

    static ServiceInfo ipv4(ServiceInfo.Port... ports) {
        return service(EnumSet.of(AddressType.IPV4), ports);
    }

    static ServiceInfo.Port named(String name, String target) {
        return new ServiceInfo.Port(name, "TCP", Optional.of("http"), new ServiceInfo.Target.Named(target));
    }

    static ServiceInfo.Port fixed(String name, int target) {
        return new ServiceInfo.Port(name, "TCP", Optional.empty(), new ServiceInfo.Target.Fixed(target));
    }
}
