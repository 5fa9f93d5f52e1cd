package io.groupmembership.operator.group.slice;

import java.util.List;
import java.util.Optional;

/**
 * What all endpoints of a slice have in common. Slices with the same values form a set: an endpoint of the set can be
 * in any of them. The names of slices contain a hash of {@code toString()}, so don't rename these records or their
 * components.
 */
public record SliceSet(AddressType type, List<SlicePort> ports) {

    /**
     * The port of a Service on which its pods listen.
     *
     * @param name empty for the only port of a Service
     * @param port empty if somebody else has changed the slice
     */
    public record SlicePort(String name, String protocol, Optional<Integer> port, Optional<String> appProtocol) {}
}
