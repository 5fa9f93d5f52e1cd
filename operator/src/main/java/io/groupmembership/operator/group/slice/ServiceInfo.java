package io.groupmembership.operator.group.slice;

import io.groupmembership.operator.informer.SlimInformer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The properties of a Service that determine its endpoints.
 *
 * @param externalName whether it is an alias of a DNS name
 * @param publishNotReady whether unready endpoints count as ready
 * @param types its address families
 * @param preference from its {@code trafficDistribution}
 */
public record ServiceInfo(
        String namespace,
        String name,
        String resourceVersion,
        String uid,
        Map<String, String> selector,
        boolean externalName,
        boolean headless,
        boolean publishNotReady,
        boolean beingDeleted,
        List<Port> ports,
        Set<AddressType> types,
        Preference preference)
        implements SlimInformer.Info {
    public boolean hasSelector() {
        return !selector.isEmpty();
    }

    /**
     * A port.
     *
     * @param name empty for the only port
     * @param target the port on which pods listen
     */
    public record Port(String name, String protocol, Optional<String> appProtocol, Target target) {}

    /** The port on which pods listen. */
    public sealed interface Target {
        record Fixed(int port) implements Target {}

        /** A container port with this name; its number may differ between pods. */
        record Named(String name) implements Target {}
    }

    /** A Service's name in its namespace. */
    public record ServiceKey(String namespace, String name) {
        @Override
        public String toString() {
            return namespace + "/" + name;
        }
    }

    /** Which endpoints a client should prefer. */
    public enum Preference {
        NONE,
        SAME_ZONE,
        SAME_NODE
    }
}
