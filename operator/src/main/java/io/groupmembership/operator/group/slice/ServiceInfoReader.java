package io.groupmembership.operator.group.slice;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts a Service to its {@link ServiceInfo}. */
public final class ServiceInfoReader {
    private ServiceInfoReader() {}

    public static ServiceInfo read(Service service) {
        ObjectMeta metadata = service.getMetadata();
        ServiceSpec spec = service.getSpec() == null ? new ServiceSpec() : service.getSpec();
        return new ServiceInfo(
                text(metadata.getNamespace()).intern(),
                text(metadata.getName()),
                text(metadata.getResourceVersion()),
                text(metadata.getUid()),
                spec.getSelector() == null ? Map.of() : Map.copyOf(spec.getSelector()),
                "ExternalName".equals(spec.getType()),
                "None".equals(spec.getClusterIP()),
                Boolean.TRUE.equals(spec.getPublishNotReadyAddresses()),
                metadata.getDeletionTimestamp() != null,
                spec.getPorts().stream().map(ServiceInfoReader::port).toList(),
                types(spec),
                switch (text(spec.getTrafficDistribution())) {
                    case "PreferClose", "PreferSameZone" -> ServiceInfo.Preference.SAME_ZONE;
                    case "PreferSameNode" -> ServiceInfo.Preference.SAME_NODE;
                    default -> ServiceInfo.Preference.NONE;
                });
    }

    private static ServiceInfo.Port port(ServicePort port) {
        return new ServiceInfo.Port(
                text(port.getName()),
                port.getProtocol() == null ? "TCP" : port.getProtocol().intern(),
                Optional.ofNullable(port.getAppProtocol()),
                target(port.getTargetPort(), port.getPort() == null ? 0 : port.getPort()));
    }

    /** Without a target port, pods listen on the Service's port. */
    private static ServiceInfo.Target target(@Nullable IntOrString target, int port) {
        if (target != null && target.getStrVal() != null && !target.getStrVal().isEmpty()) {
            return new ServiceInfo.Target.Named(target.getStrVal());
        }
        Integer number = target == null ? null : target.getIntVal();
        return new ServiceInfo.Target.Fixed(number == null || number == 0 ? port : number);
    }

    private static Set<AddressType> types(ServiceSpec spec) {
        EnumSet<AddressType> types = EnumSet.noneOf(AddressType.class);
        for (AddressType type : AddressType.values()) {
            if (spec.getIpFamilies().contains(type.word())) {
                types.add(type);
            }
        }
        // the API server always sets the families; otherwise allow both, and let the pod's addresses decide
        return types.isEmpty() ? EnumSet.allOf(AddressType.class) : types;
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }
}
